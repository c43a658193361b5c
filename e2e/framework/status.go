package framework

import "time"

// Object is a job as `waterwheel get job -o json` prints it.
type Object struct {
	Metadata struct {
		UID        string `json:"uid"`
		Generation int32  `json:"generation"`
	} `json:"metadata"`
	Status Status `json:"status"`
}

// Status is what tests read of a job's status.
type Status struct {
	ObservedGeneration int32     `json:"observedGeneration"`
	RecordedGeneration int32     `json:"recordedGeneration"`
	SettledGenerations []int32   `json:"settledGenerations"`
	State              string    `json:"state"`
	Cluster            string    `json:"cluster"`
	Run                int32     `json:"run"`
	Situation          string    `json:"situation"`
	Message            string    `json:"message"`
	Freshness          string    `json:"freshness"`
	AsOf               time.Time `json:"asOf"`
	Flink              struct {
		JobID        string `json:"jobId"`
		TasksRunning int32  `json:"tasksRunning"`
		Parallelism  int32  `json:"parallelism"`
		Checkpoints  int32  `json:"checkpoints"`
		Version      string `json:"version"`
	} `json:"flink"`
	Move struct {
		Phase  string `json:"phase"`
		Outage string `json:"outage"`
		To     string `json:"to"`
	} `json:"move"`
	Fence struct {
		On     bool     `json:"on"`
		Limits []string `json:"limits"`
	} `json:"fence"`
	Failover struct {
		Automatic bool   `json:"automatic"`
		Sign      string `json:"sign"`
	} `json:"failover"`
	Snapshot struct {
		Path string `json:"path"`
		Kind string `json:"kind"`
	} `json:"snapshot"`
	Restored struct {
		Intended string `json:"intended"`
		Actual   string `json:"actual"`
		Proven   bool   `json:"proven"`
	} `json:"restored"`
	// Inventory is only in the agent's own view.
	Inventory struct {
		Scrub struct {
			RepairedAt time.Time `json:"repairedAt"`
		} `json:"scrub"`
	} `json:"inventory"`
	RefusedChange struct {
		ID string `json:"id"`
	} `json:"refusedChange"`
	Conditions []struct {
		Type   string `json:"type"`
		Status string `json:"status"`
	} `json:"conditions"`
	Transitions []Transition `json:"transitions"`
	Decisions   []Decision   `json:"decisions"`
	Links       struct {
		FlinkUI string   `json:"flinkUi"`
		Logs    []string `json:"logs"`
	} `json:"links"`
}

// Transition is what tests read of a change of a job's situation.
type Transition struct {
	At        time.Time `json:"at"`
	Situation string    `json:"situation"`
	State     string    `json:"state"`
}

// Decision is what tests read of a decision that an agent made by itself.
type Decision struct {
	Outcome string `json:"outcome"`
	Changes []struct {
		Field string `json:"field"`
	} `json:"changes"`
}

// Has reports whether a condition is True.
func (s Status) Has(condition string) bool {
	for _, c := range s.Conditions {
		if c.Type == condition {
			return c.Status == "True"
		}
	}
	return false
}

// Ready reports whether the job runs its newest spec, by a status that is up to date.
func (o Object) Ready() bool {
	return o.Status.Has("Ready") && o.Status.ObservedGeneration == o.Metadata.Generation && o.Status.Freshness == "live"
}

// AgentView is what an agent serves at /status, with no hub in between.
type AgentView struct {
	Hub  struct{ State string }
	Jobs []struct {
		UID    string
		Status Status
	}
}

// Job returns the status of a job. It is empty until the agent has looked at the job.
func (v AgentView) Job(uid string) Status {
	for _, j := range v.Jobs {
		if j.UID == uid {
			return j.Status
		}
	}
	return Status{}
}

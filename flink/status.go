package flink

import (
	"slices"
	"time"
)

// JobState is the one word about a job, Status.State.
type JobState string

// The job states.
const (
	Pending    JobState = "Pending"    // nothing runs yet, and nothing stands against it but what message says
	Starting   JobState = "Starting"   // a run is being brought up
	Running    JobState = "Running"    // all tasks run
	Suspending JobState = "Suspending" // being stopped, state kept
	Suspended  JobState = "Suspended"
	Upgrading  JobState = "Upgrading" // between two runs
	Failing    JobState = "Failing"   // broken, and being brought back without a human
	Failed     JobState = "Failed"    // nothing runs; needs a changed spec or a restart
	Finished   JobState = "Finished"
	Deleting   JobState = "Deleting"
	Unknown    JobState = "Unknown" // cannot be seen
)

// Condition types and their statuses, as Kubernetes has them.
const (
	ConditionReady       = "Ready"
	ConditionReconciling = "Reconciling"
	ConditionStalled     = "Stalled"
	ConditionHeld        = "Held" // there only while a person holds the job at its place
	// ConditionMajorUpgrade is there only since the job's state was given to a later major version of Flink.
	ConditionMajorUpgrade = "MajorUpgrade"
	// ConditionPossibleLoss is there only since a sink could not commit output of the snapshot that the job was restored from.
	ConditionPossibleLoss = "PossibleLoss"
	// ConditionAgentRefused is added by the hub while it refuses an agent of the job's cluster and a person has to decide.
	ConditionAgentRefused = "AgentRefused"
	// ConditionFailoverWaits is added by the hub while it holds back the automatic failover of a job, and a person has to decide.
	ConditionFailoverWaits = "FailoverWaits"
	// ConditionAutoFailoverRefused is added by the hub if the spec asks for automatic failover, and that could write twice.
	ConditionAutoFailoverRefused = "AutoFailoverRefused"

	// ReasonNoStateLeft is why a Finished job is not Ready and a plain restart cannot run it: it had state, and Flink
	// deleted that with the job's end.
	ReasonNoStateLeft = "NoStateLeft"

	// ReasonRecordLost is why a job is not started that ran in a cluster whose agent has no record of it.
	ReasonRecordLost = "RecordLost"

	True           = "True"
	False          = "False"
	UnknownStatus  = "Unknown"
	MaxTransitions = 20
	MaxSettled     = 50
)

// Condition is one typed statement about a job.
type Condition struct {
	Type               string
	Status             string // True, False, Unknown
	Reason             string
	Message            string
	LastTransitionTime time.Time
}

// Transition is one change of situation or state, for describe.
type Transition struct {
	At        time.Time
	Situation string
	State     JobState
	Message   string
	Run       int32

	Headline   string `json:",omitzero"` // for the job's owner; empty: an agent before explanations wrote it
	Generation int32  `json:",omitzero"` // of the order at that time
	Node       string `json:",omitzero"` // that the job is being moved off
}

// Status is everything that is said about a job. The agent makes it; the hub
// keeps the newest, and adds only freshness.
type Status struct {
	ObservedGeneration int32 // generation that the current run was started from
	RecordedGeneration int32 // generation of the order that the agent recorded
	RecordedRestart    int32 // its restart count
	State              JobState
	Term               int32
	Run                int32
	Flink              FlinkStatus
	Snapshot           Snapshot // newest proven
	Restored           RestoredStatus
	Situation          string
	Message            string // the one sentence
	Conditions         []Condition
	Transitions        []Transition // last MaxTransitions, oldest first
	Links              Links
	AsOf               time.Time
	Gone               bool // the job is deleted and nothing of it is left here
	// Inventory is what lies in the job's state storage. One that was never read says nothing about it.
	Inventory Inventory     `json:",omitzero"`
	Check     Check         `json:",omitzero"` // of the spec that was tried last
	Settled   []int32       `json:",omitzero"` // generations that ran without failing, at most MaxSettled, the last one last
	Decisions []Decision    `json:",omitzero"` // about the job, by its agent: at most MaxDecisions, oldest first
	Overrides []Override    `json:",omitzero"` // that apply now
	Outage    time.Duration `json:",omitzero"` // for how long the last change kept the job from working; 0: not known
	Files     StateFiles    `json:",omitzero"`
	Fence     Fence         `json:",omitzero"` // of the last run that told
	// RefusedChange is set while the order is refused because of the job's state.
	RefusedChange RefusedChange `json:",omitzero"`
	Replay        ReplayStatus  `json:",omitzero"`
	Findings      []Finding     `json:",omitzero"` // at most MaxFindings
	TaskLimit     TaskLimit     `json:",omitzero"`
	Sources       []Source      `json:",omitzero"` // at most MaxSources: slots first, then by their retention
	Inputs        []InputPast   `json:",omitzero"` // at most MaxInputPasts
	ReadAnewAt    time.Time     `json:",omitzero"` // when all sources that can be asked last started without a position
	Slots         Slots         `json:",omitzero"` // at most MaxReplicationSlots; read them with AllSlots
	SlotsKnown    bool          `json:",omitzero"` // a run in this term has told which slots the job reads
	RestsSince    time.Time     `json:",omitzero"` // when the job stopped reading its slots; the hub sets it
	Captures      []string      `json:"-"`         // the vertices of its sources of change capture; only the agent knows them
	// Skipping is SkipsAhead or SkipsPassed; empty: the job skips no record, or that is not known.
	Skipping string `json:",omitzero"`
	// SettledRestart is the restart count of the last version that settled.
	SettledRestart int32    `json:",omitzero"`
	Outdated       Outdated `json:",omitzero"`
	// Verdict is that of the refused order, or else of the statements that are right only from an edit on; nil: there is none.
	Verdict *StateVerdict `json:",omitzero"`
	// Claims are what its sources use alone; nil: not known.
	Claims *Claims `json:",omitzero"`
	// History has the outcomes of intents, and no open ones; nil: the agent keeps none.
	History *History `json:",omitzero"`
	// Explanation is what Message says, as data. Read it with Explained: it is nil if the agent reports only sentences.
	Explanation *Explanation `json:",omitzero"`
}

// FlinkStatus is Flink's own view of the current run.
type FlinkStatus struct {
	JobID        string
	State        string
	TasksRunning int32
	TasksTotal   int32
	Parallelism  int32
	Checkpoints  int64 // completed in this JobManager's life
	Version      string
	StartTime    time.Time
	Image        string `json:",omitzero"`
	ImageDigest  string `json:",omitzero"`

	FeaturesOff FeaturesOff `json:",omitzero"`
	Speed       string      `json:",omitzero"` // names of package speed, with spaces between them
}

// RestoredStatus tells whether the current run came back from where it was meant to.
type RestoredStatus struct {
	Intended string
	Actual   string
	Proven   bool
}

// Links say where people can look. Never followed by Waterwheel itself.
type Links struct {
	FlinkUI        string
	Logs           []string
	CheckpointsDir string
	SavepointsDir  string
}

// Condition returns the condition of a type, or the zero Condition.
func (s Status) Condition(typ string) Condition {
	for _, c := range s.Conditions {
		if c.Type == typ {
			return c
		}
	}
	return Condition{}
}

// Durable reports whether the hub must have this status on disk before it
// acks it: what cannot be asked again. prev is the last one it took.
func (s Status) Durable(prev Status) bool {
	if s.History != nil && prev.History != nil && !slices.Equal(s.History.Intents, prev.History.Intents) {
		return true
	}
	if !slices.Equal(s.Claims.List(), prev.Claims.List()) { // a hub that restarts grants by them, also while this agent is away
		return true
	}
	if s.SlotsKnown && len(s.Slots.lackedBy(prev.Slots)) > 0 { // after a move, only the hub knows them
		return true
	}
	return s.Gone || s.Snapshot.Path != prev.Snapshot.Path && s.Snapshot.Kind == KindSavepoint ||
		s.State != prev.State && (s.State == Finished || s.State == Failed || s.State == Suspended)
}

// Equal reports whether two statuses say the same apart from AsOf.
func (s Status) Equal(o Status) bool {
	if !slices.Equal(s.Conditions, o.Conditions) || !slices.Equal(s.Settled, o.Settled) || !slices.Equal(s.Transitions, o.Transitions) ||
		!slices.Equal(s.Links.Logs, o.Links.Logs) {
		return false
	}
	if !s.Explanation.Equal(o.Explanation) || s.Replay != o.Replay || !slices.Equal(s.Findings, o.Findings) || s.TaskLimit != o.TaskLimit {
		return false
	}
	if !slices.Equal(s.Sources, o.Sources) || !s.ReadAnewAt.Equal(o.ReadAnewAt) || !s.History.Equal(o.History) {
		return false
	}
	if !s.Claims.Equal(o.Claims) || !slices.Equal(s.Inputs, o.Inputs) || !s.Verdict.Equal(o.Verdict) {
		return false
	}
	if !slices.Equal(s.Slots, o.Slots) || s.SlotsKnown != o.SlotsKnown || !s.RestsSince.Equal(o.RestsSince) || !slices.Equal(s.Captures, o.Captures) {
		return false
	}
	if !s.Fence.Equal(o.Fence) || !slices.Equal(s.Overrides, o.Overrides) || !slices.EqualFunc(s.Decisions, o.Decisions, Decision.Equal) {
		return false
	}
	return s.ObservedGeneration == o.ObservedGeneration && s.RecordedGeneration == o.RecordedGeneration &&
		s.RecordedRestart == o.RecordedRestart && s.RefusedChange == o.RefusedChange && s.SettledRestart == o.SettledRestart && s.Outdated == o.Outdated &&
		s.State == o.State && s.Term == o.Term && s.Run == o.Run && s.Flink == o.Flink &&
		s.Snapshot == o.Snapshot && s.Skipping == o.Skipping && s.Restored == o.Restored && s.Situation == o.Situation &&
		s.Message == o.Message && s.Gone == o.Gone && s.Inventory.Equal(o.Inventory) && s.Check.equal(o.Check) && s.Outage == o.Outage && s.Files == o.Files &&
		s.Links.FlinkUI == o.Links.FlinkUI &&
		s.Links.CheckpointsDir == o.Links.CheckpointsDir && s.Links.SavepointsDir == o.Links.SavepointsDir
}

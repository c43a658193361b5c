package flink

import "time"

// Observed is what was seen of one job at one time. A thing that could not be
// seen is an observation too (ProcessUnknown, REST.Reachable false), never an error.
type Observed struct {
	At time.Time
	// Blind is why nothing could be seen of the place, in words; empty: it was seen. Only At and Hold mean something then.
	Blind string
	Runs  []RunObserved // runs of this job of which anything exists, oldest first
	Room  Room
	Hold  *Hold // nil: none
	Turn  Turn
	// OthersStartFirst is set if the job has to wait before it begins a run. See Room.Cores.
	OthersStartFirst bool `json:",omitzero"`
	// WindowOpens is when the cluster's owner next allows what can wait; zero: now.
	WindowOpens time.Time `json:",omitzero"`
	// Policy is that of the cluster's owner for the job's tenant; nil: everything is allowed.
	Policy Policy `json:"-"`
	// Remains is what of a deleted job could not be removed, in words; empty: nothing, or it was not tried.
	Remains string
	// SnapshotCheck answers memory's question "does this path exist?", nil when not asked or not known yet.
	SnapshotCheck *SnapshotCheck
	// Newest answers memory's question "which is the dead run's newest checkpoint?", nil when not asked,
	// not readable, or when any process of that run still lives.
	Newest *NewestCheckpoint
}

// SnapshotCheck says whether a snapshot path can be read from here.
type SnapshotCheck struct {
	Path   string // as asked
	Exists bool
	Err    string // why it could not be told; Exists is false then and means nothing
}

// NewestCheckpoint is the highest completed checkpoint in a dead run's directory.
type NewestCheckpoint struct {
	Run      Run
	Snapshot Snapshot // zero: the directory was read and holds none
	Err      string   // why it could not be read; Snapshot is zero then and means nothing
	Read     bool     // from the state storage, by the JobManager of the next run: nothing else counts then

	// Remote comes with Err: the snapshots are in a storage for which a host has no client, and no JobManager was asked.
	Remote bool `json:",omitzero"`

	Damaged bool   `json:",omitzero"` // with Err: the storage answered, and the _metadata of the newest snapshot is damaged
	Before  string `json:",omitzero"` // with Damaged: the newest sound checkpoint of the run; empty: there is none
}

// Room is what the place can hold, in bytes of declared memory.
type Room struct {
	MemoryTotal int64  // 0: unlimited
	MemoryUsed  int64  // declared by all existing runs of all jobs, this job's too
	Limit       string // what sets MemoryTotal, for people: "resource quota jobs of namespace team-a"; empty: the agent's capacity.memory
	Place       string // where runs of this job are made: the namespace of its tenant; empty: a host, which has one place alone
	Gives       string // short fingerprint of what a run that is made now gets from this place: images, state root, settings; empty: not known

	// Cores are those that all runs of the place share, so that their starts take turns; 0: they need not.
	Cores int `json:",omitzero"`

	Pods  PodRoom
	Disks Disks `json:",omitzero"`

	Defaults  *Defaults `json:",omitempty"` // nil: runs have no images here
	Equipment Equipment `json:",omitzero"`
}

// PodRoom is what a place has left of all but memory, such as CPU and the number of pods. Zero: no such limit is known.
type PodRoom struct {
	Limit        string // the tightest, for people: "requests.cpu of resource quota jobs"
	TaskManagers int32  // how many more of the job's present TaskManagers fit
}

// Free is how many bytes more can be declared; unlimited room has a lot.
func (r Room) Free() int64 {
	if r.MemoryTotal <= 0 {
		return 1 << 62
	}
	return r.MemoryTotal - r.MemoryUsed
}

// RunObserved is what was seen of one run. A run of which only high availability
// data is left is seen too. A process that is being ended exists until it is gone.
type RunObserved struct {
	Run          Run
	Launch       *Launch   // as recorded beside its processes; nil when that cannot be read
	JobManager   Process   // the one that leads, also while it is being ended; without a leader, the one most likely to lead next
	Standbys     []Process // its other JobManagers that exist
	Stranded     []Process // deleted, and their nodes do not end them; in no other list. Left out once the run can commit nothing
	TaskManagers []Process // living and dead process starts of this run, newest last; bounded
	Memory       int64     // declared bytes held by this run's existing processes
	JarMissing   string    // why the program's jar cannot be used; empty: it can
	Drift        []string  // what of it is missing or not as it was made, one object each, for people; Ensure puts it back
	HA           *HAData   // nil: it has no high availability, a lost JobManager ends it
	Entropy      string    // marker in its state paths that Flink leaves out when it names a checkpoint; empty: none
	Endpoint     string    // base address of the REST of JobManager, empty while unknown
	Shared       *Sharing  // how its Flink is shared; nil: it has one to itself
	Archive      string    // directory in which Flink writes how its job ended, before it deletes anything of the job; empty: none that can be read
	REST         REST

	Reservation Reservation `json:",omitzero"`

	Eviction  *Eviction // nil: none of its pods is evicted
	Departure Departure

	Base    Base   `json:",omitzero"`
	ImageID string `json:",omitzero"` // the digest of its JobManager's image, also if no registry has it

	Pin             string `json:",omitzero"` // the digest that each new pod of it gets; empty: nodes resolve the name of its image
	HasUnpinnedPods bool   `json:",omitzero"` // pods from before it got Pin are still there

	PodChanges PodChanges `json:",omitzero"` // looked for only in a rehearsal
}

// PodChanges is what a cluster's admission has changed in the pods of a run.
type PodChanges struct {
	Words              string // empty: nothing
	HasOrdinarySidecar bool   // it has added a container that Kubernetes does not keep running until Flink has ended
}

// HAData is what was seen of a run's high availability data: by it a JobManager
// that starts again finds the job, and the newest checkpoint, by itself. With all
// of it zero the run is meant to have such data and there is none: deleted, or not
// written yet. The snapshot that a run came from stands on its record too, under
// the number that it had where it was taken.
type HAData struct {
	Err      string    // why it could not be seen; the rest means nothing then
	Graph    bool      // the job's graph is on record, and can be read: a JobManager that starts runs the job without being asked
	Pointers bool      // the record of the job's checkpoints is there, and can be read. Graph without one starts the job empty, or not at all
	Newest   int64     // number of the newest completed checkpoint on record; 0: none yet
	Renewed  time.Time // when its leading JobManager was last seen to renew its lease, by the clock of who looks; zero: never
}

// Hold is a person's word, left at the place, that nothing may be changed there.
type Hold struct {
	Reason string // as written; may be empty
	By     string // who set it, as far as the place tells
	Since  time.Time
}

// Alive reports whether any process of the run exists or may exist.
func (r RunObserved) Alive() bool {
	if r.JobManager.Exists() || len(r.Standbys)+len(r.Stranded) > 0 {
		return true
	}
	for _, p := range r.TaskManagers {
		if p.Exists() {
			return true
		}
	}
	return false
}

// TaskManagersAlive counts TaskManagers that exist.
func (r RunObserved) TaskManagersAlive() int {
	n := 0
	for _, p := range r.TaskManagers {
		if p.Exists() {
			n++
		}
	}
	return n
}

// ProcessState is whether a process of a run exists.
type ProcessState string

// The process states.
const (
	ProcessAbsent  ProcessState = ""        // never started, or no trace of it left
	ProcessRunning ProcessState = "running" // exists
	ProcessExited  ProcessState = "exited"  // ended; ExitCode tells how
	ProcessUnknown ProcessState = "unknown" // could not be seen: counts as existing
)

// Process is one process of a run: a JobManager or one start of a TaskManager.
type Process struct {
	State         ProcessState
	ID            string // resource id of a TaskManager's start
	StartedAt     time.Time
	EndedAt       time.Time `json:",omitzero"` // when it exited; zero: not known
	ExitCode      int       // valid when exited; 128+n for signal n; -1 when not known
	Reason        string    // last words: the cause found in its log; empty when none
	Waiting       string    // why it does not work, though it exists: no node has room, image cannot be pulled; empty: nothing known
	WaitingReason string    // Waiting as the reason of a condition; see WhyWaiting
	WantsRoom     bool      // it waits for room that the end of another run would give back: CPU, memory, or places for pods, on nodes or in a quota. Only with Waiting
	Restarts      int       // how often it was started again in place
	Ended         bool      // it has ended, and is to be started again in place: it exists, and Waiting says so
	Log           string    // path of its log, or how to read it
	Starting      bool      // it does not take connections yet; false if that is not known
	NodeLostAt    time.Time // when its node was found not to answer; zero: it answers
	DigestFails   bool      // its pod names its image by a digest, which the node cannot pull or execute
	Terminating   bool      // its pod was deleted, so Kubernetes replaces it
	Node          string    // where it runs; empty: on a host, or nowhere yet
	FatalTask     *Cause    `json:",omitzero"` // the failure of a task by which it has last ended; nil: none is known
}

// Reasons for which a process waits that the planner tells apart.
const (
	WaitsForImage = "Pulling"
	WaitsForNode  = "NodeLost"
	WaitsForQuota = "Quota"

	WaitsForLostJar = "AgentJarLost" // its pod needs a jar of another version of the agent, which nobody can restore
)

// WhyWaiting is the reason for which a process waits, also if its runtime gives only words.
func (p Process) WhyWaiting() string {
	if p.WaitingReason != "" {
		return p.WaitingReason
	}
	return reasonInSentence(p.Waiting)
}

// Exists reports whether the process lives or may live.
func (p Process) Exists() bool { return p.State == ProcessRunning || p.State == ProcessUnknown }

// REST is what a run's JobManager answered.
type REST struct {
	Asked        bool      // false: there was nothing to ask yet
	Reachable    bool      // it answered this time
	SilentSince  time.Time // since when it has not answered; zero when it does
	Err          string    // of the last try
	OtherKeys    bool      // what answers was started with other keys than this place would give it now: it can never be spoken to
	FlinkVersion string
	TaskManagers int32
	SlotsTotal   int32
	SlotsFree    int32
	Archived     bool         // Job is what Flink wrote down when the job ended: the JobManager that knew it is gone
	JobsListed   bool         // /jobs/overview was read
	Job          *JobObserved // our job id; nil: not there (only meaningful with JobsListed)
	OtherJobs    []string     // job ids that are not ours: a program with several execute()
	Trigger      *Trigger     // the savepoint or stop that memory has under way, nil when not asked or unknown there
	TriggerGone  bool         // asked, and this JobManager does not know it
	Program      *Main        // what became of main(), asked once the job is over; nil: not asked, or started by an older agent, whose runs cannot tell
}

// Main is what a run's JobManager said of the program's main().
type Main struct {
	Main  MainState
	Jobs  []string // ids of the jobs that it handed in, in order; the first is the run's
	Cause *Cause   // why it failed
}

// MainState says how far main() is.
type MainState string

// The states of main().
const (
	MainUnknown  MainState = ""     // the JobManager did not answer
	MainNone     MainState = "none" // it was restarted since, and ran no main()
	MainRunning  MainState = "running"
	MainFinished MainState = "finished"
	MainFailed   MainState = "failed" // with an exception of its own, not that of its job
)

// Flink's job states that are named in decisions.
const (
	JobInitializing = "INITIALIZING"
	JobCreated      = "CREATED"
	JobRunning      = "RUNNING"
	JobFailing      = "FAILING"
	JobFailed       = "FAILED"
	JobCancelling   = "CANCELLING"
	JobCanceled     = "CANCELED"
	JobFinished     = "FINISHED"
	JobRestarting   = "RESTARTING"
	JobSuspended    = "SUSPENDED"
	JobReconciling  = "RECONCILING"
)

// JobTerminal reports whether a Flink job state is globally terminal.
func JobTerminal(state string) bool {
	return state == JobFinished || state == JobCanceled || state == JobFailed
}

// JobObserved is what REST said about the run's job.
type JobObserved struct {
	ID           string
	Name         string
	State        string
	TasksRunning int32 // RUNNING, and FINISHED ones of a bounded source
	TasksTotal   int32 // of a batch job those that have begun, once there are any
	BatchDone    int32 // finished tasks of a batch job; 0 for a streaming one
	Parallelism  int32 // greatest parallelism of any vertex, 0 while unknown
	Wanted       int32 // the same as the program asks for it, given the slots; 0 while unknown
	StartTime    time.Time
	Unread       bool      // its checkpoints could not be read this time: the next three say nothing
	Restored     *Restored // latest.restored, nil while none
	Latest       Snapshot  // newest completed checkpoint or savepoint of a stop, zero while none
	Completed    int64     // checkpoints completed in this JobManager's life
	// CheckpointEvery is the interval of its checkpoints, and CheckpointTimeout how long one may take; 0: not asked, or not
	// known; negative: it takes none.
	CheckpointEvery   time.Duration
	CheckpointTimeout time.Duration
	RowsInFlight      bool   // its newest checkpoint is unaligned, and holds rows that were between two tasks
	CheckpointFailure string // why its newest checkpoint failed; empty: it did not
	Retention         string // what becomes of its checkpoints when it is canceled, RetentionKept or RetentionDropped; empty: not asked, or not known
	Restarts          int32
	Cause             *Cause   // why it FAILED, or its newest exception
	WithoutBroker     string   // a source whose Kafka clients have tried to connect in vain for about a minute; empty: none is known
	Vertices          []Vertex // empty while unknown
	StateTold         bool     // asked which of them have state, and answered
	// Uncommitted is what the job's sinks gave up since its tasks started; asked for alone. CommitsTold: they all answered.
	Uncommitted []FailedCommits
	CommitsTold bool
	Fence       Fence      // asked for alone; zero: not asked, or not answered
	IdleState   *IdleState // nil: not asked
	Position    Position   // in Latest; zero: not asked, or not answered
	Replay      ReplayObserved
	Sources     *SourcesObserved // nil: not asked, or not answered

	FeaturesOff FeaturesOff `json:",omitzero"` // it comes with Fence
	Speed       string      `json:",omitzero"` // so does FlinkStatus.Speed

	LargeState int64          `json:",omitzero"` // bytes of its newest checkpoint; 0: fewer than LargeState
	Files      SwitchObstacle `json:",omitzero"` // why no later run can borrow its files; it comes with Fence
	Layout     StateLayout    `json:",omitzero"` // it comes with Fence too
}

// FailedCommits is output that the sinks in one vertex could not commit and dropped. Flink goes on after that.
type FailedCommits struct {
	Vertex string // its name
	Count  int64  // of committables: for Kafka, transactions
}

// What a program can have Flink do with its checkpoints when its job is canceled.
const (
	RetentionKept    = "kept" // as Waterwheel sets it
	RetentionDropped = "dropped"
)

// AllRunning reports whether the job is RUNNING with every task of it running.
func (j JobObserved) AllRunning() bool {
	return j.State == JobRunning && j.TasksTotal > 0 && j.TasksRunning == j.TasksTotal
}

// Restored is Flink's own word on where the job's state came from.
type Restored struct {
	Path        string // normalised
	ID          int64
	IsSavepoint bool
	At          time.Time
}

// Trigger is the state of an asynchronous savepoint or stop.
type Trigger struct {
	ID        string
	Completed bool   // false: in progress
	Location  string // normalised path; empty when it failed
	Failure   *Cause
}

// Who a failure came from.
const (
	ByState = "state" // Flink, as it wrote or read the job's state
	ByJob   = "job"   // the program, or a source or sink of it
)

// Cause is why something failed, from a Java cause chain.
type Cause struct {
	Class   string       // innermost class
	Message string       // innermost message, one line, bounded
	Top     string       // outermost class, when it says more
	By      string       // who failed, ByState or ByJob; empty: not known
	Network string       `json:",omitzero"` // class and message of a link of the chain that is a network error; empty: none is
	Outer   string       `json:",omitzero"` // message of an outer exception, when it says more
	Task    string       `json:",omitzero"` // name of the task or operator that failed; empty: not known
	Record  FailedRecord `json:",omitzero"`
	Stack   string       `json:"-"` // its stack trace, at most MaxStack bytes; too large for a job's record
	At      time.Time
}

// String is the cause in one line.
func (c *Cause) String() string {
	switch {
	case c == nil:
		return ""
	case c.Message == "":
		return c.Class
	case c.Class == "":
		return c.Message
	}
	return c.Class + ": " + c.Message
}

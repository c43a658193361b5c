package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Phase is how far a run has come.
type Phase string

// The phases of a run, in order.
const (
	PhaseWarming   Phase = "warming"   // its Flink cluster comes up, empty
	PhaseChecked   Phase = "checked"   // its program passed the preflight
	PhaseSubmitted Phase = "submitted" // its job was handed in, or is about to be
	PhaseProven    Phase = "proven"    // all tasks ran once, restored path as intended
)

// RunRecord is what is remembered of one run. Its parts are stored side by side, without their names.
type RunRecord struct {
	Run        flink.Run
	Generation int32 // of the spec it was started from
	Restart    int32 // restart count of the order it was started from
	Tuned      int32 `json:",omitzero"` // version of the overrides it was started with
	Spec       flink.Spec
	Phase      Phase
	Since      time.Time
	PhaseSince time.Time
	Good       bool // its spec ran once, and goes on when a newer one cannot start
	Unasked    bool // it follows a run of the same order that ran once: nobody asked for anything new

	Equipment flink.Equipment `json:",omitzero"` // zero: not known

	Origin
	Acts
	Job
	Stopping
	Recovery
	Processes
	Lessons

	End *End // nil: it is not over

	Sources RunSources `json:",omitzero"`
}

// Origin is the snapshot that a run's job starts from. It is settled before the job is handed in, and stays.
type Origin struct {
	Intended string         // path it starts from; empty: from nothing
	Instead  flink.Snapshot // what it would have started from, had no restart named another
	// InsteadKnown says that Instead is known for certain; a zero one is none then.
	InsteadKnown bool
	Emptied      bool   // it starts from nothing because a restart asked for that
	HadState     bool   `json:",omitempty"` // the job had state before that
	StartReason  string // why from there, in words for people
	Reads        string `json:",omitempty"` // version of the Flink that wrote what it starts from; empty: not known
	WrittenBy    string `json:",omitempty"` // digest of the program that wrote the checkpoint that it starts from; empty: not known
	Borrows      bool   `json:",omitempty"` // it may build on the files of that checkpoint
	Restored     string // Flink's own word, read at the first RUNNING
	RestoredID   int64  // number of the snapshot it came from

	// Forgoes is the state that the job had before a stateless version started, until the job has saved or settled.
	Forgoes flink.Snapshot `json:",omitzero"`
	// Unsaved is the restart that has replaced Instead, until the job has saved or settled.
	Unsaved flink.IntentID  `json:",omitzero"`
	Own     OwnState        `json:",omitzero"`
	Intents Intents         `json:",omitzero"`
	Fetch   FetchRecord     `json:",omitzero"` // of that snapshot, ahead of the start
	After   flink.StopProof `json:",omitzero"` // of the stop that left that snapshot
}

// Acts are what was tried to bring a run up. They begin anew with each phase.
type Acts struct {
	Attempts int            // of the current phase's act
	TriedAt  time.Time      // when the last act was answered
	LastErr  string         // of the last act
	Exits    int            // how often its JobManager ended while it was warmed
	Denied   *flink.Refusal // the last act's definite no
	AtWork   time.Time      // since when an act waits for its program's main(); zero: none does
	Fetching string         `json:",omitempty"` // the jar that is fetched before that
	Graph    *Graph         `json:",omitempty"` // of its job, as the preflight told; until the job is handed in
}

// Job is what was seen of a run's job. Once it was seen it is never handed in again, since its id may have checkpoints.
type Job struct {
	Seen              bool
	LookedAt          time.Time      `json:",omitzero"`  // when its JobManager last said whether it is there; not kept once it is proven
	Unwatched         bool           `json:",omitempty"` // nobody looked for so long before it was proven that it may have run meanwhile
	Checkpoint        flink.Snapshot // newest seen over REST: a lower bound for what its directory must hold
	Idle              IdleWatch      `json:",omitzero"`
	Replay            RunReplay      `json:",omitzero"`
	Entropy           string         // marker in its state paths that Flink leaves out when it names a checkpoint
	Retention         string         // what its program has Flink do with its checkpoints when it is canceled, see flink.RetentionKept; empty: not known yet
	RunningAt         time.Time      // when all its tasks were first seen to run
	NotRunning        time.Time      // since when not all its tasks run, once proven; zero while they do
	ReducedSince      time.Time      `json:"Reduced"`   // since when it runs with less than it wants, a living TaskManager of it being unregistered; zero while not
	CheckpointsUnread bool           `json:"Mute"`      // its JobManager has not told of its checkpoints since all its tasks ran
	Leaderless        time.Time      `json:",omitzero"` // since when its JobManager answers and cannot list its jobs; zero: it lists them, or does not answer
	OverSince         time.Time      `json:",omitzero"` // when it was first seen to be over; zero: it is not
	EndUnread         time.Time      `json:"Untold"`    // since when it is over, and what it left could not be read; zero: it is not, or nobody waits for that
	AfterJob          time.Time      // since when it has finished while its program goes on; zero: it does not
	MainSeen          bool           // its program was seen at work since then
	Progress          Progress       `json:",omitzero"` // of its checkpoints
	Rescales          Rescales       `json:",omitzero"`
	Commits           Commits        `json:",omitzero"` // of what its sinks took over with a snapshot
}

// Stopping is what was asked to end a run's job.
type Stopping struct {
	Stops       int    // stops asked of this run: a trigger id is never used for two
	StopTrigger string // trigger id of the stop under way
	StopDir     string // the directory of that stop alone; see mayHaveSaved
	StopSince   time.Time
	StopFailed  time.Time `json:",omitzero"` // when Flink said so, while StopDir is kept
	CancelSince time.Time
	Replaced    bool // it works and is to be replaced, which was counted: run after run ever later

	LastCheckpoint LastCheckpoint  `json:",omitzero"`
	Verification   Verification    `json:",omitzero"`
	StopProof      flink.StopProof `json:",omitzero"` // of the stop that was asked last; zero: it needed none
}

// Recovery is what is known of how a run with high availability heals itself: a JobManager that starts again goes on from
// the newest checkpoint on its record. Without high availability all of it is zero, but for Life.Proven.
type Recovery struct {
	HA               bool
	HAFault          string    // why its record of checkpoints is not to be believed, a condition reason; empty: it is
	Pointers         bool      // its record of checkpoints was seen
	PointersMissing  time.Time `json:"Alone"` // since when its graph is on record without that, while REST does not say whether its job ended; zero while not
	Life             Life      // that its job is in
	Recovered        time.Time // when its job last proved that it came back by itself
	Newest           int64     // highest number of a checkpoint of its own that was seen, over REST or on its record
	ProvenCheckpoint int64     `json:"Proof"` // the same, seen while its job was in a proven life: a later life comes from this one or a later
	DownAt           time.Time // when its tasks were last seen not to run; zero while they do
	ExactAt          time.Time // when its record of checkpoints was last read while none could be added
	JobMissing       time.Time `json:"Absent"` // since when its JobManager is there without the job; zero while not

	Crash   CrashRecord // how often its JobManager ended since its job was last seen
	Crashes int         // how many runs right before it were given up for that
}

// Processes is what keeps a run's processes and objects from being as they should.
type Processes struct {
	Waiting    time.Time   // since when one exists and does not work; zero while all do
	WorksSince time.Time   // when they last had nothing to wait for any more
	Drift      DriftRecord // how often its objects were put back

	Eviction EvictionRecord `json:",omitzero"`
	Pin      PinRecord      `json:",omitzero"`
}

// Lessons are what a run's job taught about later runs.
type Lessons struct {
	Limits    []flink.Vertex `json:",omitempty"` // of its job, that limit the parallelism of later runs
	Elsewhere string         `json:",omitempty"` // where its program has its checkpoints written, if that is not where it was told to
	StateTold bool           `json:",omitempty"` // Limits was made with the knowledge which vertices have state
	Groups    []int32        `json:",omitempty"` // parallelism of each slot sharing group of its job, 0: that of its spec; none: there is one, or it is not known

	// StartLines are those of the statements in the SQL that it has started with, once Spec has another text of that meaning.
	StartLines []int32 `json:",omitempty"`
}

// EndKind is how a run ended.
type EndKind string

// The kinds of end.
const (
	EndFinished  EndKind = "finished"  // its bounded sources are done
	EndStopped   EndKind = "stopped"   // by our stop with a savepoint
	EndCanceled  EndKind = "canceled"  // by our cancel, or somebody else's
	EndFailed    EndKind = "failed"    // Flink gave it up
	EndLost      EndKind = "lost"      // its JobManager or its job is gone, unasked
	EndAbandoned EndKind = "abandoned" // never got its job
)

// End is the end of a run, on record before anything follows from it.
type End struct {
	Kind     EndKind
	At       time.Time
	Cause    *flink.Cause
	Snapshot flink.Snapshot // what it left: the savepoint of its stop, or its newest checkpoint once Listed
	Listed   bool           // its directory was read after all its processes were gone, or needs no reading
	Gone     bool           // no process of it is left
	GoneAt   time.Time      // when that was first seen
	Counted  bool           // it went into Memory.Failures
	Searched bool           `json:",omitempty"` // the state storage was looked into for what it left, and did not tell for certain
	Remote   bool           `json:",omitempty"` // it ran on a host, and only a JobManager can read what it left
	Unheard  bool           `json:",omitempty"` // its JobManager lived, without an answer, and is told to end
}

// SavepointRecord counts failed attempts at a stop with savepoint.
type SavepointRecord struct {
	Attempt int
	RetryAt time.Time
	LastErr string
}

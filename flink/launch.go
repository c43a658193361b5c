package flink

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink/memory"
)

// Launch is what a runtime needs to bring up the Flink cluster of one run, empty.
type Launch struct {
	Run    Run
	Tenant string
	Name   string // of the job, for people who look at processes and objects
	Spec   Spec
	// Generation and Restart of the order it stands for: what an agent that lost its records adopts the run by.
	Generation int32
	Restart    int32
	// Annotations are the job's, for its pods. Runs that differ in them alone are the same.
	Annotations map[string]string `json:",omitempty"`
	// Schemes are those of addresses that Flink must open and the spec does not name, such as the snapshot to start from.
	Schemes []string `json:",omitempty"`
	// Pin is the digest that the run's pods get, if it was made with the name of its image alone. Pods without it are replaced.
	Pin string `json:",omitzero"`
}

// Program is what a JobManager is asked to check or to start.
type Program struct {
	EntryClass  string
	Args        []string
	Parallelism int32
	Fetched     bool  // its JobManager fetches jars first, which may take long
	Unchecked   bool  // a check must not run it, and a start asks no other system
	Edit        bool  // a check or a start is of a new spec, and asks the systems of the tables that it changes
	Returns     bool  // a check is of the last good version, while the job is down
	Seat        *Seat // in a Flink that it shares; nil: it has one to itself
	// StateChange and AllowLoss are what its spec allows to happen to the job's state.
	StateChange    StateChange
	AllowLoss      bool
	RequestsReplay bool   // see Spec.RequestsReplay
	ComparesRun    bool   // a check compares it with a run that has no snapshot yet, see SQLStart.Running
	Inputs         string // see Spec.ProgramInputs
	KeyGroups      int32  // see Spec.KeyGroups
	// WarmUpFor is the id of the job whose start a check prepares; empty: none.
	WarmUpFor string
	Uploads   []Library // see Spec.Uploads
	Files     string    `json:",omitzero"` // FilesOff or FilesBorrow; empty: later runs can borrow, and this one does not
	Seek      Seek      `json:",omitzero"`
	ShowsSeek bool      `json:",omitzero"` // the report of a check is what the seek would do
	// DoneSkips are the first items of Seek.Skips, which only a state without a past needs.
	DoneSkips string `json:",omitzero"`
	// KeepsSkipsOf is the directory of the checkpoints of a run whose skips stay, whatever the program starts from; empty: none.
	KeepsSkipsOf string        `json:",omitzero"`
	Claims       ClaimOccasion `json:",omitzero"`
	// Follows is the directory of the checkpoints of the run whose options a check compares, or one of them; empty: there is none.
	Follows string `json:",omitzero"`
}

// ProgramOf is the program of a spec.
func ProgramOf(s Spec) Program {
	p := Program{EntryClass: s.MainClass(), Args: s.Jar.Args, Parallelism: s.Parallelism, Fetched: s.Downloads()}
	p.StateChange, p.AllowLoss, p.Inputs = s.StateChange, s.AllowNonRestoredState, s.ProgramInputs()
	p.KeyGroups, p.Uploads = s.KeyGroups(), s.Uploads()
	p.RequestsReplay = s.RequestsReplay()
	if s.SQL != "" {
		p.Args = []string{readScript(s.SQL).Argument()}
	}
	return p
}

// MainClass is the class that runs; empty: the one that the jar names.
func (s Spec) MainClass() string {
	switch {
	case s.SQL != "":
		return SQLRunner
	case s.Python != "":
		return memory.PythonRunner
	}
	return s.Jar.EntryClass
}

// Submission starts a program as one run's job.
type Submission struct {
	Program
	JobID        string
	SnapshotPath string // empty: from nothing
	// AllowNonRestoredState leaves behind what the program lacks an operator for.
	AllowNonRestoredState bool
	// Again runs the program for what follows its first job, which is there and is not started.
	Again bool
	// RefuseRowsInFlight has the start refused if the snapshot has rows in flight, since another program wrote them.
	RefuseRowsInFlight bool
}

// RESTQuery says what to ask one run's JobManager for.
type RESTQuery struct {
	JobID     string
	TriggerID string // empty: no trigger under way
	Retention bool   // ask how the job takes checkpoints, and what becomes of them when it is canceled
	State     bool   // ask which vertices have state
	Commits   bool   // ask what the job's sinks could not commit
	IdleState bool   // ask which restored state the program seems not to read
	Sources   bool   // ask whether the job's sources had their saved positions
	Fence     bool   // ask whether the job has a fence
	Canceler  bool   // if the job is canceled, ask whether its fence did that
	Shared    bool   // the JobManager has other jobs too: what it says of a main() may be about theirs
	Replaced  bool   // the run has a successor, whose start must not wait for questions about main()
	Archive   string // where to look how the job ended if its JobManager does not have it, see RunObserved; empty: nowhere

	Position PositionQuery
	Replay   *ReplayQuery // nil: not asked
}

// RefusalKind is why an act cannot be done, as far as decisions differ.
type RefusalKind string

// The kinds of refusal.
const (
	RefusedNoRoom    RefusalKind = "NoRoom"         // declared memory above what is free
	RefusedJar       RefusalKind = "JarMissing"     // the jar cannot be found or read
	RefusedVersion   RefusalKind = "FlinkVersion"   // no distribution of that version here
	RefusedPlace     RefusalKind = "PlaceRefuses"   // the place's own rules forbid what would have to be made
	RefusedProgram   RefusalKind = "Program"        // main() or the class: the program itself
	RefusedInFlight  RefusalKind = "RowsInFlight"   // see Submission.RefuseRowsInFlight
	RefusedFormat    RefusalKind = "SnapshotFormat" // the job would not get all state from its snapshot
	RefusedClaim     RefusalKind = "SourceTaken"    // another job has what a source must use alone
	RefusedTransient RefusalKind = "Transient"      // ask again
)

// Refusal is an act's definite "no", with its reason. It is an error.
type Refusal struct {
	Kind  RefusalKind
	Cause Cause
	// Change is set if the program refused to start because of the job's state.
	Change RefusedChange `json:",omitzero"`
	// Verdict goes with Change; nil: an older launcher refused.
	Verdict *StateVerdict `json:",omitzero"`
	// Format is why, with RefusedFormat.
	Format SwitchObstacle `json:",omitzero"`
}

// Error is the refusal in one line.
func (r *Refusal) Error() string { return fmt.Sprintf("%s: %s", r.Kind, r.Cause.String()) }

// Permanent reports whether only a changed spec, or a changed place, helps.
func (r *Refusal) Permanent() bool { return r.Kind != RefusedTransient && r.Kind != RefusedNoRoom }

package flink

import "time"

// What a Request asks for.
const (
	TakeSnapshot   = "take-snapshot"
	DeleteSnapshot = "delete-snapshot" // of the name in Target
	CopySnapshot   = "copy-snapshot"   // the savepoint of the name in Target, to the directory To
	TrySpec        = "try-spec"        // Spec, beside the run that works
	StandBy        = "stand-by"        // a run that can take the job over, with the state of the snapshot in Target
	UndoDecision   = "undo-decision"   // of the number in Target: the job gets back what its spec says
	HoldTuning     = "hold-tuning"     // the agent decides nothing more about the job until NotAfter
)

// Request is asked of a job once, beside its spec. It stays in the order until it is done or too late.
type Request struct {
	ID       string // different for each request to the job
	Verb     string
	Target   string    `json:",omitzero"`
	To       string    `json:",omitzero"`
	Below    string    `json:",omitzero"` // of StandBy: a lost cluster's directory of the job, whose content the Inventory is to tell
	Watch    int32     `json:",omitzero"` // with Below: the term whose Sign the Inventory is to tell
	Fence    bool      `json:",omitzero"` // with Watch: all earlier terms get the marker, before anything is read
	NotAfter time.Time // then it is given up
	Spec     *Spec     `json:",omitzero"`
}

// Check is what came of a spec that was tried beside the run that works.
type Check struct {
	ID      string // of the request; empty: none was ever tried
	Done    bool
	Passed  bool
	Message string
	Report  string `json:",omitzero"` // see Graph
	Shown   string `json:",omitzero"` // see Graph
	// Verdict is what Report says, as data; nil: no state was compared, or an older launcher answered.
	Verdict *StateVerdict `json:",omitzero"`
	// StateProven is set if it passed, and the spec is proven to take all state of the job.
	StateProven bool `json:",omitzero"`
	// NoRoom is set if it was not made for that reason.
	NoRoom bool `json:",omitzero"`
	// RefusedChange is set if it failed because of the job's state.
	RefusedChange RefusedChange `json:",omitzero"`
	// Fetched is set if a run that stands by has fetched the job's state, and can start from a checkpoint.
	Fetched bool `json:",omitzero"`
	// OtherFormat is why such a run is not proven to read a checkpoint or a native savepoint of the job.
	OtherFormat SwitchObstacle `json:",omitzero"`
}

func (c Check) equal(o Check) bool {
	hasSameVerdict := c.Verdict.Equal(o.Verdict)
	c.Verdict = o.Verdict
	return hasSameVerdict && c == o
}

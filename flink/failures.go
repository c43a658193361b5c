package flink

import "time"

// Limits of what is kept of a job's failures.
const (
	MaxFailureGroups = 8       // at one agent
	MaxFailureText   = 400     // bytes of each text in a group's cause
	MaxStack         = 4 << 10 // bytes of a stack trace
	MaxProcessID     = 253     // bytes, as of a pod's name
)

// FailureOrigin is what failed.
type FailureOrigin string

// The origins.
const (
	InTask        FailureOrigin = "Task"
	InProgram     FailureOrigin = "Program" // main(), or the check or start of the job
	InJobManager  FailureOrigin = "JobManager"
	InTaskManager FailureOrigin = "TaskManager"
)

// FailureGroup is all failures of a job that have one cause. The fields from Cause on are those of the last one.
type FailureGroup struct {
	ID          int32
	Key         string `json:",omitzero"` // a hash of the cause; it stays at the agent
	Origin      FailureOrigin
	Count       int64
	AtLeast     bool `json:",omitzero"` // Flink restarted the job more often than the agent saw it fail
	First, Last time.Time

	Cause      Quote
	ExitCode   int32 `json:",omitzero"` // of a process; 0: not known
	Generation int32
	Run        Run
	ProcessID  string `json:",omitzero"` // of a TaskManager
	Stack      string `json:",omitzero"`
}

// FailureLog is what one agent has counted of a job's failures. Values are replaced, never changed.
type FailureLog struct {
	Since   time.Time      `json:",omitzero"`  // when it counted the first; that names the log
	Groups  []FailureGroup `json:",omitempty"` // at most MaxFailureGroups, the one that failed last first
	Counted []CountedRun   `json:",omitempty"` // it stays at the agent
}

// CountedRun is which failures of a run are counted, so that each counts once however often it is seen.
type CountedRun struct {
	Run          Run
	TaskFailures int32          `json:",omitzero"`
	LastFailure  time.Time      `json:",omitzero"`  // of its tasks, by Flink's clock
	FinalFailure bool           `json:",omitzero"`  // the one that ended its job
	MainFailure  bool           `json:",omitzero"`  // of main(), after it started the job
	ProcessEnds  map[string]int `json:",omitempty"` // by the id of the process
}

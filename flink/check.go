package flink

import (
	"encoding/json"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Values of Spec.Check.
const (
	CheckAuto  = "auto"
	CheckNever = "never"
)

// CheckAnnotation marks an order that only checks a spec and belongs to no job. Its value is the name in the manifest.
const CheckAnnotation = "waterwheel.dev/check-of"

// TryAnnotation marks such an order whose Flink stays, to run tries of SQL.
const TryAnnotation = "waterwheel.dev/for-tries"

// MaxReport is how many bytes a check may say about the statements of a job.
const MaxReport = 16 << 10

// SQLStart is what the runner of SQL needs to carry state over, at a start and in a check.
type SQLStart struct {
	Snapshot  string     `json:"snapshot"`
	Writer    []sql.Step `json:"writer,omitempty"` // the statements that wrote the snapshot, if they are known to be others
	AllowLoss bool       `json:"allowLoss,omitempty"`
	Again     bool       `json:"again,omitempty"` // see Submission
	Term      int32      `json:"term,omitempty"`  // the value of EnvTerm, if the statements use it: an older runner refuses the field
	// WriterSettings are the options of the planner in the writer's flinkConfiguration; nil: they are the same now.
	WriterSettings map[string]string `json:"writerSettings,omitzero"`
	// WriterEnv are the plain values of the variables that the writer's statements use, and that differ now.
	WriterEnv map[string]string `json:"writerEnv,omitempty"`
	// Running is the directory of checkpoints of a run that has no snapshot of its own yet, and whose state the program will take.
	// A check compares with that run's plan, and the writer is that run.
	Running string `json:"running,omitempty"`
}

// WithStart is the program of a job with SQL for one start or check.
func (p Program) WithStart(s SQLStart) Program {
	if text, err := json.Marshal(s); err == nil { // it has only texts and numbers
		p.Args = append(slices.Clip(p.Args), string(text))
	}
	p.ComparesRun = s.Running != ""
	return p
}

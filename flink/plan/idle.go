package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// IdleWatch is what is known of state that a run has restored and its program seems not to read. A function may declare a
// state at any time, so the run is asked again, each time after twice as many checkpoints.
type IdleWatch struct {
	Next   int64              `json:",omitzero"` // the checkpoint from which it is asked again
	Gap    int64              `json:",omitzero"`
	Done   bool               `json:",omitzero"`
	First  flink.IdleOperator `json:",omitzero"`
	Others int                `json:",omitzero"`
}

// wantsIdleState reports whether a run is to be asked now. The runner of SQL knows all of its state.
func (c *RunRecord) wantsIdleState() bool {
	restoredProgram := c.Phase == PhaseProven && c.Intended != "" && c.Spec.SQL == ""
	due := !c.Idle.Done && c.Checkpoint.ID >= max(c.Idle.Next, 1)
	return restoredProgram && due && c.StopTrigger == ""
}

// recordAnswer takes the answer for a checkpoint. What was found stays if a later answer is missing.
func (w *IdleWatch) recordAnswer(answer *flink.IdleState, checkpoint int64) {
	if answer == nil {
		return
	}
	w.Gap = max(2*w.Gap, 1)
	w.Next, w.Done = checkpoint+w.Gap, answer.Final
	if len(answer.Operators) > 0 {
		w.First, w.Others = answer.Operators[0], len(answer.Operators)-1
	}
}

// words are sentences to append to a message; empty: nothing was found.
func (w *IdleWatch) words() string {
	o := w.First
	var text string
	switch {
	case o.States == "":
		return ""
	case !o.Abandoned:
		text = fmt.Sprintf(idleBesideNew, o.Name, o.Added, o.States)
	case o.Added != "":
		text = fmt.Sprintf(idleAbandoned, o.Name, o.States) + fmt.Sprintf(idleReplacedBy, o.Added)
	default:
		text = fmt.Sprintf(idleAbandoned, o.Name, o.States)
	}
	if w.Others > 0 {
		text += fmt.Sprintf(idleOthers, w.Others)
	}
	return ". " + text + idleAdvice
}

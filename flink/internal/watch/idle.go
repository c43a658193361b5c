package watch

import (
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	idleState      = ". Some of its state may be unread"
	idleAbandoned  = "State may be unread: the code of %s no longer names its state %s"
	idleReplacedBy = ", and %s started empty"
	idleBesideNew  = "State may be unread: in %s, the new state %s started empty beside %s"
	idleOthers     = " (other operators like it: %d)"
	idleAdvice     = ". Flink keeps the old state: if it was renamed by mistake, set the name back"
)

// Idle is what is known of state that a run has restored and its program seems not to read. A function may declare a
// state at any time, so the run is asked again, each time after twice as many checkpoints.
type Idle struct {
	Next   int64              `json:",omitzero"` // the checkpoint from which it is asked again
	Gap    int64              `json:",omitzero"`
	Done   bool               `json:",omitzero"`
	First  flink.IdleOperator `json:",omitzero"`
	Others int                `json:",omitzero"`
}

// IsDue reports whether the run is to be asked at a checkpoint.
func (w Idle) IsDue(checkpoint int64) bool { return !w.Done && checkpoint >= max(w.Next, 1) }

// Note takes the answer for a checkpoint. What was found stays if a later answer is missing.
func (w *Idle) Note(answer *flink.IdleState, checkpoint int64) {
	if answer == nil {
		return
	}
	w.Gap = max(2*w.Gap, 1)
	w.Next, w.Done = checkpoint+w.Gap, answer.Final
	if len(answer.Operators) > 0 {
		w.First, w.Others = answer.Operators[0], len(answer.Operators)-1
	}
}

// Words are sentences to append to a message; empty: nothing was found.
func (w Idle) Words() string {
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

// Explain adds what was found to the explanation of a job that works.
func (w Idle) Explain(e flink.Explanation) flink.Explanation {
	if words := w.Words(); words != "" {
		e.Why += idleState + idleAdvice
		e.Quote = flink.Quote{Text: strings.TrimSuffix(strings.TrimPrefix(words, ". "), idleAdvice)}
	}
	return e
}

package requests

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// UsedUp says of a value of spec.stateChange that it allows nothing any more.
func UsedUp(change flink.StateChange) string {
	return fmt.Sprintf("spec.stateChange %s is used up, and allows nothing. If the change is refused again, it gets a new id.", change.ID)
}

const coversLaterEdits = "spec.allowNonRestoredState covers each later edit too: while it is set, an edit can drop state without asking. " +
	"Remove it, and use allow-change for a single change."

// After says what a command that leads to another history does to the job's requests, and which of them stay open.
func (f Facts) After(next flink.History) (notes []string) {
	for _, r := range f.All() {
		switch then := history.Find(next, r.ID); {
		case !r.IsOpen():
		case then.IsOpen():
			notes = append(notes, r.Message())
		case then.Outcome == flink.IntentOvertaken:
			notes = append(notes, fmt.Sprintf("This ends request %s, which was to %s.", r.ID, Asks(r.Intent)))
		}
	}
	restart := history.Last(next, flink.Intent.IsRestart)
	if isOpenedByConsent := restart.ID.Generation > f.Job.Generation; isOpenedByConsent {
		notes = append(notes, fmt.Sprintf("This consent opens the refused restart anew, as request %s: %s.", restart.ID, Asks(restart)))
	}
	return notes
}

// OfSpec warns of the consents in a new spec that allow less or more than they seem to.
func (f Facts) OfSpec(want flink.Spec) (warnings []string) {
	if f.IsUsedUp(want.StateChange) && !f.HasUsed(want.StateChange) {
		warnings = append(warnings, UsedUp(want.StateChange))
	}
	if want.AllowNonRestoredState && want.Stateful() {
		warnings = append(warnings, coversLaterEdits)
	}
	return warnings
}

// HasUsed reports whether the job's spec has a value of spec.stateChange, and that has done its work.
func (f Facts) HasUsed(change flink.StateChange) bool {
	return change == f.Job.Spec.StateChange && ConsentTo(f.Job.History, change).Outcome == flink.IntentDone
}

// ConsentTo is the request that a value of spec.stateChange has opened; zero: none.
func ConsentTo(h flink.History, change flink.StateChange) flink.Intent {
	return history.Last(h, func(i flink.Intent) bool { return i.IsConsent() && i.Change == change })
}

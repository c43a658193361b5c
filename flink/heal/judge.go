package heal

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// UndoneByPerson is the flink.Decision.Why of a decision that a person undid. Decide does not try its rule again before the
// spec changes, while another reason only rules out the same change.
const UndoneByPerson = "undone by a person"

// noHelp begins the words about a decision that did not help.
const noHelp = "it did not help: "

// startWithin is how long a run with the changes may take to work while the cluster has no room for it.
const startWithin = 15 * time.Minute

// Judge says what became of a decision that was carried out: flink.Proven (the failure stayed away for the promised time),
// flink.Undone, or flink.Trying; and why in words.
func Judge(c Case, d flink.Decision) (flink.Outcome, string) {
	if d.Outcome != flink.Trying {
		return d.Outcome, d.Why
	}
	r := c.ruleOf(d)
	changed := carries(c, d)
	if s, ok := r.failedAgain(c, d); ok && changed {
		return flink.Undone, noHelp + "the job failed in the same way again (" + s.Said + ")"
	}
	works := changed && working(c.Run)
	promised := d.ProvenBy.Sub(d.At)
	switch {
	case works && !c.Now.Before(d.ProvenBy):
		return flink.Proven, fmt.Sprintf("the failure has not come back for %s", promised)
	case !works && c.Now.Sub(d.At) >= startWithin && noRoom(c.Run):
		return flink.Undone, noHelp + "the cluster has no room for the job with these changes"
	case !works && changed && r.addsRoom() && newTrouble(c, d) != "": // less would only bring the first failure back
		return flink.Proven, "the failure has not come back, but the job fails in another way (" + newTrouble(c, d) + ")"
	case !works && newTrouble(c, d) != "":
		return flink.Undone, noHelp + "since then the job fails in another way (" + newTrouble(c, d) + ")"
	case !works && !c.Now.Before(d.ProvenBy.Add(promised)):
		return flink.Undone, noHelp + "the job has not worked with these changes"
	}
	return flink.Trying, ""
}

// failedAgain is the rule's failure, if the current run had it after a decision.
func (r rule) failedAgain(c Case, d flink.Decision) (flink.Sign, bool) {
	s, ok := r.newest(c.Signs)
	return s, ok && s.Run == c.Run.Run && s.Last.After(d.At)
}

// addsRoom reports whether the rule gives a job more memory or disk.
func (r rule) addsRoom() bool {
	return slices.ContainsFunc(r.cures, func(c cure) bool {
		_, isMemory := c.(grow)
		_, isDisk := c.(growDisk)
		return isMemory || isDisk
	})
}

// carries reports whether the current run was started with the changes of a decision.
func carries(c Case, d flink.Decision) bool {
	spec := c.Spec
	if c.Run.Launch != nil {
		spec = c.Run.Launch.Spec
	}
	for _, change := range d.Changes {
		if spec.Field(change.Field) != change.After {
			return false
		}
	}
	return !c.Run.Run.IsZero()
}

// working reports whether all tasks of a run's job run and, as far as it takes any, a checkpoint is complete.
func working(run flink.RunObserved) bool {
	j := run.REST.Job
	return j != nil && j.AllRunning() && (j.CheckpointEvery <= 0 || j.Unread || j.Completed > 0)
}

// newTroubleTimes is how often a job has to fail in a way that it did not before, until a change is to blame.
const newTroubleTimes = 5

// newTrouble is a failure that came again and again since a decision was carried out, and not before; empty: none. What Flink
// is left alone with, such as a service that does not answer, has nothing to do with it.
func newTrouble(c Case, d flink.Decision) string {
	for _, s := range c.Signs {
		r := ruleFor(s.ID, s.Source)
		if (r.acts() && s.ID != sameFailure || s.ID == unclassified) && s.First.After(d.At) && s.Count >= newTroubleTimes && c.Now.Sub(s.Last) <= fresh {
			return s.Said
		}
	}
	return ""
}

// noRoom reports whether a process of the run waits for room.
func noRoom(run flink.RunObserved) bool {
	waits := run.JobManager.WantsRoom
	for _, p := range run.TaskManagers {
		waits = waits || p.WantsRoom
	}
	return waits
}

package watch

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

const (
	possibleLoss     = "Possible loss of output: run %s could not commit %s of %s, in %q%s. The logs of its TaskManagers say why"
	lossOfOutput     = ". Possible loss of output: a sink could not commit all that it had written. If output is missing, write it again from an older snapshot"
	andOtherVertices = " and %d more"
	oneCommittable   = "1 committable"
	manyCommittables = "%d committables"
)

// A job's sinks are asked what they could not commit from each restore on, until some checkpoints are complete.
const (
	commitsCheckpoints = 3
	commitsLeast       = 10 * time.Second // what Flink tells may be some seconds old
	commitsMost        = 2 * time.Minute  // also if no checkpoint completes, or a sink does not answer
)

// Commits is how long the sinks of a run's job are asked what they could not commit of a snapshot.
type Commits struct {
	Restored  time.Time // when Flink last restored the job from one
	Since     time.Time `json:",omitzero"` // since when they are asked; zero: they are not
	Completed int64     // checkpoints that were complete by then
}

// Loss is output that may be missing: a sink took it over with a snapshot, could not commit it and dropped it.
type Loss struct {
	Run    flink.Run
	From   string // the snapshot
	At     time.Time
	Vertex string // that gave up most
	Others int    // vertices that gave up something too
	Count  int64  // of committables, of all of them
}

// Note takes what the sinks of a run's job could not commit, and returns the job's loss after that; nil: none is known. A restore
// by Flink itself counts as well: its transactions may have expired meanwhile.
func (w *Commits) Note(run flink.Run, j flink.JobObserved, loss *Loss, now time.Time) *Loss {
	switch {
	case j.Unread || j.Restored == nil || !j.AllRunning():
		return loss
	case !j.Restored.At.Equal(w.Restored):
		*w = Commits{Restored: j.Restored.At, Since: now, Completed: j.Completed}
		return loss
	case w.Since.IsZero():
		return loss
	}
	asked := now.Sub(w.Since)
	if l := sumLoss(run, j, now); l.Count > 0 && l.replaces(loss, asked) {
		loss = &l
	}
	if enough := j.CommitsTold && asked >= commitsLeast && j.Completed-w.Completed >= commitsCheckpoints; !enough && asked < commitsMost {
		return loss
	}
	w.Since = time.Time{}
	if j.CommitsTold && loss != nil && loss.Run != run {
		return nil
	}
	return loss
}

// sumLoss is what a run's sinks gave up of a snapshot. Flink counts anew whenever it restarts them.
func sumLoss(run flink.Run, j flink.JobObserved, now time.Time) Loss {
	l := Loss{Run: run, From: flink.NormalizePath(j.Restored.Path), At: now, Others: len(j.Uncommitted) - 1}
	var most int64
	for _, f := range j.Uncommitted {
		l.Count += f.Count
		if f.Count > most {
			most, l.Vertex = f.Count, explain.Bounded(f.Vertex)
		}
	}
	return l
}

// replaces reports whether a loss is news. That of another snapshot is, however small: a person may have acknowledged the old one.
func (l Loss) replaces(old *Loss, sinceRestore time.Duration) bool {
	if old == nil || old.Run != l.Run || l.Count > old.Count {
		return true
	}
	return l.From != old.From && sinceRestore >= commitsLeast
}

// Words says what may be missing, and what to do.
func (l Loss) Words() string {
	others, count := "", oneCommittable
	if l.Others > 0 {
		others = fmt.Sprintf(andOtherVertices, l.Others)
	}
	if l.Count > 1 {
		count = fmt.Sprintf(manyCommittables, l.Count)
	}
	return fmt.Sprintf(possibleLoss, l.Run, count, explain.Brief(l.From), l.Vertex, others)
}

// Condition says that output may be missing.
func (l Loss) Condition() flink.Condition {
	return flink.Condition{
		Type: flink.ConditionPossibleLoss, Status: flink.True, Reason: "CommitsFailed", LastTransitionTime: l.At,
		Message: l.Words(),
	}
}

// Explain adds the loss to the explanation of a job that works.
func (l Loss) Explain(e flink.Explanation) flink.Explanation {
	e.Why += lossOfOutput
	e.Quote = flink.Quote{Text: l.Words()}
	return explain.Advising(e, flink.RemedyRestartFromPath)
}

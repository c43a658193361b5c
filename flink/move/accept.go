package move

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Accepted is a job that its holder gets again, although it has not had it since the hub's backup. Its term is above those that the
// hub may have forgotten, so what it saves counts as newer than their snapshots. Its history says that its state is not known, and
// its order carries that fact through another restore.
func (w World) Accepted() Job {
	d := draftOf(w)
	j := &d.job
	j.Job = d.reported()
	j.LastTerm = max(j.LastTerm, LastTermAfterLoss(j.Holder, d.now)) + 1
	j.Holder.Term, j.Holder.Why = j.LastTerm, "accepted here after a restore of the hub"
	j.Restart = d.unusedRestart(j.Restart + 1)

	// It names no snapshot, since an agent without histories would start from it.
	arrival := flink.Intent{
		ID: flink.IntentID{Restart: j.Restart}, Kind: flink.IntentStateNotKnown, Term: j.Holder.Term, By: flink.IntentByRecover, At: d.now,
	}
	open := d.open()
	d.close(open.Arrival, flink.IntentNotKnown)
	d.close(open.Restart, flink.IntentNotKnown)
	j.History = history.Arrived(j.History, arrival)
	j.Job = history.Released(j.Job, flink.Status{})
	return d.job
}

package move

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// releasedHistory adds the starts of a job that a hub without histories has saved. hadState: before its agent lost its records.
func (j Job) releasedHistory(said flink.Status, hadState bool) flink.History {
	h, m := j.History, j.Move
	if !history.LastStart(h).ID.IsZero() {
		return h
	}
	start := history.NewStart(j.Restart, j.RestartFrom, flink.IntentByMove)
	hasNotRun := said.Run == 0 && said.Snapshot.IsZero() && !hadState
	isPaused := m != nil && (m.Phase == Releasing || m.Phase == Returning) // an order to stop names nothing
	switch {
	case isPaused:
		start = history.NewStart(j.Restart-1, m.Snapshot, flink.IntentByMove)
		if m.Phase == Releasing && m.Wish.From != "" {
			h = history.With(h, m.Wish.intent())
		}
		if !hasNotRun || m.Snapshot == "" {
			return h
		}
	case j.Wish.From != "" && j.Wish.Restart == j.Restart:
		return history.With(h, j.Wish.intent())
	case j.RestartFrom == "" && !j.Unsaved:
		return h
	case j.Unsaved, !hasNotRun && (m == nil || !sameSnapshot(m.StartsFrom(), j.RestartFrom)):
		start.By = flink.IntentByPerson
		return history.With(h, start)
	}
	start.Term = j.Holder.Term
	return history.With(h, start)
}

func (w Wish) intent() flink.Intent {
	i := history.NewStart(w.Restart, w.From, flink.IntentByPerson)
	i.AfterRun = w.AfterRun
	return i
}

// withoutStart is a job whose order has a released agent start nothing. With a new restart count, it would start from the same
// snapshot again.
func withoutStart(j flink.Job) flink.Job {
	j.RestartFrom, j.Unsaved = "", false
	return j
}

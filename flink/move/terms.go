package move

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// lostTerms is more than the terms that a job can have had since a backup.
const lostTerms = 100

// NextTerm is a term that no cluster ever had of the job: one that was asked before may have something left of that time.
func (j Job) NextTerm() int32 {
	last := max(j.LastTerm, j.Holder.Term)
	for _, m := range []*Move{j.Move, j.Check} {
		if m != nil {
			last = max(last, m.ArrivalTerm())
		}
	}
	return last + 1
}

func (d *draft) nextTerm() int32 {
	d.job.LastTerm = d.job.NextTerm()
	return d.job.LastTerm
}

// LastTermAfterLoss is above all terms that the hub may have given to the job and forgotten: their snapshots are in the storage,
// and their runs may still exist.
func (j Job) LastTermAfterLoss() int32 { return max(j.LastTerm, j.Holder.Term+lostTerms) }

// IsFenced reports whether a status says that a marker has ended the job's term. That is for good: the job needs a new term.
func IsFenced(st flink.Status) bool { return st.Situation == string(plan.Fenced) }

// Restarted orders the job at its holder, after the hub has counted a restart.
type Restarted struct{}

func (Restarted) decide(d *draft) {
	j := &d.job
	if j.FailsOver() {
		f := j.Move.asFailover()
		f.Chosen, f.TargetRestart = j.RestartFrom, j.Restart
		j.Move = new(f.stored())
	}
	if IsFenced(d.holderSaid().Status) {
		d.assign(j.Holder.ClusterUID, d.nextTerm(), "its term was fenced")
		return
	}
	d.orderAtHolder()
}

// ResumeFenced restarts a job that a canceled failover has stopped. Of any other marker the hub does not know whether the job runs
// elsewhere, so a person has to ask for that.
type ResumeFenced struct{}

func (ResumeFenced) decide(d *draft) {
	j := &d.job
	if j.Deleting || !j.failoverWasCanceled() || !IsFenced(d.holderSaid().Status) {
		return
	}
	j.Job = d.reported()
	j.Fallback = interrupted(j.Job)
	j.Restart, j.RestartFrom, j.Unsaved, j.UpdatedAt = j.Restart+1, "", false, d.now
	d.writes.Note = "in a new term, since its failover was canceled"
	Restarted{}.decide(d)
}

// failoverWasCanceled reports whether the job is still in the term that a canceled failover may have fenced.
func (j Job) failoverWasCanceled() bool {
	m := j.Move
	if m == nil || !m.IsFailover() {
		return false
	}
	return m.Canceled && m.Settled() && m.Term == j.Holder.Term
}

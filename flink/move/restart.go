package move

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Wish is a snapshot that a person has named in a restart. It stays open until a run later than AfterRun begins.
type Wish struct {
	From              string // or flink.FromNothing
	Restart, AfterRun int32
	IsRecorded        bool `json:",omitzero"` // its agent had it, so each later run has carried it out or has followed its end
}

// IsFenced reports whether a status says that a marker has ended the job's term. That is for good: the job needs a new term.
func IsFenced(st flink.Status) bool { return st.Situation == string(plan.Fenced) }

// WasTakenOver reports whether a failover that the hub does not know has fenced the job. Only another failover finds its state then.
func (w World) WasTakenOver() bool { return draftOf(w).wasTakenOver() }

func (d *draft) wasTakenOver() bool {
	return IsFenced(d.holderSaid().Status) && !d.job.failoverWasCanceled() && !d.job.FailsOver()
}

// failoverWasCanceled reports whether the job is still in the term that a canceled failover may have fenced, and ran nowhere else.
func (j Job) failoverWasCanceled() bool {
	for _, m := range slices.Backward(j.AllMoves()) {
		if m.IsFailover() {
			return m.Canceled && m.Settled() && !m.LostTerms && m.Term == j.Holder.Term
		}
	}
	return false
}

// Restarted orders the job at its holder, after the hub has counted a restart.
type Restarted struct {
	Named bool // a person has named its snapshot
}

func (e Restarted) decide(d *draft) {
	if e.Named {
		d.endConsentOfLostCluster()
	}
	j, st := &d.job, d.holderSaid().Status
	j.Wish = d.wish() // for a released hub
	if j.FailsOver() {
		f := j.Move.asFailover()
		f.Chosen, f.ChoiceGivenIn, f.TargetRestart = j.Wish.From, f.Arrival, j.Restart
		j.Move = new(f.stored())
	} else if IsFenced(st) {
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
	isMoving := j.Move != nil && !j.Move.Settled()
	if j.Deleting || isMoving || !j.failoverWasCanceled() || !IsFenced(d.holderSaid().Status) {
		return
	}
	j.Job = d.reported()
	j.Fallback = interrupted(j.Job)
	j.Restart, j.UpdatedAt = j.Restart+1, d.now
	d.writes.Note = "in a new term, since its failover was canceled"
	Restarted{}.decide(d)
}

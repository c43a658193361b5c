package move

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// lostTerms is more than the terms that a job can get in a burst. In the long run it gets less than one in a minute.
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
	if !d.lostAt.IsZero() || d.wasTakenOver() {
		d.job.LastTerm = max(d.job.LastTerm, LastTermAfterLoss(d.job.Holder, d.now))
	}
	d.job.LastTerm = d.job.NextTerm()
	return d.job.LastTerm
}

// mayHaveLostTerms reports whether a failover that the hub has forgotten may have taken the job. A commit since the loss proves the
// contrary, since it has passed the fence.
func (d *draft) mayHaveLostTerms() bool {
	committedSince := d.holderSaid().Status.Snapshot.CompletedAt.After(d.lostAt)
	return !d.lostAt.IsZero() && !committedSince || d.wasTakenOver()
}

// LastTermAfterLoss is above all terms that the hub may have given to a job since an assignment, and forgotten: their snapshots
// are in the storage, and their runs may still exist. It grows with time, so a second restore of one backup gives other terms.
func LastTermAfterLoss(a flink.Assignment, now time.Time) int32 {
	if a.Since.IsZero() {
		return a.Term + lostTerms
	}
	return a.Term + lostTerms + int32(max(0, now.Sub(a.Since).Minutes()))
}

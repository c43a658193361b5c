package move

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

// maxEarlier is how many earlier moves of a job stay on record.
const maxEarlier = 10

// AllMoves are the last moves and failovers of the job, the newest last.
func (j Job) AllMoves() []Move {
	if j.Move == nil {
		return j.Earlier
	}
	return append(slices.Clone(j.Earlier[max(0, len(j.Earlier)+1-maxEarlier):]), *j.Move)
}

// beginHandover is a move or a failover in its first phase. It ends the job's witness, whose run can take the job over.
func (d *draft) beginHandover(to, by string, spec *flink.Spec, term int32) handover {
	j := &d.job
	if w := j.witness(); w != nil {
		w.noteFinding(d)
		j.Check = asCanceled(j.Check)
	}
	if j.Check != nil && j.Check.To == to {
		j.Check = nil
	}
	j.Earlier, j.FailoverWaits = j.AllMoves(), ""
	d.writes.Note = "to " + d.clusters[to].Name
	return handover{journey: d.beginJourney(to, by, term), Spec: spec}
}

// beginJourney is a journey in its first phase. term is that at the target; 0: a new one.
func (d *draft) beginJourney(to, by string, term int32) journey {
	holder := d.job.Holder
	source := d.clusters[holder.ClusterUID]
	restart := d.unusedRestart(recovery.CountOn(d.job.Restart, source.Report.Status.RecordedRestart))
	d.job.Job = d.reported()
	if term == 0 {
		term = d.nextTerm()
	}
	j := journey{
		ID: retain.FreshID(d.job.Requests, d.now), By: by, Snapshot: source.Report.LastWords.Snapshot.Path, Began: d.now,
		From: holder.ClusterUID, To: to, Term: holder.Term, Arrival: term, SourceRestart: restart, TargetRestart: restart + 1,
	}
	if history.IsFromBackup(d.job.History, source.Report.Term) {
		j.Snapshot = ""
	}
	if head := d.job.History.Head; head.Forgone || d.headWasKnown() {
		j.Snapshot = cmp.Or(j.Snapshot, head.Snapshot) // a stateless run reports none
	}
	j.Snapshot = cmp.Or(d.unusedArrival(), j.Snapshot)
	j.enter(Preparing, d.now, "")
	return j
}

// directory is the job's directory in the state storage, by the first path of the source that lies in it; empty: none does.
func (d *draft) directory(j *journey) string {
	r := d.clusters[j.From].Report
	for _, path := range []string{r.LastWords.Links.CheckpointsDir, r.Status.Links.SavepointsDir, j.Snapshot} {
		if dir := flink.AddressOf(path).JobDirectory(d.job.UID); !dir.IsZero() {
			return dir.String()
		}
	}
	return ""
}

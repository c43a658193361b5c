package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// adopted is the start reason of a run that was found without a record.
const adopted = "found without a record and adopted"

// adopt makes a record of a run that was found without one: an agent that lost
// its records goes on with what runs instead of starting it again. Of several that
// is the one that has the job. While that cannot be told, waits names who has to say more.
func (p *ledger) adopt() (waits []string) {
	switch {
	case p.m.Current != nil, p.m.LastRun != 0:
		return nil
	case len(p.seen.Runs) == 0:
		if p.m.Lost && !p.order.Deleted {
			p.recordLost()
		}
		return nil
	}
	if unheard := p.unheard(); len(unheard) > 0 {
		if p.m.FoundAt.IsZero() {
			p.m.FoundAt = p.now
		}
		if p.now.Sub(p.m.FoundAt) < silentAfter {
			return unheard
		}
	}
	s, last, alive := p.runWithJob()
	if p.order.Deleted && !alive {
		return nil // what is left of it are records of a job that is gone
	}
	p.m.Term, p.m.LastRun, p.m.FoundAt, p.m.Lost = last.Term, last.Run, time.Time{}, false
	p.m.Current = p.recordOf(s)
	return nil
}

// recordLost makes do without any record of a job that had one, and of which no run is left: it may have finished, or have
// state. It is started by a person's word alone, with a run number that none had before.
func (p *ledger) recordLost() {
	p.m.Term, p.m.LastRun, p.m.Lost = p.order.Term, int32(p.now.Unix()/60), false
	if p.order.Spec.Stateful() {
		p.record(history.Lost{})
	}
	p.refuse(nil, flink.ReasonRecordLost, advisingAnySnapshot(ownWords(recordLost)))
}

// lostItsRecord reports whether recordLost holds the order back.
func (p *facts) lostItsRecord() bool {
	return p.refused() && p.m.Refused.Reason == flink.ReasonRecordLost
}

// unheard lists the living runs whose JobManagers have to say more: whether they have the job, where several may, and where
// that came from.
func (p *facts) unheard() []string {
	living := 0
	var silent, untold []string
	for _, s := range p.seen.Runs {
		who := fmt.Sprintf(jobManagerOf, s.Run)
		switch j := s.REST.Job; {
		case !s.Alive():
			continue
		case j != nil && j.Unread:
			untold = append(untold, who)
		case s.JobManager.Exists() && !s.REST.JobsListed:
			silent = append(silent, who)
		}
		living++
	}
	if living > 1 {
		return append(untold, silent...)
	}
	return untold
}

// runWithJob is the run to go on with: the one that has the live job, or by its high availability data will have it again,
// whatever was warmed after it; else the newest. last is the newest run there was, and alive whether anything of any lives.
func (p *facts) runWithJob() (best flink.RunObserved, last flink.Run, alive bool) {
	rank := -1
	for _, r := range p.seen.Runs {
		n := 0
		switch j := r.REST.Job; {
		case j != nil && !flink.JobTerminal(j.State):
			n = 2
		case j == nil && r.HA != nil && r.HA.Graph:
			n = 1
		}
		if n >= rank {
			best, rank = r, n
		}
		if last.Before(r.Run) {
			last = r.Run
		}
		alive = alive || r.Alive()
	}
	return best, last, alive
}

// recordOf is the record of a run that had none.
func (p *ledger) recordOf(s flink.RunObserved) *RunRecord {
	rec := &RunRecord{
		Run: s.Run, Spec: p.order.Spec, Generation: p.order.Generation, Restart: p.order.Restart,
		Phase: PhaseProven, Since: p.now, PhaseSince: p.now, StartReason: adopted,
	}
	if l := s.Launch; l != nil {
		rec.Spec, rec.Generation, rec.Restart = l.Spec, l.Generation, l.Restart
	}
	j := s.REST.Job
	if j == nil || flink.JobTerminal(j.State) {
		// It may have been stopped with a savepoint, which the directory of its first stop tells.
		rec.StopDir = p.stopDir(rec)
	}
	p.m.StartedFrom = rec.Restart // it has carried out what was asked until then
	// Whether a snapshot was taken cannot be known, unless this was the first run ever and its directory tells.
	if s.Run.Run > 1 {
		p.record(history.Lost{})
	}
	if j != nil && j.Restored != nil {
		rec.Restored = flink.NormalizePath(j.Restored.Path)
		rec.Intended, rec.RestoredID = rec.Restored, j.Restored.ID
		p.record(history.Restored{From: rec.Restored})
	}
	return rec
}

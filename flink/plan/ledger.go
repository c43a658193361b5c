package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// dropNext gives the successor up. What lives of it is a leftover from now on.
func (p *ledger) dropNext() { p.m.Next = nil }

// bringBeside makes a run the successor of the one that works.
func (p *ledger) bringBeside(n *RunRecord) { p.m.Next = n }

// begin makes a run the current one, where no job runs.
func (p *ledger) begin(r *RunRecord, path, why string) {
	p.intend(r, path, why)
	p.m.Previous, p.m.Current, p.m.Next = nil, r, nil
}

// succeed makes the successor the current run. The end of the old one is on record.
func (p *ledger) succeed(path, why string) {
	n := p.m.Next
	n.PhaseSince = p.now // it may have been ready for long, and is waited for from now on
	p.intend(n, path, why)
	p.m.Previous, p.m.Current, p.m.Next = p.m.Current, n, nil
	p.m.Savepoint = SavepointRecord{}
}

// handedIn records that a run's job is handed in, before that is done.
func (p *ledger) handedIn(r *RunRecord) {
	if r.Phase != PhaseSubmitted {
		r.Intents.Consent = p.intentsFor(r.Spec).Consent
		p.expectReplay(r, p.consenting(r.Spec).StateChange)
		r.Phase, r.PhaseSince, r.Attempts, r.LastErr, r.Graph = PhaseSubmitted, p.now, 0, "", nil
	}
}

// warmsAgain has a run come up anew that was ready and lost a part of it while it waited. It has as long again.
func (p *ledger) warmsAgain(r *RunRecord) { r.Phase, r.PhaseSince = PhaseWarming, p.now }

// exited counts a JobManager that ended while its run was warmed.
func (p *ledger) exited(r *RunRecord) { r.Exits++ }

// deny records a definite no that was seen, and not answered.
func (p *ledger) deny(r *RunRecord, kind flink.RefusalKind, why string) {
	r.Denied = &flink.Refusal{Kind: kind, Cause: flink.Cause{Message: why}}
}

// gaveUp counts a run that did not come up.
func (p *ledger) gaveUp(why string) {
	p.failedStart()
	p.m.GaveUp = bounded(why)
}

// waitForRoom has the next start wait, without counting a failure.
func (p *ledger) waitForRoom() { p.m.RetryAt = p.now.Add(backoffMin) }

// endUnread records the end of a run of which nothing is read: it never had its job, or that is given up.
func (p *ledger) endUnread(c *RunRecord, k EndKind, cause *flink.Cause) {
	p.end(c, k, cause)
	c.End.Listed, c.End.Gone = true, !p.look(c).Alive()
}

// endDone records the end of a run whose job had finished, and whose program is not to go on. Flink removed the checkpoints
// of the job.
func (p *ledger) endDone(c *RunRecord) {
	p.hasSaved()
	p.end(c, EndCanceled, nil)
	c.End.Listed = true
	p.record(history.Finished{})
}

// stopAsked records a stop with a savepoint, before that is asked.
func (p *ledger) stopAsked(c *RunRecord) {
	p.goesDown()
	c.StopTrigger, c.StopDir, c.StopSince = c.Run.TriggerID("stop", c.Stops), p.stopDir(c), p.now
	c.StopFailed = time.Time{}
	c.Stops++
}

// stopsBy records the proof of a stop, before that is asked.
func (p *ledger) stopsBy(c *RunRecord, proof flink.StopProof) { c.StopProof = proof }

// cancelAsked records a cancel, before that is asked.
func (p *ledger) cancelAsked(c *RunRecord) {
	p.goesDown()
	if c.CancelSince.IsZero() {
		c.CancelSince = p.now
	}
}

// countReplacement counts once that a run which works is to be replaced. The first time is at once.
func (p *ledger) countReplacement(c *RunRecord) {
	if c.Replaced {
		return
	}
	c.Replaced = true
	if p.failedStart(); p.m.Failures == 1 {
		p.m.RetryAt = time.Time{}
	}
}

// countPutBack counts that what drifted of a run is put back.
func (p *ledger) countPutBack(r *RunRecord) {
	r.Drift = DriftRecord{Times: r.Drift.Times + 1, At: p.now}
}

// cameFrom records Flink's word on where the current run's job came from, which was found to be right.
func (p *ledger) cameFrom(c *RunRecord, from *flink.Restored) {
	if from != nil {
		c.Restored, c.RestoredID = flink.NormalizePath(from.Path), from.ID
		c.Life.Proven = true
	}
}

// cameBack records that a job which its JobManager brought back came from where it should.
func (p *ledger) cameBack(c *RunRecord, j flink.JobObserved) {
	c.Life.Proven, c.Recovered = true, p.now
	if j.Restored != nil {
		c.Restored = flink.NormalizePath(j.Restored.Path)
	}
	if n, is := ownCheckpoint(c, j); is {
		p.takePointer(c, n)
		c.ProvenCheckpoint = max(c.ProvenCheckpoint, n)
	}
}

// cameBackWrong records the end of a job that its JobManager brought back from elsewhere.
func (p *ledger) cameBackWrong(c *RunRecord, why string) {
	c.HAFault = faultRestored
	p.end(c, EndLost, &flink.Cause{Message: why})
}

// dropPrevious has what lives of the run before end now.
func (p *ledger) dropPrevious() { p.m.Previous = nil }

// intend records where a run starts from.
func (p *ledger) intend(r *RunRecord, path, why string) {
	r.Intended, r.StartReason = path, why
	r.Borrows = p.mayBorrow(r)
	if c := p.m.Current; c != nil && c.leaves() {
		r.After = c.StopProof
	}
	r.Sources.GoesBack = p.goesBack(r)
	r.Sources.FollowsBrokenRead = p.followsBrokenRead(r)
	p.m.Writer = p.writerOf(path, r)
	p.forgetInstability(r)
	p.noteReads(r)
	p.noteWrittenBy(r)
	p.keepPredecessor(r)
	p.prepare(r)
}

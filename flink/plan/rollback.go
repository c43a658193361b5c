package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// mayFail is how often a version may fail before it has settled: once may be no fault of its own.
const mayFail = 1

// returnWithin is for how many settle times a version that does not settle may still make room for the one before. After that
// too much would be done again.
const returnWithin = 3

// Reasons of versions that failed before they had settled. A person has to ask before they are tried again.
const (
	rolledBack   = "RolledBack"
	cannotReturn = "CannotReturn"
)

// StableRecord is the last version of the job that settled: it ran for as long as its spec asks without failing. The job
// returns to it when a later one fails before that.
type StableRecord struct {
	Version
	Snapshot flink.Snapshot // its newest when a later version took over, which may have started without state
	Unused   flink.Snapshot `json:",omitzero"` // of release 1.0: the job's newest when a later version started without state
	Untried  bool           `json:",omitzero"` // it settled in another cluster, and nothing of the job has run here yet
	Failing  flink.Run      `json:",omitzero"` // of a later version, which fails more often than once in each settle time
}

// LacksStableSnapshot reports whether a version is on trial, and the snapshot from before it is not on record. So it is after a move.
func (m Memory) LacksStableSnapshot() bool {
	s, c := m.Stable, m.Current
	if s == nil || c == nil {
		return false
	}
	isOnTrial := s.precedes(c) && flink.NeedsNewRun(s.Spec, c.Spec)
	return isOnTrial && s.Spec.Stateful() && s.Snapshot.IsZero()
}

// settleVersion records that the version which runs has settled, also while a newer one is checked or refused.
func settleVersion(p *pass, c *RunRecord) *Plan {
	lasts := c.Spec.SettleTime()
	j := p.look(c).REST.Job
	if j == nil {
		return nil
	}
	calm := p.now.Sub(c.versionSince()) >= lasts && (j.Cause == nil || p.now.Sub(j.Cause.At) >= lasts)
	saved := c.Checkpoint.Run == c.Run || c.Progress.Every <= 0
	if calm && saved && j.AllRunning() {
		p.hasSettled(c)
	}
	return nil
}

func (p *ledger) hasSettled(c *RunRecord) {
	p.hasSaved()
	p.releaseClaims(c)
	p.m.Writer = nil
	p.noteVerdict(c.startedAs(), flink.VersionSettled, c.Run)
	if s := p.m.Stable; s == nil || s.Wanted != c.startedAs() {
		p.m.Stable = &StableRecord{Version: c.version()}
	}
	if !slices.Contains(p.m.Settled, c.Generation) {
		p.m.Settled = append(p.m.Settled, c.Generation)
		p.m.Settled = slices.Clone(p.m.Settled[max(0, len(p.m.Settled)-flink.MaxSettled):])
	}
}

// unsettled reports whether the job returns from a run that is on trial if the order is refused: the run is of that order, or
// has failed too.
func (p *facts) unsettled(c *RunRecord) bool {
	return p.onTrial(c) && (!p.differs(c) || p.refused() && p.m.Refused.Run == c.Run)
}

// standsIn reports whether a run that is on trial itself goes on in place of a refused order.
func (p *facts) standsIn(c *RunRecord) bool {
	return p.refused() && p.differs(c) && p.onTrial(c) && p.m.Refused.Run != c.Run && p.m.Stable.precedes(c)
}

// precedes reports whether a person has asked for a run's version since this one settled: by an edit, or by a restart that has
// brought another image.
func (s *StableRecord) precedes(c *RunRecord) bool {
	hasNewImage := s.Restart != c.Restart && !s.Spec.Base.MayBe(c.Spec.Base)
	return s.Generation < c.Generation || s.Generation == c.Generation && hasNewImage
}

// standInFailed records that the job returns from such a run.
func (p *ledger) standInFailed(c *RunRecord) {
	c.Good, p.m.Refused.Run, p.m.Refused.At = false, c.Run, p.now
	p.noteVerdict(c.startedAs(), flink.VersionRefused, c.Run)
}

// onTrial reports whether a run's version has not settled, while there is one to return to.
func (p *facts) onTrial(c *RunRecord) bool {
	s, until := p.m.Stable, p.now
	if c.End != nil {
		until = c.End.At
	}
	if f := p.m.Refused; f != nil && f.Run == c.Run {
		until = f.At // it may take long to end after that
	}
	young := !c.hasRun() || until.Sub(c.versionSince()) < returnWithin*c.Spec.SettleTime() // a start can wait for any time
	return s != nil && (young || s.Failing == c.Run) && flink.NeedsNewRun(s.Spec, c.Spec) && p.order.Spec.ReturnsWhenFailing()
}

// hasRun reports whether a run is known to have done any work.
func (c *RunRecord) hasRun() bool {
	return c.Phase == PhaseProven || !c.RunningAt.IsZero() || !c.Checkpoint.IsZero()
}

// returns reports whether the last good version is to run, since the wanted one failed. Not so where a person has to say from
// which state the job continues.
func (p *facts) returns() bool {
	c, f := p.m.Current, p.m.Refused
	if c == nil || c.End == nil || !p.refused() || f.needsSnapshot() || p.returnAwaitsPerson() {
		return false
	}
	return p.returnsToPredecessor(c) || p.unsettled(c) || p.namedFailed(c)
}

// isInterruptedReturn reports whether a run of the last good version is over for a cause that may pass. That version is started
// again, also if nothing of the job has worked in this cluster yet.
func (p *facts) isInterruptedReturn(c *RunRecord) bool {
	s := p.m.Stable
	isReturn := s != nil && !flink.NeedsNewRun(s.Spec, c.Spec) && p.m.Refused.Run != c.Run
	return isReturn && failure.ClassifyCause(c.End.Cause, failure.AtRestore).Kind != failure.Permanent
}

// returnAwaitsPerson reports whether the job has arrived without a known state, which the last good version would need.
func (p *facts) returnAwaitsPerson() bool {
	s := p.m.Stable
	return p.open().AwaitsPerson() && (s == nil || s.Spec.Stateful())
}

// namedFailed reports whether a run could not start from the snapshot that a restart named, while the job has a state of its own.
func (p *facts) namedFailed(c *RunRecord) bool {
	f := p.m.Refused
	mayBeOfState := f.Run == c.Run && (f.isForState() || f.Reason == "StartFailed")
	return mayBeOfState && p.ownStateStays(c).Why != "" && p.order.Spec.ReturnsWhenFailing()
}

// before is the version that the job returns to.
func (p *facts) before() Version {
	switch c := p.m.Current; {
	case p.returnsToPredecessor(c):
		return *p.m.Predecessor
	case !p.unsettled(c):
		v := c.version()
		v.Restart-- // as if that was not asked
		return v
	}
	v := p.m.Stable.Version
	v.Spec = v.Spec.WithoutConsent()
	return v
}

// giveUpFailing ends a run whose tasks fail again and again before its version has settled.
func giveUpFailing(p *pass, c *RunRecord) *Plan {
	j := p.look(c).REST.Job
	if j == nil || c.failuresOfVersion(*j) <= mayFail || j.Cause == nil || p.outgrewStable(c) {
		return nil
	}
	p.noteFailing(c, *j)
	switch {
	case p.standsIn(c):
		p.standInFailed(c)
	case !p.unsettled(c) || p.refused():
		return nil
	default:
		cause := ofCause(p.m.Instability.located(*j.Cause), failure.AtRunning, p.order.Spec)
		cause.Detail = p.remedy(*j.Cause)
		p.refuse(c, rolledBack, ledBy(fmt.Sprintf(failedUnsettled, times(int(c.failuresOfVersion(*j))), age(p.now.Sub(c.versionSince()))), cause))
	}
	switch s := p.m.Stable; {
	case s.Generation != c.Generation:
		return p.cancel(c, endsFailing, c.Run, s.Generation)
	case s.precedes(c):
		return p.cancel(c, endsOnNewImage, c.Run)
	}
	return p.cancel(c, endsTuned, c.Run)
}

// outgrewStable reports whether a run differs from the last good version by memory that the agent added. That version is known
// to lack memory, so the job does not return to it: the agent judges its decision itself. A new image is not its decision.
func (p *facts) outgrewStable(c *RunRecord) bool {
	s := p.m.Stable
	isOnlyTuned := s != nil && s.Generation == c.Generation && !s.precedes(c)
	return isOnlyTuned && s.Spec.Parallelism == c.Spec.Parallelism && s.Spec.MemoryBytes() < c.Spec.MemoryBytes()
}

// noteFailing keeps a run on trial that has failed ever since its start, however late the agent sees that.
func (p *ledger) noteFailing(c *RunRecord, j flink.JobObserved) {
	s, settle := p.m.Stable, c.Spec.SettleTime()
	often := p.now.Sub(j.Cause.At) < settle && int64(p.now.Sub(c.versionSince())/settle) < int64(c.failuresOfVersion(j))
	if often && s != nil && flink.NeedsNewRun(s.Spec, c.Spec) {
		p.m.Stable = new(*s)
		p.m.Stable.Failing = c.Run
	}
}

// keepStableSnapshot remembers what the last good version left, when its run is over.
func keepStableSnapshot(p *pass, c *RunRecord) *Plan {
	ran := !c.RunningAt.IsZero() || p.m.Snapshot.Run == c.Run // else the newest snapshot may be that of a failed version
	if s := p.m.Stable; s != nil && !flink.NeedsNewRun(s.Spec, c.Spec) && s.Snapshot != p.m.Snapshot && (ran || s.Snapshot.IsZero()) {
		p.stableLeft(p.m.Snapshot)
	}
	return nil
}

func (p *ledger) stableLeft(s flink.Snapshot) {
	stable := *p.m.Stable
	stable.Snapshot, stable.Unused = s, flink.Snapshot{}
	p.m.Stable = &stable
}

// refuseFailing refuses a version whose runs ended more than once before it had settled.
func refuseFailing(p *pass, c *RunRecord) *Plan {
	unasked := c.End.Kind == EndFailed || c.End.Kind == EndLost
	switch {
	case !unasked || p.m.Failures <= mayFail || c.Phase == PhaseProven && p.outgrewStable(c):
	case p.standsIn(c):
		p.standInFailed(c)
	case p.unsettled(c) && !p.refused():
		p.refuse(c, rolledBack, afterStarts(p.m.Failures, p.ofEnd(c)))
	}
	return nil
}

// returnAtOnce has the last good version start now, and from the last state if the failed one has none.
func returnAtOnce(p *pass, _ *RunRecord) *Plan {
	if p.returns() {
		p.returnsToStable()
	}
	return nil
}

func (p *ledger) returnsToStable() {
	p.m.Failures, p.m.RetryAt = 0, time.Time{}
	head, s := p.head(), p.m.Stable
	switch hasNoState := head.Kind == flink.HeadNone || head.Kind == flink.HeadFinished; {
	case head.Forgone && head.Term == p.order.Term:
		p.record(history.Returned{})
	case hasNoState && s != nil && !cmp.Or(s.Unused, s.Snapshot).IsZero(): // a released agent has dropped the head for a stateless run
		left := cmp.Or(s.Unused, s.Snapshot)
		p.record(history.Saved{Snapshot: left.Path}, left)
	}
}

// checkReturn asks whether the last good version can take the state that the failed one wrote. If not, nobody guesses.
func checkReturn(p *pass, r *RunRecord) *Plan {
	f, from := p.m.Refused, p.m.Snapshot
	if !p.refused() || !p.differs(r) || f.Run.IsZero() || from.Run != f.Run || !flink.SamePath(r.Intended, from.Path) {
		return nil
	}
	if r.Phase == PhaseWarming && r.Attempts < maxAttempts {
		preflight := p.preflight(r, r.Intended)
		preflight.Program.Returns = true
		return p.act(Checking, p.state(r), preflight, checkingProgram, r.Run, p.reason(r), p.atWork(r))
	}
	if r.Graph == nil || len(r.Graph.Lost) == 0 {
		return nil
	}
	why := explain.LostState(r.Graph)
	p.refuseReturn(r, why, r.Graph.Change)
	return p.abandon(r, returnLost+why)
}

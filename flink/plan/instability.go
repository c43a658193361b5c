package plan

import (
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// Instability is what is remembered of a job's recent failures, across its runs. It is the stored form of watch.Instability,
// which says what each field means.
type Instability struct {
	Count    int           `json:",omitzero"`
	Since    time.Time     `json:",omitzero"`
	Last     time.Time     `json:",omitzero"`
	Reported time.Time     `json:",omitzero"`
	Cause    flink.Cause   `json:",omitzero"`
	Up       time.Time     `json:",omitzero"`
	Saved    int64         `json:",omitzero"`
	Uptime   time.Duration `json:",omitzero"`
	Stalled  bool          `json:",omitzero"`
	Steady   bool          `json:",omitzero"`
	Suspects Suspects      `json:",omitzero"`
	OnlyLost bool          `json:",omitzero"`
}

// Suspects are the records at which a job has failed lately, the newest first.
type Suspects watch.Suspects

func (f Instability) watched() watch.Instability {
	return watch.Instability{
		Count: f.Count, Since: f.Since, Last: f.Last, Reported: f.Reported, Cause: f.Cause, Up: f.Up, Saved: f.Saved, Uptime: f.Uptime,
		Stalled: f.Stalled, Steady: f.Steady, Suspects: watch.Suspects(f.Suspects), OnlyLost: f.OnlyLost,
	}
}

func storeInstability(f watch.Instability) Instability {
	return Instability{
		Count: f.Count, Since: f.Since, Last: f.Last, Reported: f.Reported, Cause: f.Cause, Up: f.Up, Saved: f.Saved, Uptime: f.Uptime,
		Stalled: f.Stalled, Steady: f.Steady, Suspects: Suspects(f.Suspects), OnlyLost: f.OnlyLost,
	}
}

func (f Instability) lasts() bool { return f.watched().Lasts() }

func (f Instability) located(c flink.Cause) flink.Cause { return f.watched().Located(c) }

func ofProcess(c flink.Cause) bool { return watch.OfProcess(c) }

// noteInstability counts the failures of the current run's job, and sees when it has recovered.
func (p *ledger) noteInstability(c *RunRecord) {
	look := watch.Look{Seen: p.look(c), IsProven: c.Phase == PhaseProven, HasEnded: c.End != nil, RunningAt: c.RunningAt, Every: c.Progress.Every}
	look.MayRest = p.mayRest()
	p.m.Instability = storeInstability(p.m.Instability.watched().After(look, p.now))
}

func (p *ledger) failed(c flink.Cause) {
	p.m.Instability = storeInstability(p.m.Instability.watched().With(c, p.now))
}

// forgetInstability has a run begin without the failures of the last one, unless it is the same job once more.
func (p *ledger) forgetInstability(r *RunRecord) {
	if c := p.m.Current; c == nil || c.Generation != r.Generation || c.Restart != r.Restart || p.returns() {
		p.m.Instability = Instability{}
	}
}

// tellUnstable says that the tasks run again, and that this proves nothing yet.
func tellUnstable(p *pass, c *RunRecord) *Plan {
	f := p.m.Instability
	if !f.lasts() {
		return nil
	}
	if watch.LacksBroker(p.look(c).REST.Job, c.RunningAt, p.now) {
		return p.wait(Unstable, flink.Failing, p.rhythm(), runsWithoutBroker, c.Run, p.remedy(f.Cause))
	}
	return p.wait(Unstable, flink.Failing, time.Second, runsAgain, c.Run, times(f.Count), clock(f.Since), age(f.watched().Proof()))
}

// tellInstability keeps state, conditions and cause the same through all phases of a crash loop.
func (p *facts) tellInstability(st flink.JobState, msg string, s said) (flink.JobState, string, said) {
	f, c := p.m.Instability, p.m.Current
	if !f.lasts() || c == nil {
		return st, msg, s
	}
	edited := p.outdated(c) && (c.Generation != p.order.Generation || c.Restart != p.order.Restart) // that may be the cure
	stalled := f.Stalled && !edited
	switch st {
	case flink.Running, flink.Failing:
		st, s.ready = flink.Failing, false
	case flink.Starting, flink.Upgrading:
		if !stalled {
			return st, msg, s
		}
		st = flink.Failing
	case flink.Failed, flink.Pending:
	default:
		return st, msg, s
	}
	if st == flink.Failing && !strings.Contains(msg, strings.TrimSuffix(bounded(f.Cause.String()), "…")) {
		lead := lastFailure
		if strings.Contains(msg, lastFailure) {
			lead = earlierFailure
		}
		msg = strings.TrimSuffix(msg, ".") + lead + p.remedy(f.Cause)
	}
	if stalled {
		s.stalled = or(s.stalled, f.watched().Reason())
	} else {
		s.requeue = min(s.requeue, slow) // so that Stalled is not late
	}
	return st, msg, s
}

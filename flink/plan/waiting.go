package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

const waitingLong = watch.StalledAfter // a process that waits longer is told as a trouble

// noteWaiting remembers since when a process of a run does not work.
func (p *ledger) noteWaiting(r *RunRecord, s flink.RunObserved) {
	switch words := waiting(r, s); {
	case len(words) == 0 && !r.Waiting.IsZero():
		r.Waiting, r.WorksSince = time.Time{}, p.now
	case len(words) == 0:
	case r.Waiting.IsZero():
		r.Waiting = p.now
	}
}

// waiting is why processes of a run do not work though they exist. r may be nil.
func waiting(r *RunRecord, s flink.RunObserved) []string { return watch.Waiting(s, isWarming(r)) }

// waitingReasons are the reasons of the processes that waiting tells of, in its order.
func waitingReasons(r *RunRecord, s flink.RunObserved) []string {
	return watch.WaitingReasons(s, isWarming(r))
}

func isWarming(r *RunRecord) bool { return r != nil && r.Phase == PhaseWarming }

// tellWaiting adds to what is said of a run that comes up, or comes back, why its processes do not work.
func (p *facts) tellWaiting(sit Situation, msg string, s said) (string, said) {
	switch sit {
	case Warming, Starting, TasksNotRunning, Silent, Recovering, TaskManagerLost, NothingToSave, Rescaling:
	default:
		return msg, s
	}
	r := p.m.Current
	if n := p.m.Next; n != nil {
		r = n
	}
	if r == nil || r.End != nil {
		return msg, s
	}
	seen := p.look(r)
	if seen.JobManager.Ended && r.Phase == PhaseProven && r.Crash.Times > 1 {
		seen.JobManager.Waiting = "" // said by crashing
	}
	wait := watch.Wait{
		Seen: seen, IsWarming: isWarming(r), IsBeside: r != p.m.Current && live(p.m.Current), Since: r.Waiting, IsBlocked: r.Eviction.Blocked,
	}
	trouble, isTold := wait.Tell(p.now)
	if !isTold {
		return msg, s
	}
	s.about.Why = trouble.Why
	s.about.Quote = trouble.Quote
	if s.stalled == "" && s.action == nil {
		s.stalled = trouble.Stalled
	}
	return msg + trouble.Words, s
}

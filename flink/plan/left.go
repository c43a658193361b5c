package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// LeftRecord is what is remembered of a run that is over while processes of it are left.
type LeftRecord struct {
	Run     flink.Run
	Over    bool      // no job of it lives: its end was on record, or it never got one
	Tries   int       // at ending its processes that failed, in a row
	Since   time.Time // when the first of these was answered
	TriedAt time.Time // when the last was
	LastErr string
}

// next is when a run's processes may be ended again, at most so long after the last try.
func (l LeftRecord) next(most time.Duration) time.Time {
	if l.Tries == 0 {
		return time.Time{}
	}
	return l.TriedAt.Add(backoff(l.Tries, time.Second, most))
}

// ended takes the answer of a try to end a run's processes.
func (m Memory) ended(run flink.Run, out Outcome, now time.Time) Memory {
	l := m.leftOf(run)
	if out.Err == "" {
		if l.Tries > 0 {
			m = m.withLeft(LeftRecord{Run: run, Over: l.Over})
		}
		return m
	}
	if l.Tries == 0 {
		l.Since = now
	}
	l.Tries, l.TriedAt, l.LastErr = l.Tries+1, now, out.Err
	return m.withLeft(l)
}

// leftOf is what is remembered of a run that is being ended; the zero value when nothing is.
func (m Memory) leftOf(run flink.Run) LeftRecord {
	for _, l := range m.Left {
		if l.Run == run {
			return l
		}
	}
	return LeftRecord{Run: run}
}

// withLeft is m with another record of a run that is being ended.
func (m Memory) withLeft(l LeftRecord) Memory {
	m.Left = slices.DeleteFunc(slices.Clone(m.Left), func(o LeftRecord) bool { return o.Run == l.Run })
	m.Left = append(m.Left, l)
	return m
}

// noteLeft forgets the runs of which nothing lives any more.
func (p *ledger) noteLeft() {
	p.m.Left = slices.DeleteFunc(slices.Clone(p.m.Left), func(l LeftRecord) bool {
		return !slices.ContainsFunc(p.seen.Runs, func(s flink.RunObserved) bool { return s.Run == l.Run && s.Alive() })
	})
	if len(p.m.Left) == 0 {
		p.m.Left = nil
	}
}

// noteLeftovers remembers of each run that is not named any more that its job is over. No run is dropped before: its job came to
// its end, or it never had one.
func (p *pass) noteLeftovers() {
	for _, run := range p.had {
		if s := p.lookAt(run); s.Alive() && !p.named(run) {
			l := p.m.leftOf(run)
			l.Over = true
			p.m = p.m.withLeft(l)
		}
	}
}

// endRivals ends runs that no record names and whose job may live: before anything else while the current run does not have
// its job, since there must not be two (L5).
func (p *pass) endRivals() *Plan {
	c := p.m.Current
	has := c != nil && c.End == nil && (c.Phase == PhaseSubmitted || c.Phase == PhaseProven)
	for _, run := range p.left() {
		s := p.lookAt(run)
		j := s.REST.Job
		over := p.m.leftOf(run).Over || j != nil && flink.JobTerminal(j.State) || s.REST.JobsListed && j == nil && (s.HA == nil || !s.HA.Graph)
		lives := j != nil && !flink.JobTerminal(j.State)
		if lives && !p.now.Before(p.m.leftOf(run).next(endMost)) || !has && !over {
			return p.endRun(Leftovers, p.lastState(), run, endsRemains, run)
		}
	}
	return nil
}

// endLeftovers ends what is left of runs that are over when there is nothing else to do; not while a job goes over to a run that
// waits for it, or comes up in one: there each moment counts.
func (p *pass) endLeftovers(pl *Plan) *Plan {
	c := p.m.Current
	over := p.m.Next != nil || c != nil && c.End == nil && c.Phase == PhaseSubmitted && !wantsRoom(p.look(c))
	if pl.Action != nil || over && pl.RequeueAt.Sub(p.now) <= quick {
		return pl
	}
	for _, run := range p.left() {
		at := p.m.leftOf(run).next(backoffMax)
		if !p.now.Before(at) {
			pl.Action, pl.RequeueAt = EndRun{Run: run, Again: p.m.leftOf(run).Tries > 0}, p.now.Add(quick)
			return pl
		}
		if at.Before(pl.RequeueAt) {
			pl.RequeueAt = at
		}
	}
	return pl
}

// endLeftoversFirst ends what is left of runs that are over before another one is made, which needs their room. One that does
// not go is not waited for.
func endLeftoversFirst(p *pass, _ *RunRecord) *Plan {
	for _, run := range p.left() {
		if p.m.leftOf(run).Tries == 0 {
			return p.endRun(Leftovers, p.lastState(), run, endsRemains, run)
		}
	}
	return nil
}

// lastState is the state that was said last.
func (p *facts) lastState() flink.JobState {
	return flink.JobState(or(string(p.m.Said.State), string(flink.Pending)))
}

// endRun ends every process of a run, ever later while that fails, and says what is in the way.
func (p *pass) endRun(sit Situation, st flink.JobState, run flink.Run, format string, args ...any) *Plan {
	l := p.m.leftOf(run)
	msg := fmt.Sprintf(format, args...) + lastEnd(l)
	how := said{action: EndRun{Run: run, Again: l.Tries > 0}, requeue: quick, stalled: p.endless(l)}
	how.about.Quote.Text = l.inTheWay()
	if node, isLost := watch.LostNodeOf(p.lookAt(run)); isLost && l.Tries > 0 {
		how.about.Why = node.MayRunJob()
	}
	if at := l.next(endMost); p.now.Before(at) {
		msg += nextTry + clock(at)
		how.action, how.requeue = nil, at.Sub(p.now)
	}
	return p.say(sit, st, msg, how)
}

func lastEnd(l LeftRecord) string {
	if l.LastErr == "" {
		return ""
	}
	return lastError + l.inTheWay()
}

// inTheWay is why a run's processes did not end.
func (l LeftRecord) inTheWay() string {
	return bounded(strings.TrimPrefix(l.LastErr, "end run "+l.Run.String()+": "))
}

// endless is the condition reason for a run whose processes do not end; empty: not yet for so long.
func (p *facts) endless(l LeftRecord) string {
	if l.Tries == 0 || p.now.Sub(l.Since) <= waitingLong {
		return ""
	}
	if slices.Contains(waitingReasons(nil, p.lookAt(l.Run)), flink.WaitsForNode) {
		return flink.WaitsForNode
	}
	return "Ending"
}

// tellLeft adds to what is said of a job that a run before does not end.
func (p *facts) tellLeft(sit Situation, msg string, s said) (string, said) {
	switch sit {
	case Leftovers, Deleting, Held, Unseen, StaleObservation:
		return msg, s
	default:
	}
	for _, run := range p.left() {
		if l := p.m.leftOf(run); l.LastErr != "" {
			if s.ready || s.settled { // else what is under way counts more
				if _, isOnLostNode := watch.LostNodeOf(p.lookAt(run)); !isOnLostNode || !l.Over { // else it harms nothing
					s.stalled = or(s.stalled, p.endless(l))
				}
				s.about.Why, s.about.Quote = joinWords(s.about.Why, ". ", remainsStayWhy), flink.Quote{Text: l.inTheWay()}
			}
			return fmt.Sprintf(remainsStay, msg, run, l.inTheWay()), s
		}
	}
	return msg, s
}

// left lists the runs that live and that no record names.
func (p *facts) left() []flink.Run {
	var left []flink.Run
	for _, s := range p.seen.Runs {
		if s.Alive() && !p.named(s.Run) {
			left = append(left, s.Run)
		}
	}
	return left
}

func (p *facts) named(r flink.Run) bool {
	for _, rec := range []*RunRecord{p.m.Current, p.m.Next, p.m.Previous} {
		if rec != nil && rec.Run == r {
			return true
		}
	}
	return false
}

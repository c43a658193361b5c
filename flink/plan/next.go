package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Limits and rhythms of decisions. They are part of the tests' language.
const (
	quick        = 150 * time.Millisecond // between looks while something moves
	slow         = 5 * time.Second        // between looks while nothing does
	lookAgain    = time.Minute            // at the latest
	staleAfter   = 30 * time.Second       // an observation older than this is not acted upon
	silentAfter  = 2 * time.Minute        // a JobManager silent this long is lost
	keysAfter    = time.Minute            // one whose REST has other keys than ours is replaced after so long
	warmLimit    = 5 * time.Minute        // a run that does not get ready is given up
	pullLimit    = 30 * time.Minute       // the same while an image is being pulled and another run goes on
	unwatchedFor = 3 * time.Second        // a job may run and complete a checkpoint while nobody looks for so long
	untoldLimit  = 30 * time.Second       // a job that is over is waited for this long to say what it left
	afterLimit   = time.Minute            // what main() does once its job is there is waited for this long
	proofLimit   = 5 * time.Second        // Flink's word on where a job came from may be this much later than its tasks
	stopLimit    = 15 * time.Minute       // a savepoint that takes longer is told as a trouble
	stuckLimit   = 20 * time.Second       // an edit waits this long for tasks to run before it does without a savepoint
	vainFor      = 5 * time.Minute        // a start that fails again and again inside Flink is replaced after so long, at first
	vainMost     = time.Hour              // and after so long at most
	cancelLimit  = 30 * time.Second       // then the processes are ended
	provenFor    = 10 * time.Minute       // a run that lasted this long clears the failure count
	latelyFor    = 10 * time.Minute       // what a job that runs came through is told for so long
	calmFor      = time.Minute            // so does one that lasted this long and then lost its processes: that is no crash loop
	maxAttempts  = 5                      // of one act before its run is given up
	maxExits     = 2                      // a JobManager that ends while it is warmed is started again so often
	maxStarts    = 4                      // starts of one generation that failed for an unclear cause
	backoffMin   = 10 * time.Second
	backoffMax   = 5 * time.Minute
	rereads      = 10               // of a list in one pass
	endMost      = 30 * time.Second // at most between tries to end a run that another one waits for: nothing may run meanwhile
)

// Plan is the answer of Next.
type Plan struct {
	Situation Situation
	Action    Action       // nil: nothing to do now
	Status    flink.Status // what is said about the job
	Memory    Memory       // save BEFORE the action runs
	RequeueAt time.Time    // look again then, or sooner on any change
	Gone      bool         // deleted, and nothing of it is left here
}

// Next says what to do for one job. It is total: every input has an answer, and
// the same input has the same answer. m is not changed.
func Next(o flink.Order, ob flink.Observed, m Memory, now time.Time) Plan {
	o.Spec = o.Spec.Tuned(m.Tuning.Overrides)
	p := &pass{ledger: ledger{facts{order: o, seen: ob, m: m.clone(), now: now}}, was: m.Said}
	for _, r := range []*RunRecord{m.Current, m.Next, m.Previous} {
		if r != nil {
			p.had = append(p.had, r.Run)
		}
	}
	if pl := p.unseen(); pl != nil {
		return *pl
	}
	if pl := p.learn(); pl != nil {
		return *pl
	}
	if ob.Hold != nil {
		return *p.held()
	}
	return *p.decideWithFallback()
}

// unseen says that what is known is too old, or that nothing can be seen. Nothing is concluded from that, and nothing but the
// words is remembered. A deleted job that has nothing here to be seen to goes all the same.
func (p *pass) unseen() *Plan {
	if old := p.now.Sub(p.seen.At); old > staleAfter {
		return p.wait(StaleObservation, flink.Unknown, slow, staleLook, age(old))
	}
	if p.seen.Blind == "" {
		p.seen.Blind = p.elsewhere()
	}
	if p.seen.Blind == "" {
		return nil
	}
	switch goes := p.order.Deleted && p.seen.Hold == nil; {
	case goes && p.m.LastRun == 0 && p.m.Current == nil && p.m.FoundAt.IsZero() && !p.m.Lost:
		return p.gone(p.unmadeDeleted())
	case goes && p.policy() == flink.DeleteOrphan:
		return leaveRunning(p, nil)
	}
	return p.say(Unseen, flink.Unknown, fmt.Sprintf(runsUnseen, bounded(p.seen.Blind)),
		said{stalled: string(Unseen), requeue: slow, about: naming(bounded(p.seen.Blind))})
}

// learn takes what was seen into the memory. It has an answer while it cannot be told which run has the job.
func (p *pass) learn() *Plan {
	p.inheritOld()
	p.noteLeft()
	if waits := p.adopt(); len(waits) > 0 {
		return p.wait(Unheard, flink.Unknown, time.Second, runsUnknown, strings.Join(waits, " and "))
	}
	p.keepRoot()
	p.followOrder()
	p.note()
	p.followConsent()
	p.noteBases()
	p.learnSlots()
	p.order.Spec.Base = p.baseOfOrder()
	return nil
}

// keepRoot has the state of a run that was made for just this order stay where it is. That differs from what the order says
// only if the place's default was changed since, which is for runs that are made from then on.
func (p *ledger) keepRoot() {
	o := &p.order
	for _, r := range []*RunRecord{p.m.Next, p.m.Current} {
		if r != nil && r.End == nil && r.Run.Term == o.Term && r.Generation == o.Generation && r.Restart == o.Restart {
			o.Spec.StateStorage.Root = r.Spec.StateStorage.Root
			return
		}
	}
}

// undecided is the answer if the lists come to no end. Nothing is done then, and the next look may see more.
func (p *pass) undecided() *Plan {
	return p.wait(Switching, p.lastState(), slow, undecidedYet)
}

// facts are what is true now: what is wanted, seen and remembered. Its methods answer questions and change nothing.
type facts struct {
	order flink.Order
	seen  flink.Observed
	m     Memory
	now   time.Time

	hasOtherCandidate bool // a refusal is not the last word: see Resume
}

// ledger is what changes the memory: by what was seen, and by what was decided.
type ledger struct{ facts }

// pass is one call of Next: it decides, and says so.
type pass struct {
	ledger
	was Said        // what was said before; not changed
	had []flink.Run // runs that the memory named before

	trial *flink.Check // nil: what is decided is done, see tryOut
}

func (m Memory) clone() Memory {
	for _, r := range []**RunRecord{&m.Current, &m.Next, &m.Previous} {
		if *r == nil {
			continue
		}
		c := **r
		if c.End != nil {
			c.End = new(*c.End)
		}
		*r = &c
	}
	if m.Refused != nil {
		m.Refused = new(*m.Refused)
	}
	if m.Trial != nil {
		m.Trial = new(*m.Trial)
	}
	m.Left, m.Settled = slices.Clone(m.Left), slices.Clone(m.Settled)
	m.Said = m.Said.copied()
	return m
}

func (s Said) copied() Said {
	s.Conditions, s.Transitions = slices.Clone(s.Conditions), slices.Clone(s.Transitions)
	return s
}

// look is what was seen of a run; the zero value when nothing of it exists.
func (p *facts) look(r *RunRecord) flink.RunObserved {
	if r == nil {
		return flink.RunObserved{}
	}
	return p.lookAt(r.Run)
}

func (p *facts) lookAt(run flink.Run) flink.RunObserved {
	for _, s := range p.seen.Runs {
		if s.Run == run {
			return s
		}
	}
	return flink.RunObserved{}
}

func (p *facts) suspend() bool { return p.order.Spec.State == flink.StateSuspended }

// failedStart counts a start that did not last and says when the next may come.
func (p *ledger) failedStart() {
	p.staysDown()
	p.m.Failures++
	p.m.GaveUp = ""
	p.m.RetryAt = p.now.Add(backoff(p.m.Failures, backoffMin, backoffMax))
}

// backoff is min·2^(n-1), at most limit, for the n-th failure in a row.
func backoff(n int, least, limit time.Duration) time.Duration {
	d := least
	for i := 1; i < n && d < limit; i++ {
		d *= 2
	}
	return min(d, limit)
}

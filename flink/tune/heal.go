package tune

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/heal"
)

// recoveredAfter is how long a job has to run without a failure until its earlier stops no longer count.
const recoveredAfter = 10 * time.Minute

// heals carries out or advises a remedy. It reports whether there is a reason to leave the job's scale alone.
func (b *book) heals(m heal.Remedy) bool {
	word := flink.Decision{By: flink.ByHealing, Rule: m.Rule, Symptom: m.Symptom, Evidence: m.Evidence, Changes: m.Changes}
	switch on := b.healingOn(); {
	case m.Stop != "" && on && !b.seen.Alive(): // nothing is left to stop: the next run will be
	case m.Stop != "" && on:
		b.stop(word, m)
	case m.Stop != "":
		b.advise(word, m.Stop)
	case len(m.Changes) > 0 && on:
		b.try(word, m.ProvenBy)
	case len(m.Changes) > 0:
		b.advise(word, "")
	case b.t.Hopeless == nil: // during a retry, the stop says it all
		b.advise(word, m.Holds)
	}
	return m.Acts()
}

func (b *book) healingOn() bool { return b.c.Order.Spec.Healing.Does() == flink.TuningOn }

// escalate goes from a remedy that did not help straight to the next one.
func (b *book) escalate(undone flink.Decision) {
	if m := heal.Escalate(b.forHeal(), undone); len(m.Changes) > 0 && b.healingOn() && !b.paused() {
		b.heals(m)
	}
}

// stopsOnly stops a job that fails in vain while a decision is being tried, or while it runs in place of a refused version.
func (b *book) stopsOnly() {
	if !b.free() || !b.healingOn() || b.c.Memory.Refused == nil && !flink.SameRun(b.run.Spec, b.spec()) {
		return
	}
	if m := heal.DecideStop(b.forHeal()); m.Stop != "" {
		b.heals(m)
	}
}

// stop has the planner end the current run. A retry that fails the same way is no new decision.
func (b *book) stop(d flink.Decision, m heal.Remedy) {
	stops := 1
	if h := b.t.Hopeless; h != nil {
		stops += h.Stops
	}
	b.t.Hopeless = &flink.Hopeless{
		Run: b.run.Run, Why: m.Stop, Rule: m.Rule, Advice: m.Advice, Said: m.Said,
		Stops: stops, RetryAt: m.Retry.At(b.c.Now, stops), Gives: b.c.Seen.Room.Gives,
	}
	if last := b.decision(b.t.Last); stops > 1 && last != nil && last.Outcome == flink.Stopped && last.Rule == d.Rule {
		return
	}
	b.endAdvice(d.By)
	d.Outcome, d.Why, d.EndedAt = flink.Stopped, m.Stop, b.c.Now
	b.add(d)
}

// followStop has the run after a stop begin without failures, and forgets the stop once the job works.
func (b *book) followStop() {
	h, j := b.t.Hopeless, b.seen.REST.Job
	switch {
	case h == nil:
	case h.Run == b.run.Run:
		b.t.Signs = heal.Forgive(b.t.Signs)
	case j == nil || !j.AllRunning() || b.run.RunningAt.IsZero():
	case b.c.Now.Sub(b.run.RunningAt) >= recoveredAfter && (j.Cause == nil || b.c.Now.Sub(j.Cause.At) >= recoveredAfter):
		b.t.Hopeless = nil
	}
}

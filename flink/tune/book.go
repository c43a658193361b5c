package tune

import (
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// book is the record of decisions while a job is looked at. It alone changes what is remembered.
type book struct {
	c    Case
	t    flink.Tuning
	run  *plan.RunRecord // that has the job; nil: none was ever made
	seen flink.RunObserved
}

func open(c Case) *book {
	b := &book{c: c, t: c.Memory.Tuning, run: c.Memory.Current}
	b.t.Overrides, b.t.Decisions, b.t.Signs = slices.Clone(b.t.Overrides), slices.Clone(b.t.Decisions), slices.Clone(b.t.Signs)
	if b.run != nil {
		b.seen.Run = b.run.Run
		for _, r := range c.Seen.Runs {
			if r.Run == b.run.Run {
				b.seen = r
			}
		}
	}
	return b
}

// spec is what the job should run with now.
func (b *book) spec() flink.Spec { return b.c.Order.Spec.Tuned(b.t.Overrides) }

// trying is the decision that is carried out and not judged yet; nil: none is.
func (b *book) trying() *flink.Decision {
	i := slices.IndexFunc(b.t.Decisions, func(d flink.Decision) bool { return d.Outcome == flink.Trying })
	if i < 0 {
		return nil
	}
	return &b.t.Decisions[i]
}

func (b *book) decision(id int32) *flink.Decision {
	i := slices.IndexFunc(b.t.Decisions, func(d flink.Decision) bool { return d.ID == id })
	if i < 0 {
		return nil
	}
	return &b.t.Decisions[i]
}

// sinceEdit are the decisions about the job as it is: what an earlier program did says little about this one.
func (b *book) sinceEdit() []flink.Decision {
	return slices.DeleteFunc(slices.Clone(b.t.Decisions), func(d flink.Decision) bool { return d.At.Before(b.t.Edited) })
}

func (b *book) add(d flink.Decision) int32 {
	b.t.Last++
	d.ID, d.At = b.t.Last, b.c.Now
	b.t.Decisions = append(b.t.Decisions, d)
	b.t.Decisions = slices.Clone(b.t.Decisions[max(0, len(b.t.Decisions)-flink.MaxDecisions):])
	return d.ID
}

func (b *book) end(d *flink.Decision, o flink.Outcome, why string) {
	d.Outcome, d.Why, d.EndedAt = o, why, b.c.Now
}

// try has the job run with a decision.
func (b *book) try(d flink.Decision, proof time.Duration) {
	b.endAdvice(d.By)
	d.Outcome, d.ProvenBy = flink.Trying, b.c.Now.Add(proof)
	id := b.add(d)
	for _, c := range d.Changes {
		b.override(c.Field, c.After, id)
	}
}

// override has another value apply to a field.
func (b *book) override(field, value string, decision int32) {
	b.t.Version++
	own := b.c.Order.Spec.Field(field)
	b.t.Overrides = slices.DeleteFunc(b.t.Overrides, func(o flink.Override) bool { return o.Field == field })
	if !b.c.Order.Spec.Says(field, value) {
		b.t.Overrides = append(b.t.Overrides, flink.Override{Field: field, Spec: own, Value: value, Decision: decision})
	}
}

// undo gives the job back what applied before a decision, as far as no later one has changed it.
func (b *book) undo(id int32, why string) {
	d := b.decision(id)
	for _, c := range d.Changes {
		applies := slices.ContainsFunc(b.t.Overrides, func(o flink.Override) bool { return o.Field == c.Field && o.Decision == id })
		if applies || d.Outcome == flink.Trying {
			b.override(c.Field, c.Before, b.before(id, c.Field))
		}
	}
	b.end(d, flink.Undone, why)
}

// before is the decision that a field had its value from before another one; 0: the spec.
func (b *book) before(id int32, field string) int32 {
	for _, d := range slices.Backward(b.t.Decisions) {
		stands := d.Outcome == flink.Proven || d.Outcome == flink.Trying
		if d.ID < id && stands && slices.ContainsFunc(d.Changes, func(c flink.Change) bool { return c.Field == field }) {
			return d.ID
		}
	}
	return 0
}

// advise shows a decision that is not carried out, or why nothing is done, for as long as it holds.
func (b *book) advise(d flink.Decision, why string) {
	if len(d.Changes) == 0 && why == "" {
		b.endAdvice(d.By)
		return
	}
	for _, old := range b.t.Decisions {
		if stands(old, d.By) && old.Rule == d.Rule && slices.EqualFunc(old.Changes, d.Changes, sameTarget) {
			return
		}
	}
	b.endAdvice(d.By)
	d.Outcome, d.Why = flink.Advised, why
	b.add(d)
}

// endAdvice notes that what was advised last does not hold any more.
func (b *book) endAdvice(by string) {
	for i := range b.t.Decisions {
		if stands(b.t.Decisions[i], by) {
			b.t.Decisions[i].EndedAt = b.c.Now
		}
	}
}

func stands(d flink.Decision, by string) bool {
	return d.Outcome == flink.Advised && d.EndedAt.IsZero() && d.By == by
}

func sameTarget(a, b flink.Change) bool { return a.Field == b.Field && a.After == b.After }

// number reads the number of a decision.
func number(s string) int32 {
	n, err := strconv.ParseInt(s, 10, 32)
	if err != nil {
		return 0
	}
	return int32(n)
}

package tune

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/heal"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// followMove has a job that comes from another cluster run with what was decided there, and one whose record was lost
// with what was decided before.
func (b *book) followMove() {
	o := b.c.Order
	if b.t.Term == o.Term || b.waitsForRestart() {
		return
	}
	who, there := "The agent of the last cluster had changed these settings", "the job ran with them there"
	if l := b.unrecorded(); l != nil {
		o.Overrides = overridesOf(*l, o.Spec)
		who, there = "The agent had changed these settings before it lost its records", "the job runs with them"
	}
	began := b.run != nil && b.run.Run.Term == o.Term // before this was remembered
	if b.t.Term = o.Term; began || len(o.Overrides) == 0 {
		return
	}
	b.t.Overrides = nil
	d := flink.Decision{
		By: flink.ByMove, Rule: "moved", Outcome: flink.Proven, EndedAt: b.c.Now,
		Symptom: who, Why: there,
	}
	for _, have := range o.Overrides {
		d.Changes = append(d.Changes, flink.Change{Field: have.Field, Before: have.Spec, After: have.Value})
	}
	id := b.add(d)
	for _, have := range o.Overrides {
		if o.Spec.Says(have.Field, have.Spec) {
			b.override(have.Field, have.Value, id)
		}
	}
}

// waitsForRestart reports whether the agent lost the job's record and its runs. The order of the restart brings the overrides.
func (b *book) waitsForRestart() bool {
	m, o := b.c.Memory, b.c.Order
	if f := m.Refused; f != nil && f.Reason == flink.ReasonRecordLost {
		return f.Generation == o.Generation && f.Restart == o.Restart
	}
	return m.Lost && len(b.c.Seen.Runs) == 0
}

// unrecorded is the spec of the oldest living run of the order's generation that the agent has no record of; nil: there is none.
func (b *book) unrecorded() *flink.Spec {
	o := b.c.Order
	for _, r := range b.c.Seen.Runs {
		if l := r.Launch; b.c.Memory.LastRun == 0 && l != nil && r.Alive() && r.Run.Term == o.Term && l.Generation == o.Generation {
			return &l.Spec
		}
	}
	return nil
}

// overridesOf are the values that a run has in place of those of its spec.
func overridesOf(run, spec flink.Spec) []flink.Override {
	var all []flink.Override
	for _, field := range flink.Diff(spec, run) {
		if own, value := spec.Field(field), run.Field(field); !spec.Says(field, value) {
			all = append(all, flink.Override{Field: field, Spec: own, Value: value})
		}
	}
	return all
}

// followSpec ends what the user's spec has overtaken.
func (b *book) followSpec() {
	asked := flink.Asked{Generation: b.c.Order.Generation, Restart: b.c.Order.Restart}
	isNew := b.t.Asked != asked
	if isNew {
		if b.t.Asked != (flink.Asked{}) { // a person looked at it: what failed before is forgiven
			b.t.Edited, b.t.Signs, b.t.Hopeless = b.c.Now, heal.Forgive(b.t.Signs), nil
		}
		b.t.Asked = asked
	}
	for _, o := range slices.Clone(b.t.Overrides) {
		spec := b.c.Order.Spec
		if spec.Says(o.Field, o.Spec) {
			continue
		}
		b.t.Version++
		b.t.Overrides = slices.DeleteFunc(b.t.Overrides, func(have flink.Override) bool { return have.Field == o.Field })
		d := b.decision(o.Decision)
		switch {
		case d == nil:
		case spec.Says(o.Field, o.Value):
			b.end(d, flink.Accepted, "the spec says the same now")
		default:
			b.end(d, flink.Replaced, "the spec was changed to "+orUnset(spec.Field(o.Field)))
		}
	}
	if isNew {
		b.forgetCalm()
	}
}

// forgetCalm has a job wait anew for fewer tasks if an edit changes what runs. Its peaks still count.
func (b *book) forgetCalm() {
	if b.run != nil && !flink.SameRun(b.run.Spec, b.spec()) {
		b.t.Needs.Measured, b.t.Needs.Down = 0, flink.ScaleDown{}
	}
}

func orUnset(s string) string {
	if s == "" {
		return "unset"
	}
	return s
}

// followRequests undoes what a person wants undone.
func (b *book) followRequests() {
	for _, q := range b.c.Order.Requests {
		if q.Verb != flink.UndoDecision || !b.c.Now.Before(q.NotAfter) {
			continue
		}
		d := b.decision(number(q.Target))
		if d == nil {
			continue
		}
		switch d.Outcome {
		case flink.Trying, flink.Proven, flink.Advised:
			b.undo(d.ID, heal.UndoneByPerson)
		default:
		}
	}
}

// followPlanner takes back a decision with which the job could not run.
func (b *book) followPlanner() {
	f, d := b.c.Memory.Refused, b.trying()
	if f == nil || d == nil || f.Tuned != b.c.Memory.Tuning.Version || f.Generation != b.c.Order.Generation || f.Restart != b.c.Order.Restart {
		return
	}
	if !isFaultOfRequest(f, b.c.Memory.Stable) {
		b.undo(d.ID, "the job did not run with it: "+f.Message)
	}
}

// isFaultOfRequest reports whether the job had settled with the same decisions before the edit or the restart that is refused.
func isFaultOfRequest(f *plan.RefusedRecord, settled *plan.StableRecord) bool {
	if settled == nil || settled.Tuned != f.Tuned {
		return false
	}
	return settled.Generation != f.Generation || settled.Restart != f.Restart
}

// roomReturnsIn is how long a quota may take to show the room of a run that has ended.
const roomReturnsIn = 30 * time.Second

// followRoom takes back a larger run for which the job was stopped, if its room was taken meanwhile.
func (b *book) followRoom() {
	d, end := b.trying(), b.run.End
	if d == nil || d.By != flink.ByAutoscale || b.c.Memory.Said.Situation != plan.NoRoom {
		return
	}
	if end != nil && end.Gone && b.c.Now.Sub(cmp.Or(end.GoneAt, end.At)) >= roomReturnsIn {
		b.undo(d.ID, "the memory for the next run was not free any more")
	}
}

package tune

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/heal"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/scale"
)

// Case is all that is known of a job when its agent looks at it.
type Case struct {
	Order  flink.Order // with the defaults of the place, and without overrides
	Seen   flink.Observed
	Memory plan.Memory
	Window []flink.Load // what the current run did lately, oldest first; nil: not measured
	Alike  int          // other jobs of the cluster that failed in the same way lately
	Jobs   int          // of the cluster
	Now    time.Time
	Use    flink.Use // see NextUse
}

// Next is what the agent remembers of its decisions after this look. The case is not changed.
func Next(c Case) flink.Tuning {
	b := open(c)
	if c.Order.Deleted || c.Seen.Blind != "" || c.Seen.Hold != nil {
		return c.Memory.Tuning
	}
	b.followMove()
	b.followSpec()
	b.followRequests()
	b.followDiskLimit()
	if b.run == nil {
		return b.t
	}
	b.t.Signs = heal.Notice(b.t.Signs, b.seen, c.Order.HealingRules(), c.Now)
	b.followPlanner()
	b.followStop()
	b.followRoom()
	b.followUse()
	b.t.Needs = scale.Remember(b.forScale())
	b.judge()
	if !b.decides() {
		b.stopsOnly()
	} else if !b.heals(heal.Decide(b.forHeal())) {
		b.scales()
	}
	return b.t
}

// decides reports whether the agent may change the job's settings: it runs as it should by all earlier decisions.
func (b *book) decides() bool {
	return b.free() && b.c.Memory.Refused == nil && b.trying() == nil && !flink.NeedsNewRun(b.run.Spec, b.spec())
}

// free reports whether the job has a run that is not being stopped or replaced, and decisions are not paused.
func (b *book) free() bool {
	r, h := b.run, b.t.Hopeless
	ends := r.End != nil || r.StopTrigger != "" || !r.CancelSince.IsZero() || h != nil && h.Run == r.Run
	return !ends && b.c.Memory.Next == nil && b.c.Order.Spec.State != flink.StateSuspended && !b.paused()
}

// paused reports whether a person wants the job to be left alone.
func (b *book) paused() bool {
	return slices.ContainsFunc(b.c.Order.Requests, func(q flink.Request) bool { return q.Verb == flink.HoldTuning && b.c.Now.Before(q.NotAfter) })
}

// judge ends the decision that is being tried, if it can be told what came of it.
func (b *book) judge() {
	d := b.trying()
	if d == nil {
		return
	}
	var outcome flink.Outcome
	var why string
	if d.By == flink.ByAutoscale {
		outcome, why = scale.Judge(b.forScale(), *d)
	} else {
		outcome, why = heal.Judge(b.forHeal(), *d)
	}
	switch outcome {
	case flink.Undone:
		b.undo(d.ID, why)
		b.escalate(*d)
	case flink.Proven:
		b.end(d, outcome, why)
	default:
	}
}

// scales decides about the load.
func (b *book) scales() {
	a := scale.Decide(b.forScale())
	word := flink.Decision{By: flink.ByAutoscale, Rule: a.Rule, Symptom: a.Symptom, Evidence: a.Evidence, Changes: a.Changes, Pace: a.Pace}
	switch {
	case len(a.Changes) == 0:
		b.advise(word, a.Holds)
	case b.c.Order.Spec.Autoscale.Does() == flink.TuningOn:
		b.try(word, a.ProvenBy)
	default:
		b.advise(word, "")
	}
}

func (b *book) forHeal() heal.Case {
	return heal.Case{
		Spec: b.spec(), Signs: b.t.Signs, Users: b.c.Order.HealingRules(), Run: b.seen, Decisions: b.t.Decisions, Edited: b.t.Edited,
		Alike: b.c.Alike, Jobs: b.c.Jobs, Most: b.c.Order.Spec.MostMemory(), Retried: b.t.Hopeless != nil, Now: b.c.Now,
		NoCheckpoints: b.run.Progress.Every < 0,
		OwnDisk:       b.c.Order.Spec.TaskManager.Disk, Disks: b.c.Seen.Room.Disks,
	}
}

func (b *book) forScale() scale.Case {
	c := scale.Case{
		Spec: b.spec(), Window: b.c.Window, Decisions: b.sinceEdit(), Room: b.c.Seen.Room.Free(), Now: b.c.Now,
		Needs: b.t.Needs, Pods: b.c.Seen.Room.Pods, DownFrom: b.c.Seen.WindowOpens,
	}
	c.Spec.Slots = b.run.Spec.Slots
	if j := b.seen.REST.Job; j != nil && j.AllRunning() && flink.SameRun(b.run.Spec, c.Spec) {
		c.Runs = b.run.RunningAt
	}
	for _, v := range b.run.Limits {
		if v.Parallelism == b.run.Spec.Parallelism && (c.Most == 0 || v.Max < c.Most) { // others stay as the program has them
			c.Most = v.Max
		}
	}
	return c
}

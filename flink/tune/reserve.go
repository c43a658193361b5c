package tune

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	// quietWhile is how long a job is quiet before its reservation is lowered. Each early raise doubles it, up to mostRaises times.
	quietWhile = 2 * time.Minute
	mostRaises = 5
	earlyRaise = time.Hour

	// A quiet job may use twice its least reservation for a moment. A task that gets too little CPU uses no more, but is busy.
	quietShare = 2
	quietBusy  = 0.2

	// figuresLast is longer than two measurements take.
	figuresLast = 30 * time.Second
)

// The rules of the decisions by flink.ByUse.
const (
	ruleQuiet    = "quiet"
	ruleDeferred = "raise-deferred"
)

// NextUse adds a job's newest figures to what is known of its use. They are zero if there are none.
func NextUse(before flink.Use, o flink.Order, f flink.Figures, now time.Time) flink.Use {
	least := flink.MinMilliCPU(o.Annotations)
	if least == 0 || f.UsedCores <= 0 || now.Sub(f.At) > figuresLast {
		return flink.Use{}
	}
	lowered := o.Spec
	lowered.JobManager.CPU = flink.CoresText(least)
	lowered.TaskManager.CPU = lowered.JobManager.CPU
	cores, _ := lowered.Reserved()
	use := flink.Use{Cores: f.UsedCores, IsLoaded: f.UsedCores > quietShare*cores || f.Busy > quietBusy}
	if use.IsLoaded {
		return use
	}
	use.QuietSince = before.QuietSince
	if use.QuietSince.IsZero() {
		use.QuietSince = now
	}
	return use
}

// followUse lowers the reservation of a job that has been quiet for a while, and raises it at the first doubt.
func (b *book) followUse() {
	r, place := &b.t.Reserving, b.seen.Reservation
	if !r.Lowered.IsZero() {
		b.keepLowered()
		return
	}
	if place.IsDeferred {
		r.Raises = mostRaises
		b.adviseOnUse(ruleDeferred, "the job needs its CPU again", deferredWords)
		return
	}
	quietSince := b.c.Use.QuietSince
	isDue := !quietSince.IsZero() && b.c.Now.Sub(quietSince) >= quietWhile<<r.Raises
	isWanted := flink.MinMilliCPU(b.c.Order.Annotations) > 0 && r.UndoneIn != b.c.Order.Generation
	switch {
	case !isWanted:
		b.endAdvice(flink.ByUse)
	case !isDue || !b.isSteady() || b.paused():
		b.endAdviceOf(ruleDeferred)
	case place.Obstacle != "":
		b.adviseOnUse(ruleQuiet, quietWords, "its reservation is not lowered: "+place.Obstacle)
	case place.Least > 0:
		b.lower(place.Least)
	}
}

const (
	quietWords    = "the job is quiet"
	deferredWords = "its node has no room to give the CPU back, so the job gets only what other pods leave. A restart gives it new pods"
)

// isSteady reports whether the job runs, and nothing is about to change that.
func (b *book) isSteady() bool {
	m := b.c.Memory
	isCalm := m.Said.Situation == plan.InSync || m.Said.Situation == plan.PreflightRefused
	return isCalm && b.run.End == nil && b.run.StopTrigger == "" && m.Next == nil
}

func (b *book) lower(least int64) {
	d := flink.Decision{
		By: flink.ByUse, Rule: ruleQuiet, Symptom: quietWords, Outcome: flink.Proven, EndedAt: b.c.Now,
		Evidence: fmt.Sprintf("it uses %.3f cores, and has been quiet for %s", b.c.Use.Cores, b.c.Now.Sub(b.c.Use.QuietSince).Round(time.Second)),
		Why:      "the pods keep running, and get their CPU back under load",
	}
	for _, c := range []flink.Change{
		{Field: flink.FieldJobManagerReserved, Before: b.run.Spec.JobManager.CPU, After: flink.CoresText(least)},
		{Field: flink.FieldTaskManagerReserved, Before: b.run.Spec.TaskManager.CPU, After: flink.CoresText(least)},
	} {
		if declared, _ := flink.ParseCPU(c.Before); declared > least {
			d.Changes = append(d.Changes, c)
		}
	}
	if len(d.Changes) == 0 {
		return
	}
	b.endAdvice(flink.ByUse)
	b.forgetOlderUse()
	b.t.Reserving.Lowered = b.run.Run
	b.t.Reserving.Decision = b.add(d)
}

// keepLowered ends the lowering unless all still speaks for it.
func (b *book) keepLowered() {
	r, d := &b.t.Reserving, b.decision(b.t.Reserving.Decision)
	why := b.findReasonToRaise()
	switch {
	case d == nil:
	case d.Outcome == flink.Undone:
		r.UndoneIn = b.c.Order.Generation
	case why == "":
		return
	default:
		b.end(d, flink.Replaced, why+", so it reserves the CPU of its spec again")
	}
	if d != nil && b.c.Now.Sub(d.At) > earlyRaise {
		r.Raises = 0
	} else if b.c.Use.IsLoaded {
		r.Raises = min(r.Raises+1, mostRaises)
	}
	r.Lowered = flink.Run{}
	r.Decision = 0
}

func (b *book) findReasonToRaise() string {
	switch {
	case b.c.Use.IsLoaded:
		return "the job has load"
	case b.t.Reserving.Lowered != b.run.Run || !b.isSteady():
		return "the job is changing or failing"
	case flink.MinMilliCPU(b.c.Order.Annotations) == 0:
		return "the job's reservation is fixed now"
	case b.c.Use.QuietSince.IsZero():
		return "the job's use is not known"
	}
	return b.seen.Reservation.Obstacle
}

func (b *book) adviseOnUse(rule, symptom, why string) {
	if !b.advises(rule) {
		b.endAdvice(flink.ByUse)
		b.forgetOlderUse()
		b.add(flink.Decision{By: flink.ByUse, Rule: rule, Symptom: symptom, Outcome: flink.Advised, Why: why})
	}
}

func (b *book) advises(rule string) bool {
	return slices.ContainsFunc(b.t.Decisions, func(d flink.Decision) bool { return stands(d, flink.ByUse) && d.Rule == rule })
}

func (b *book) endAdviceOf(rule string) {
	if b.advises(rule) {
		b.endAdvice(flink.ByUse)
	}
}

// forgetOlderUse keeps one decision about the reservation. More would push out those by which healing and scaling learn.
func (b *book) forgetOlderUse() {
	newest := int32(0)
	for _, d := range b.t.Decisions {
		if d.By == flink.ByUse {
			newest = d.ID
		}
	}
	b.t.Decisions = slices.DeleteFunc(b.t.Decisions, func(d flink.Decision) bool { return d.By == flink.ByUse && d.ID != newest })
}

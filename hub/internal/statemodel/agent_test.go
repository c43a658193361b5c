package statemodel

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

type phase int

const (
	over phase = iota // also: there was no run yet
	prepared
	working
)

type run struct {
	flink.Run
	phase            phase
	version          *flink.Version
	restart          int32
	by               flink.IntentID // the restart that it has yet to carry out
	from             string
	follows          string // for the oracle: the last commit of any run that this one knows of
	hasRun, hasSaved bool
}

type orderKey struct{ term, generation, restart int32 }

func keyOf(o *flink.Order) orderKey { return orderKey{o.Term, o.Generation, o.Restart} }

// agent is what the agent of one cluster remembers of the job.
type agent struct {
	order   *flink.Order
	history history.Local
	run     run
	stable  *flink.Version // the last one that has saved
	refused orderKey       // whose spec has failed
	resumed orderKey       // for which a run has started
	asks    *flink.Order   // for which it needs a person
	fenced  int32          // a term that a marker has ended
	answer  *flink.Status  // to the last request to stand by
	hasNews bool
}

// agentActs does one thing in a cluster, and tells the hub if it can. It reports whether there was anything to do.
func (w *world) agentActs(cluster int) bool {
	a := &w.agents[cluster]
	if order := w.orders[cluster]; !w.isCut[cluster] && order != nil && order != a.order {
		a.hear(order, w)
	}
	if a.order == nil {
		return false
	}
	acted := a.act(w)
	a.hasNews = a.hasNews || acted
	if w.isCut[cluster] || !a.hasNews {
		return acted
	}
	a.hasNews = false
	if a.order.Deleted && a.run.phase == over {
		*a = agent{}
		w.orders[cluster] = nil
		w.reports[cluster] = nil
		return true
	}
	row := store.StatusRow{JobUID: uid, Term: a.order.Term, Status: a.status(w)}
	if before := w.reports[cluster]; before != nil && before.Term == row.Term {
		row.Forgotten = history.Forgotten(row.Status.History, before.Status.History, before.Forgotten)
	}
	w.reports[cluster] = &row
	return true
}

func (a *agent) hear(o *flink.Order, w *world) {
	a.order = o
	a.hasNews = true
	if good := o.Fallback.Good; good != nil && (a.stable == nil || a.stable.Generation < good.Generation) {
		a.stable = good
	}
	if a.standsBy() == nil {
		a.history.History = history.OfOrder(a.history.History, *o, a.run.Term == o.Term, w.now)
	}
}

func (a *agent) standsBy() *flink.Request {
	if len(a.order.Requests) == 0 {
		return nil
	}
	return &a.order.Requests[0]
}

func (a *agent) record(e history.Event) { a.history = history.Record(a.history, e) }

func (a *agent) isRefused() bool { return a.refused == keyOf(a.order) }

// wanted is the version that is to run. isReturn says that it stands in for one that has failed.
func (a *agent) wanted() (v *flink.Version, isReturn bool) {
	f := a.order.Fallback
	switch {
	case f.Running != nil && !fails(f.Running.Spec) && (f.IsRefused() || a.resumed != keyOf(a.order)):
		return f.Running, false
	case a.isRefused() && a.stable != nil:
		return a.stable, true
	}
	return &flink.Version{Generation: a.order.Generation, Spec: a.order.Spec}, false
}

func (a *agent) act(w *world) bool {
	o, r := a.order, &a.run
	v, isReturn := a.wanted()
	isSuspended := o.Deleted || o.Spec.State == flink.StateSuspended
	isOutdated := r.phase != over && (isSuspended || r.Term != o.Term || r.restart != o.Restart || flink.NeedsNewRun(r.version.Spec, v.Spec))
	switch {
	case isOutdated:
		if r.phase == working && !o.Deleted && v.Spec.Stateful() {
			a.save(w, flink.KindSavepoint)
		}
		r.phase = over
	case r.phase == prepared:
		a.start(w)
	case r.phase == working && fails(r.version.Spec):
		a.giveUp(w)
	case a.standsBy() != nil:
		return a.standBy(w)
	case r.phase == working, isSuspended, a.fenced == o.Term, a.asks == o:
		return false
	default:
		a.prepare(w, v, isReturn)
	}
	return true
}

// shared is the history that the agent tells and decides by.
func (a *agent) shared() flink.History {
	r := a.run
	if r.Term == 0 && a.order.History != nil {
		h := a.history.History
		h.Head = history.Unconfirmed(a.order.History.Head)
		return h
	}
	numbered := history.Numbered{Run: r.Run}
	if r.phase == over && r.Term > 0 {
		numbered.Number = history.AtItsEnd
	} else if r.hasSaved {
		numbered.Number = 1
	}
	if r.hasRun {
		numbered.Generation = r.version.Generation
	}
	return history.Record(a.history, numbered).Shared()
}

func (a *agent) prepare(w *world, v *flink.Version, isReturn bool) {
	o := a.order
	if v.Spec.Stateful() && a.run.Term == o.Term {
		a.record(history.Returned{})
	}
	h := a.shared()
	ran := h.Head.Generation
	if isReturn {
		ran = v.Generation
	}
	next := history.NextAfter(h, ran, flink.Order{Generation: v.Generation, Restart: o.Restart, Spec: v.Spec})
	if next.Basis == history.AskPerson {
		a.asks = o
		return
	}
	a.record(history.Prepared{Term: o.Term, Generation: v.Generation, Before: h.Head, At: w.now})
	id := flink.Run{UID: uid, Term: o.Term, Run: 1}
	if a.run.Term == o.Term {
		id.Run = a.run.Run.Run + 1
	}
	a.run = run{Run: id, phase: prepared, version: v, restart: o.Restart, by: next.Restart.ID, from: next.From}
}

func (a *agent) start(w *world) {
	r := &a.run
	if !w.storage.begin(r.Run, r.from) {
		a.endFenced()
		return
	}
	w.oracle.seeStart(r)
	r.phase = working
	r.hasRun = true
	a.resumed = keyOf(a.order)
	if !r.by.IsZero() && !w.flaw.leavesRestartsOpen {
		a.record(history.Started{By: r.by, Term: r.Term, Generation: r.version.Generation, At: w.now})
	}
	a.record(history.Restored{From: r.from})
	if w.flaw.settlesAtOnce {
		a.record(history.Settled{})
	}
	a.judge(flink.VersionRan)
}

func (a *agent) judge(kind flink.VerdictKind) {
	r := a.run
	verdict := flink.Verdict{Generation: r.version.Generation, Restart: r.restart, Kind: kind, Term: r.Term, Run: r.Run.Run}
	a.history.History = history.Judged(a.history.History, verdict)
}

func (a *agent) giveUp(w *world) {
	a.run.phase = over
	a.refused = keyOf(a.order)
	a.judge(flink.VersionRefused)
	a.record(history.GivenUp{At: w.now})
}

func (a *agent) endFenced() {
	a.run.phase = over
	a.fenced = a.run.Term
}

// save has the run commit a snapshot, unless it fails or is fenced. Its version has settled with that.
func (a *agent) save(w *world, kind string) {
	r := &a.run
	a.hasNews = true
	if fails(r.version.Spec) {
		return
	}
	path, isCommitted := w.storage.commit(r.Run, kind, w.now)
	if !isCommitted {
		a.endFenced()
		return
	}
	w.oracle.seeCommit(r, path)
	r.hasSaved = true
	a.stable = r.version
	a.record(history.Saved{Snapshot: path})
	a.judge(flink.VersionSettled)
}

func (a *agent) standBy(w *world) bool {
	q := a.standsBy()
	if a.answer != nil && a.answer.Check.ID == q.ID {
		return false
	}
	*a = agent{order: a.order, stable: a.order.Fallback.Good, answer: &flink.Status{Check: flink.Check{ID: q.ID, Done: true, Passed: true}}}
	if q.Below != "" {
		a.answer.Inventory = w.storage.search(*q, w.now, !w.flaw.writesNoMarker)
	}
	return true
}

func (a *agent) status(w *world) flink.Status {
	o, r, h := a.order, a.run, a.shared()
	st := flink.Status{
		State: flink.Starting, Term: o.Term, AsOf: w.now, RecordedGeneration: o.Generation, RecordedRestart: o.Restart, History: history.ForStatus(h),
	}
	if a.answer != nil {
		st.Check = a.answer.Check
		st.Inventory = a.answer.Inventory
	}
	if r.Term > 0 {
		st.Run = r.Run.Run
		st.ObservedGeneration = r.version.Generation
		st.Restored = flink.RestoredStatus{Intended: r.from, Proven: r.hasRun}
		st.Links.CheckpointsDir = fmt.Sprintf("%s/t%d/r%d/checkpoints", jobDirectory, r.Term, r.Run.Run)
	}
	if h.Head.Kind == flink.HeadKnown && !h.Head.Forgone {
		st.Snapshot.Path = h.Head.Snapshot
	}
	for _, v := range h.Versions {
		if v.Kind == flink.VersionSettled && !slices.Contains(st.Settled, v.Generation) {
			st.Settled = append(st.Settled, v.Generation)
		}
	}
	st.State, st.Situation = a.situation()
	if st.State == flink.Running && (a.isRefused() || o.Fallback.IsRefused()) {
		st = plan.WithRefusal(st, o.Generation, flink.SpecRefusal{Reason: "RolledBack", Message: "it has failed"})
	}
	return st
}

func (a *agent) situation() (flink.JobState, string) {
	switch o := a.order; {
	case a.run.phase == working:
		return flink.Running, string(plan.InSync)
	case a.fenced == o.Term && o.Spec.State != flink.StateSuspended:
		return flink.Failed, string(plan.Fenced)
	case a.asks == o:
		return flink.Failed, string(plan.StartImpossible)
	case a.standsBy() != nil:
		return flink.Suspended, string(plan.Standby)
	case a.run.phase == over && o.Spec.State == flink.StateSuspended:
		return flink.Suspended, string(plan.SuspendedInSync)
	}
	return flink.Starting, string(plan.Starting)
}

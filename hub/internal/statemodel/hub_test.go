package statemodel

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const uid = "0123456789abcdef0123456789abcdef"

var clusterNames = []string{"north", "south"}

// world is one state of the model. A copy is independent, since what it points to is replaced and never changed.
type world struct {
	flaw    flaw
	now     time.Time
	job     *move.Job
	specs   []*flink.Spec // by generation
	orders  [2]*flink.Order
	reports [2]*store.StatusRow
	agents  [2]agent
	isCut   [2]bool
	storage storage
	oracle  oracle
}

func (w *world) holder() int { return slices.Index(clusterNames, w.job.Holder.ClusterUID) }

func (w *world) isMoving() bool { return w.job.Move != nil && !w.job.Move.Settled() }

func (w *world) Assignment(string) (flink.Assignment, bool) { return w.job.Holder, true }

func (w *world) Cluster(name string) (store.Cluster, bool) {
	return store.Cluster{UID: name, Name: name}, true
}

func (w *world) Clusters() (all []store.Cluster) {
	for _, name := range clusterNames {
		c, _ := w.Cluster(name)
		all = append(all, c)
	}
	return all
}

func (w *world) Status(string) (store.StatusRow, bool) {
	return w.StatusOf(w.job.Holder.ClusterUID, uid)
}

func (w *world) StatusOf(cluster, _ string) (store.StatusRow, bool) {
	if row := w.reports[slices.Index(clusterNames, cluster)]; row != nil {
		return *row, true
	}
	return store.StatusRow{}, false
}

func (w *world) heard() store.StatusRow {
	row, _ := w.Status(uid)
	return row
}

func (w *world) specOf(generation int32) (flink.Spec, bool) {
	if generation < 1 || int(generation) >= len(w.specs) || w.specs[generation] == nil {
		return flink.Spec{}, false
	}
	return *w.specs[generation], true
}

func (w *world) save(j move.Job) {
	w.job = &j
	if _, isSaved := w.specOf(j.Generation); !isSaved {
		specs := make([]*flink.Spec, j.Generation+1)
		copy(specs, w.specs)
		specs[j.Generation] = &j.Spec
		w.specs = specs
	}
}

func (w *world) tell(j flink.Job, to flink.Assignment) {
	order := flink.OrderFor(j, to)
	if !j.Deleting {
		order.History = history.ForOrder(j.History)
	}
	w.orders[slices.Index(clusterNames, to.ClusterUID)] = &order
}

// admit asks the hub's table what a command comes to. It returns false if the command is refused.
func (w *world) admit(c command.Command) (command.Decision, bool) {
	d, err := command.Decide(command.WorldOf(w, w, store.Job{Job: w.job.Job, Move: w.job.Move, Moves: w.job.Earlier}), c)
	return d, err == nil
}

// decide saves what follows from an event, and reports whether that is anything.
func (w *world) decide(e move.Event) bool {
	known := move.World{
		Job: *w.job, Clusters: map[string]move.Cluster{}, Now: w.now, Rules: w.flaw.rules,
		History: func(flink.Job) fallback.History { return w.specOf },
	}
	agent := move.Agent{Known: true, Fences: true, Offers: true, Fallbacks: true, Histories: true, KeepsHeads: !w.flaw.dropsStatelessHeads}
	for n, name := range clusterNames {
		row, _ := w.StatusOf(name, uid)
		order := w.orders[n]
		known.Clusters[name] = move.Cluster{Name: name, HasOrder: order != nil, HasTombstone: order != nil && order.Deleted, Agent: agent, Report: row.Report()}
	}
	writes, changed := move.Decide(known, e)
	if changed {
		w.oracle.log("    the hub decides: %T %s", e, writes.Note)
		w.save(writes.Job)
		for _, o := range writes.Orders {
			w.tell(o.Job, o.To)
		}
	}
	return changed
}

// reported is the job with all that its holder has told.
func (w *world) reported() move.Job {
	j, row := *w.job, w.heard()
	j.Job = j.WithHistory(row.Report())
	j.Job = fallback.Reported(j.Job, row.Status, false, w.specOf)
	return j
}

func (w *world) rewrite(j move.Job) {
	j.Job = j.WithHistory(w.heard().Report())
	w.save(j)
	w.tell(j.Job, j.Holder)
}

// hubActs does one thing that nobody has to ask for, and reports whether there was one.
func (w *world) hubActs() bool {
	if m := w.job.Move; m != nil && (!m.Over() && w.decide(move.Advance{}) || move.IsFenced(w.heard().Status) && w.decide(move.ResumeFenced{})) {
		return true
	}
	if w.isMoving() {
		return false
	}
	j := w.reported()
	was, is := w.job.Fallback.For(j.Spec), j.Fallback.For(j.Spec)
	if was.IsRefused() == is.IsRefused() && (was.Running == nil) == (is.Running == nil) {
		return false
	}
	w.rewrite(j)
	return true
}

// edit changes the spec. It returns false if that is refused, or no change.
func (w *world) edit(change func(*flink.Spec)) bool {
	before := w.wantedSpec()
	spec := before
	change(&spec)
	d, ok := w.admit(command.Command{Verb: command.Edit})
	if !ok || flink.SpecEqual(before, spec) {
		return false
	}
	if d.Action == command.CorrectsFailover {
		return w.decide(move.Correct{Spec: &spec})
	}
	j := w.reported()
	if flink.NeedsNewRun(j.Spec, spec) {
		j.Fallback = j.Fallback.Retry()
	}
	j.Generation++
	j.Fallback = fallback.Next(j.Job, w.heard().Status, w.specOf)
	j.Spec = spec
	w.rewrite(j)
	return true
}

// wantedSpec is the one that the user has applied last.
func (w *world) wantedSpec() flink.Spec {
	if w.isMoving() && w.job.Move.Spec != nil {
		return *w.job.Move.Spec
	}
	return w.job.Spec
}

func (w *world) restartFrom(from string) bool {
	d, ok := w.admit(command.Command{Verb: command.Restart, From: from})
	if !ok {
		return false
	}
	w.oracle.ask(from)
	if d.Action == command.Accepted {
		j := w.reported()
		j.Fallback = j.Fallback.Retry()
		j.Restart = max(j.Restart, history.LastStart(j.History).ID.Restart) + 1
		start := history.NewStart(j.Restart, from, flink.IntentByPerson)
		start.At = w.now
		j.History = history.With(history.Corrected(history.Restarted(j.History, j.Spec, w.now), from), start)
		w.save(j)
	}
	return w.decide(d.Event)
}

// command gives the job's moves a command. The target is the cluster that does not hold the job.
func (w *world) command(verb command.Verb) bool {
	other := 1 - w.holder()
	cluster, _ := w.Cluster(clusterNames[other])
	d, ok := w.admit(command.Command{Verb: verb, To: &command.Target{Cluster: cluster, HasOrder: w.orders[other] != nil}})
	return ok && w.decide(d.Event)
}

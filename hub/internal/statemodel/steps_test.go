package statemodel

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
)

const good, failing, stateless = "good", "failing", "stateless"

func fails(spec flink.Spec) bool { return spec.Jar.EntryClass == failing }

func withVersion(version string) func(*flink.Spec) {
	return func(spec *flink.Spec) {
		spec.Jar.EntryClass = version
		spec.UpgradeMode = flink.UpgradeSavepoint
		if version == stateless {
			spec.UpgradeMode = flink.UpgradeStateless
		}
	}
}

func withState(state string) func(*flink.Spec) {
	return func(spec *flink.Spec) { spec.State = state }
}

// step is a command or a fault. do returns false if it is refused, or changes nothing.
type step struct {
	name string
	do   func(*world) bool
}

var steps = []step{
	{"apply good", func(w *world) bool { return w.edit(withVersion(good)) }},
	{"apply stateless", func(w *world) bool { return w.edit(withVersion(stateless)) }},
	{"apply failing", func(w *world) bool { return w.edit(withVersion(failing)) }},
	{"suspend", func(w *world) bool { return w.edit(withState(flink.StateSuspended)) }},
	{"resume", func(w *world) bool { return w.edit(withState(flink.StateRunning)) }},
	{"move", func(w *world) bool { return !w.isMoving() && w.orders[1-w.holder()] == nil && w.command(command.Move) }},
	{"cancel the move", func(w *world) bool { return w.isMoving() && !w.job.Move.Canceled && w.command(command.CancelMove) }},
	{"cut off the holder", func(w *world) bool { return w.cut(w.holder()) }},
	{"cut off the other cluster", func(w *world) bool { return w.orders[1-w.holder()] != nil && w.cut(1-w.holder()) }},
	{"fail over", func(w *world) bool { return w.isCut[w.holder()] && w.command(command.FailOver) }},
	{"reconnect", (*world).reconnect},
	{"restart from an old snapshot", func(w *world) bool { return w.restartFrom(w.storage.snapshots[0].Path) }},
	{"restart without state", func(w *world) bool { return w.restartFrom(flink.FromNothing) }},
	{"checkpoint", (*world).checkpoint},
	{"time out", (*world).timeOut},
}

// newWorld has a job that has run the good version in the first cluster for two checkpoints.
func newWorld(f flaw) world {
	w := world{flaw: f, now: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	j := move.Job{UID: uid, Name: "clicks", Generation: 1, Holder: flink.Assignment{JobUID: uid, ClusterUID: clusterNames[0], Term: 1}}
	j.Spec.State = flink.StateRunning
	withVersion(good)(&j.Spec)
	w.save(j)
	w.tell(j.Job, j.Holder)
	for range 2 {
		w.comeToRest(nil)
		w.agents[0].save(&w, flink.KindCheckpoint)
	}
	w.comeToRest(nil)
	return w
}

func (w *world) cut(cluster int) bool {
	wasConnected := !w.isCut[cluster]
	w.isCut[cluster] = true
	return wasConnected
}

func (w *world) reconnect() bool {
	wasCut := w.isCut != [2]bool{}
	w.isCut = [2]bool{}
	return wasCut
}

// checkpoint has each run that works save. A second checkpoint is news only if the hub cannot hear of it, or the job has moved.
func (w *world) checkpoint() (changed bool) {
	for n := range w.agents {
		if a := &w.agents[n]; a.run.phase == working && (!a.run.hasSaved || w.job.Move != nil || w.isCut[n]) {
			a.save(w, flink.KindCheckpoint)
			changed = true
		}
	}
	return changed
}

func (w *world) timeOut() bool {
	if !w.isMoving() {
		return false
	}
	w.now = w.now.Add(time.Hour)
	return w.decide(move.Advance{})
}

// mostTurns is more than hub and agents need after any step.
const mostTurns = 100

// comeToRest has agents and hub take turns until none has anything to do. beforeTurn sees the world before each turn, and may be nil.
func (w *world) comeToRest(beforeTurn func(world)) {
	actors := []func() bool{func() bool { return w.agentActs(0) }, func() bool { return w.agentActs(1) }, w.hubActs}
	for turn, idle := 0, 0; idle < len(actors) && w.oracle.broken == ""; turn++ {
		before := *w
		idle++
		if !actors[turn%len(actors)]() {
			continue
		}
		idle = 0
		w.now = w.now.Add(time.Millisecond)
		if beforeTurn != nil {
			beforeTurn(before)
		}
		if turn > mostTurns*len(actors) {
			w.oracle.breaks(isStuck, "hub and agents come to no rest")
		}
	}
}

// recover ends the faults, and checks that the job runs and commits. It reports whether a person had to name the job's state.
func (w *world) recover() (neededPerson bool) {
	w.oracle.log("The faults end.")
	if w.reconnect() {
		w.comeToRest(nil)
	}
	if w.edit(withState(flink.StateRunning)) {
		w.comeToRest(nil)
	}
	if w.checkpoint() { // only now does a run meet a marker
		w.comeToRest(nil)
	}
	if !w.runs() && w.timeOut() {
		w.comeToRest(nil)
	}
	if !w.runs() && w.mayBeInDoubt() {
		neededPerson = w.restartFrom(w.oracle.newest)
		w.comeToRest(nil)
	}
	if w.checkpoint(); !w.runs() {
		w.oracle.breaks(isStuck, "the hub has last heard %s (%s)", w.heard().Status.State, w.heard().Status.Situation)
	}
	return neededPerson
}

// mayBeInDoubt reports whether a lost cluster may have started the job from something else than its state, unseen by the hub.
func (w *world) mayBeInDoubt() bool {
	hasFailedOver := slices.ContainsFunc(w.job.AllMoves(), move.Move.IsFailover)
	hasRestarted := !history.Last(w.job.History, flink.Intent.IsRestart).ID.IsZero()
	return hasFailedOver && hasRestarted
}

// runs reports whether the job works at its holder, and nowhere else.
func (w *world) runs() bool {
	return !w.isMoving() && w.agents[w.holder()].run.phase == working && w.agents[1-w.holder()].run.phase == over
}

package plan

import (
	"cmp"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// A run that works may hold the only good copy of the job's state. This file gathers the facts for flink.ProveStop, and obeys a refusal.

// Reasons of versions for which no run is stopped.
const (
	stateTooLarge   = "StateTooLarge"
	formatRefused   = string(flink.RefusedFormat)
	keyGroupsUnfit  = "MaxParallelism"
	snapshotDamaged = "SnapshotDamaged"
)

// factsOfRun is what is known of a run that works, before any successor has a say.
func (p *facts) factsOfRun(c *RunRecord, next flink.Spec, successor flink.Successor) flink.StopFacts {
	next.UpgradeMode, next.Switch = p.order.Spec.UpgradeMode, p.order.Spec.Switch
	f := flink.StopFacts{
		Running: c.Spec, Next: next, Successor: successor, Unsaved: p.goesUnsaved(c),
		Files: p.stateFiles(c), Disks: p.seen.Room.Disks, Verified: p.verifiedNewest(c),
	}
	if p.m.Fencing.Run == c.Run {
		f.Fence, f.Layout = p.m.Fencing.Fence, p.m.Fencing.Layout
	}
	if successor == flink.SuccessorPresumed && f.Layout.Backend == "" { // its cluster or its program may keep timers on the heap
		f.Successor = flink.SuccessorUnchecked
	}
	switch {
	case successor == flink.SuccessorInPlace: // nothing is canceled
	case p.loses(c):
		f.NoCheckpoint = flink.SwitchDropsCheckpoints
	case p.editNeedsSavepoint(c):
		f.NoCheckpoint = flink.SwitchUnaligned
	case c.Elsewhere != "":
		f.NoFetch = flink.SwitchOtherStorage
	}
	return f
}

// proveStop is the proof for the stop of the current run, whatever follows it.
func (p *facts) proveStop(c *RunRecord) flink.StopProof { return flink.ProveStop(p.factsOfStop(c)) }

func (p *facts) factsOfStop(c *RunRecord) flink.StopFacts {
	switch n := p.m.Next; {
	case p.suspend():
		return p.factsOfSuspend(c)
	case n != nil && n.Phase == PhaseChecked:
		return p.factsOfSwitch(c, n)
	case p.outdated(c):
		return p.factsOfRun(c, p.order.Spec, flink.SuccessorUnchecked)
	}
	return p.factsOfRun(c, c.Spec, flink.SuccessorUnchecked)
}

// factsOfSwitch adds what the check and the fetch of a successor have shown.
func (p *facts) factsOfSwitch(c, n *RunRecord) flink.StopFacts {
	f, graph := p.factsOfRun(c, n.Spec, flink.SuccessorChecked), n.graph()
	f.Options, f.Shortage, f.NoFetch = graph.Options, n.Fetch.Shortage, cmp.Or(f.NoFetch, n.Fetch.Obstacle)
	f.KeyGroups, f.DisksMeasured = graph.KeyGroups, !n.Fetch.LeastAt.IsZero()
	switch {
	case f.NoFetch != "":
	case p.open().Restart.Kind == flink.IntentSeek:
		f.NoFetch = flink.SwitchSeeks
	case len(graph.Lost) > 0 || graph.Replay.Accepted:
		f.NoFetch = flink.SwitchLosesState
	case p.order.Spec.UpgradeMode == flink.UpgradeLastState:
	case n.Fetch.OtherSinks:
		f.NoFetch = flink.SwitchOtherSinks
	case n.Fetch.PooledIDs && c.Spec.Parallelism != n.Spec.Parallelism:
		f.NoFetch = flink.SwitchPooledIDs
	}
	return f
}

// factsOfSuspend is for a suspend. In a move, the hub's annotations say what the target has proven.
func (p *facts) factsOfSuspend(c *RunRecord) flink.StopFacts {
	has := func(annotation string) bool { return p.order.Annotations[annotation] != "" }
	f := p.factsOfRun(c, c.Spec, flink.SuccessorPresumed)
	switch {
	case has(flink.FetchAnnotation):
		if c.LastCheckpoint.Restart == p.order.Restart {
			f.NoFetch = cmp.Or(f.NoFetch, c.LastCheckpoint.Obstacle)
		}
	case has(flink.NativeSavepointAnnotation):
		f.NoFetch = flink.SwitchFetchFailed
	case has(flink.CanonicalSavepointAnnotation):
		f.Successor, f.NoCheckpoint = flink.SuccessorUnchecked, flink.SwitchObstacle(p.order.Annotations[flink.CanonicalSavepointAnnotation])
		f.Files = flink.StateFiles{}
	default: // an edit can come with it. Room matters only at the resume
		f = p.factsOfRun(c, p.order.Spec, flink.SuccessorUnchecked)
		f.Files = flink.StateFiles{}
	}
	return f
}

// proveWayBack is for a savepoint that no run is meant to start from. Only its own version reads that of a restart from another snapshot.
func (p *facts) proveWayBack(c *RunRecord) flink.StopProof {
	f := p.factsOfRun(c, c.Spec, flink.SuccessorPresumed)
	f.Files = flink.StateFiles{}
	if p.order.Deleted || p.suspend() || flink.ProveStop(f).Way != flink.StopWithNative {
		return flink.StopProof{}
	}
	return flink.ProveStop(f)
}

// proveArrival is the target's part of the proof of a move. Only its refusal counts: the source chooses the way.
func (p *facts) proveArrival(n *RunRecord) flink.StopProof {
	f := flink.StopFacts{
		Running: n.Spec, Next: n.Spec, Successor: flink.SuccessorChecked, Arrives: true,
		Disks: p.seen.Room.Disks, Options: n.options(), Shortage: n.Fetch.Shortage,
	}
	if n.Spec.Stateful() {
		f.KeyGroups = n.graph().KeyGroups
	}
	return flink.ProveStop(f)
}

// options is what the check of a run has found about its options.
func (c *RunRecord) options() flink.OptionsCheck { return c.graph().Options }

// graph is what the check of a run has found; it is empty without one.
func (c *RunRecord) graph() *Graph { return cmp.Or(c.Graph, new(Graph)) }

// needsProof reports whether a later run is to continue where a run that works now stops.
func (p *facts) needsProof(c *RunRecord) bool {
	j := p.look(c).REST.Job
	keepsState := p.order.Spec.Stateful() && !p.order.Deleted && !p.namesStart()
	works := j != nil && j.AllRunning()
	return keepsState && works && c.Run.Term == p.order.Term
}

// refuseUnproven lets the current run work on if its successor could not continue.
func refuseUnproven(p *pass, _ *RunRecord) *Plan {
	c := p.m.Current
	if p.namesStart() {
		return p.refuseNamedSnapshot(c)
	}
	if !p.needsProof(c) {
		return nil
	}
	if proof := p.proveStop(c); proof.Way == "" {
		return p.refuseStop(c, proof)
	}
	return nil
}

func (p *pass) refuseStop(c *RunRecord, proof flink.StopProof) *Plan {
	reason, why := formatRefused, ownWords("%s", proof.Reason())
	if proof.Shortage != (flink.DiskShortage{}) {
		reason = stateTooLarge
	}
	if !proof.KeyGroups.IsZero() {
		reason = keyGroupsUnfit
	}
	switch isAsked := p.outdated(c) && !p.suspend(); {
	case reason == keyGroupsUnfit && p.tooWide(p.m.Next): // that refusal names the operator
		return again
	case isAsked:
		p.refuse(nil, reason, why)
		p.dropNext()
		return again
	case p.m.Next != nil:
		return p.giveUp(p.m.Next, why.Detail)
	}
	return p.say(NothingToSave, p.goingOn(), fmt.Sprintf(keepsRunning, why.Detail, c.Run), said{stalled: reason, requeue: slow, about: why})
}

// refuseNamedSnapshot refuses a restart from a snapshot that is damaged, or that the next version would not read in full. One that
// cannot be verified from here is left to the start, from which the job can return.
func (p *pass) refuseNamedSnapshot(c *RunRecord) *Plan {
	n, path := p.m.Next, p.namedPath()
	if j := p.look(c).REST.Job; path == "" || j == nil || !j.AllRunning() {
		return nil
	}
	switch found := c.Verification.resultFor(p.asked(), true, p.now); {
	case n != nil && n.options().Unfit != "":
		p.refuse(nil, formatRefused, explain.OfOtherFormat(n.options().Unfit))
	case n != nil && !n.graph().KeyGroups.IsZero():
		p.refuse(nil, keyGroupsUnfit, ownWords("%s", n.Graph.KeyGroups.Reason()))
	case found == (flink.Verified{}):
		return p.verify(c, p.goingOn(), VerifySnapshot{Run: cmp.Or(n, c).Run, Snapshot: path, Named: true})
	case !found.Damage.IsZero():
		p.refuse(nil, snapshotDamaged, advising(ledBy(found.Damage.Sentence(namedSnapshot), naming(found.Damage.File)), flink.RemedyRestart))
	default:
		return nil
	}
	p.dropNext()
	return again
}

// saveEvictedState stops an evicted run with a savepoint if its replacements could not restore its newest checkpoint.
func saveEvictedState(p *pass, c *RunRecord) *Plan {
	handsOver := c.Eviction.Way == ByHandover && p.look(c).Eviction != nil
	if !handsOver || !p.needsProof(c) || p.m.Snapshot.IsZero() {
		return nil
	}
	switch v := c.Verification; {
	case !p.verifiedNewest(c).Damage.IsZero():
		p.countReplacement(c)
		return p.stop(Evicted, flink.Upgrading, toSaveEvicted)
	case v.At.Before(c.Eviction.Since), v.Failures > 0:
		return p.verifyNewest(c, p.goingOn())
	}
	return nil
}

const (
	namedSnapshot = "the snapshot that the restart names"
	toSaveEvicted = "since its pods are evicted, and their replacements could not restore its checkpoint"
)

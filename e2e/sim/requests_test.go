package sim_test

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// loss is a way in which a start gives up state.
type loss string

const (
	emptyStart       loss = "an empty start"
	otherSnapshot    loss = "a start from another snapshot than the newest"
	droppedOperators loss = "dropping the state of an operator"
	changedState     loss = "an unproven change or a replay"
)

// delivery is longer than an order needs to reach a connected agent.
const delivery = 200 * time.Millisecond

// request is a loss that the user has asked for. The oracle knows it from what the user typed and read, never from the job's history.
type request struct {
	allows         loss
	path           string            // with otherSnapshot
	consent        flink.StateChange // with changedState
	askedAt        time.Time
	restartsBefore int32 // metadata.restart then
	// setting is the field of the spec that allows the loss again and again; nil: the request counts once.
	setting func(flink.Spec) bool

	wasInSpec     bool      // the hub has shown the consent in the job's spec
	metFailover   bool      // the restart was there during a failover
	wasOpenAtLoss bool      // and before it: the lost cluster may have carried it out
	startedBy     flink.Run // has taken the loss, and nothing is saved since. To repeat that start loses no more
	isUsed        bool
	from          string // the snapshot of that start
	lostNothing   bool   // that was the job's newest anyway
	usedIn        int32  // the term that has saved
	usedAt        time.Time
	wasGivenUp    bool // another run saved in place of its own, so its loss never came about
	end           *requestEnd
}

// requestEnd is the end of a request as the user has learned it. A cluster is bound by it once it can know of it.
type requestEnd struct {
	why        string
	uid        string
	generation int32                // of the job then
	knownAt    map[string]time.Time // by cluster
}

func isStateless(spec flink.Spec) bool    { return spec.UpgradeMode == flink.UpgradeStateless }
func dropsOperators(spec flink.Spec) bool { return spec.AllowNonRestoredState }

func (r *request) isOpen() bool    { return !r.isUsed && r.end == nil }
func (r *request) hasActed() bool  { return r.isUsed || !r.startedBy.IsZero() }
func (r *request) isRestart() bool { return r.setting == nil && r.allows != changedState }

// setsTheSameFor reports whether two manifests allow the loss that one run has taken.
func (r *request) setsTheSameFor(other *request) bool {
	areSettings := r.setting != nil && other.setting != nil
	return areSettings && r.allows == other.allows && r.startedBy == other.startedBy
}

// isUnderWay reports whether a run has started by an open request, and has saved nothing yet.
func (r *request) isUnderWay() bool { return r.isOpen() && r.hasActed() }

func (end *requestEnd) binds(cluster string, start sim.Event) bool {
	at, isKnown := end.knownAt[cluster]
	hasLaterOrder := start.Launch.Run.UID == end.uid && start.Launch.Generation > end.generation
	return hasLaterOrder || isKnown && start.At.After(at)
}

// needsConsent reports whether a program is not proven to fit a snapshot, whatever its spec allows.
func needsConsent(spec flink.Spec, from sim.File) bool {
	spec.StateChange = flink.StateChange{}
	return sim.NeedsConsent(spec, from)
}

func restores(start sim.Event) bool {
	return start.File.IsZero() || sim.RestoreError(start.Launch.Spec, start.File) == nil
}

// checkLosses wants a request for all that a start gives up. It reports whether the user has chosen the start's snapshot.
func (o *oracle) checkLosses(start sim.Event) (isChosen bool) {
	from, newest, choice := start.File, o.newest(start.Launch.Run.Term), otherSnapshot
	if from.IsZero() {
		choice = emptyStart
	}
	switch isChosen = o.take(choice, start); {
	case isChosen:
	case !from.IsZero() && from.CompletedAt.IsZero(): // it is missing, so the run does nothing
	case from.Intermediate, compareFiles(from, newest) < 0:
		o.breaks(newestState, "that is %s", newest.Path)
		o.forbid(choice, start)
	}
	if from.IsZero() || !restores(start) {
		return isChosen
	}
	strict := start.Launch.Spec
	strict.AllowNonRestoredState = false
	if sim.RestoreError(strict, from) != nil && !o.take(droppedOperators, start) {
		o.forbid(droppedOperators, start)
	}
	if (start.Replays || needsConsent(strict, from)) && !o.take(changedState, start) {
		o.forbid(changedState, start)
	}
	return isChosen
}

// take reports whether a request allows a loss, and notes that it has acted.
func (o *oracle) take(l loss, start sim.Event) (isAllowed bool) {
	run := start.Launch.Run
	_, isLost := o.lostAt[run.Term]
	for _, r := range slices.Backward(o.requests) {
		if !o.names(r, l, start) || !o.counts(r, start) {
			continue
		}
		isAllowed = true
		if restores(start) && !isLost && r.mayHaveCaused(start) && !o.hasOtherConsent(r, start) {
			r.startedBy, r.from = run, start.File.Path
			r.lostNothing = l == otherSnapshot && r.from == o.newest(run.Term).Path
		}
	}
	return isAllowed
}

// mayHaveCaused is false for a run of an order that came before the restart, also if it starts from the same snapshot.
func (r *request) mayHaveCaused(start sim.Event) bool {
	return !r.isRestart() || start.Launch.Restart > r.restartsBefore
}

// hasOtherConsent reports whether a run has the id of another consent that the user gave, so that it does not use this one up.
func (o *oracle) hasOtherConsent(r *request, start sim.Event) bool {
	id := start.Launch.Spec.StateChange.ID
	wasGiven := slices.ContainsFunc(o.requests, func(other *request) bool { return other.consent.ID == id })
	return r.allows == changedState && id != "" && id != r.consent.ID && wasGiven
}

// names reports whether a request is about this very loss.
func (o *oracle) names(r *request, l loss, start sim.Event) bool {
	switch {
	case r.allows != l:
		return false
	case l == otherSnapshot:
		return r.path == start.File.Path
	case l == changedState:
		refused, isKnown := o.refused[r.consent.ID]
		return r.consent.State == start.Launch.Spec.StateChange.State && (!isKnown || needsConsent(refused, start.File))
	}
	return true
}

func (o *oracle) counts(r *request, start sim.Event) bool {
	switch {
	case r.allows == emptyStart && r.setting != nil && !r.setting(start.Launch.Spec):
		return false
	case r.isUsed:
		return o.cannotKnowOfUse(r, start) || o.wasUsedInVain(r, start)
	case !r.startedBy.IsZero():
		return true
	case r.setting != nil && !r.setting(start.Launch.Spec):
		return false
	}
	return r.end == nil || !r.end.binds(o.clusters[start.Place], start)
}

// cannotKnowOfUse reports whether a start repeats that of a used request on the other side of a failover. The new side may only
// repeat a consent: to go back to its snapshot needs another request.
func (o *oracle) cannotKnowOfUse(r *request, start sim.Event) bool {
	term := start.Launch.Run.Term
	_, isLost := o.lostAt[min(term, r.usedIn)]
	if isCutOffSide := isLost && term < r.usedIn; isCutOffSide && !r.isRestart() {
		return true // it has gone on saving, so its snapshot can be a later one
	}
	isLost = isLost || o.destroyed[o.terms[r.usedIn]]
	return isLost && r.from == start.File.Path && (term < r.usedIn || term > r.usedIn && !r.isRestart())
}

// wasUsedInVain reports whether a start after a failover takes a consent with which the lost cluster has only tried a version, and
// given it up. Its loss never came about, and the state that the job has shows no trace of that try.
func (o *oracle) wasUsedInVain(r *request, start sim.Event) bool {
	_, isLost := o.lostAt[r.usedIn]
	return isLost && o.wasUsedWhileAway(r) && r.wasGivenUp && !r.isRestart() && start.Launch.Run.Term > r.usedIn
}

// wasUsedWhileAway reports whether a cluster has used a request after it last lost its connection.
func (o *oracle) wasUsedWhileAway(r *request) bool {
	leftAt, hasLeft := o.leftAt[o.clusters[o.terms[r.usedIn]]]
	return hasLeft && leftAt.Before(r.usedAt)
}

func (o *oracle) forbid(l loss, start sim.Event) {
	why := "nobody has asked for it"
	for _, r := range o.requests {
		if o.names(r, l, start) {
			end := cmp.Or(r.end, &requestEnd{why: "is for another version"})
			why = fmt.Sprintf("the request of %.1fs %s", r.askedAt.Sub(o.began).Seconds(), end.why)
		}
	}
	o.breaks(countsOnce, "%s: %s", l, why)
}

// useUp ends the requests that have acted, since the job has new state that they did not name.
func (o *oracle) useUp(saved flink.Run) {
	if _, isLost := o.lostAt[saved.Term]; isLost {
		return
	}
	for _, r := range o.requests {
		if r.startedBy.IsZero() || saved.Term < r.startedBy.Term {
			continue
		}
		r.wasGivenUp = saved != r.startedBy
		if r.startedBy = (flink.Run{}); r.setting == nil {
			r.isUsed, r.usedIn, r.usedAt, r.end = true, saved.Term, time.Now(), &requestEnd{why: "is used up"}
		}
	}
}

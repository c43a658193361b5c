package move

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// failover is a handover without the source. There is nothing to go back to, so it waits until the target can start the job.
type failover struct {
	handover
	search
	Fences  bool   // the target is asked for a marker
	Storage string // what is known of the target's, see flink.LifeSign
	Unheard Unheard
}

// FailsOver reports whether the job is in a failover, and has not run at the target yet.
func (j Job) FailsOver() bool {
	return j.Move != nil && j.Move.IsFailover() && slices.Contains([]Phase{Preparing, Starting}, j.Move.Phase)
}

// FailOver has the job continue from its newest snapshot. To may be its own cluster.
type FailOver struct {
	To, By string
	From   string // a person's choice instead of the newest
	// IsRestart is set if a person has asked for a restart. Like any other, it ends the open one, also without From.
	IsRestart bool
}

func (e FailOver) decide(d *draft) {
	d.abandonMove(e.To)
	d.beginFailover(e, nil)
}

func (d *draft) beginFailover(e FailOver, spec *flink.Spec) {
	j, term := &d.job, int32(0)
	if w := j.witness(); w != nil && w.canTakeOver(*j, e.To) {
		term = w.Arrival
	}
	wish, lostTerms := d.wish(), d.mayHaveLostTerms()
	f := &failover{handover: d.beginHandover(e.To, e.By, spec, term)}
	endsOpenRestart := e.From != "" || e.IsRestart && !history.NamesOnlyState(j.History)
	if f.Wish, f.LostTerms = wish, lostTerms; endsOpenRestart {
		f.choose(d, e.From, e.By)
	}
	heard := d.clusters[f.From].Report.LastWords
	f.Below, f.StopsAt, f.EarlierTerm = d.directory(&f.journey), heard.AsOf, termFoundIn(j.searches(), f.Snapshot)
	f.HeadWasKnown = d.headWasKnown()
	if d.unusedArrival() == "" {
		f.SnapshotAt = heard.Snapshot.CompletedAt
	}
	if beat := d.now.Add(-d.sign.Age); d.sign.State != "" && beat.After(f.StopsAt) {
		f.StopsAt = beat // it has worked for longer than its agent could report
	}
	d.carryOutMove(f)
}

// canTakeOver reports whether a failover can keep the witness's term, and with it the run that stands by.
func (w *witness) canTakeOver(j Job, target string) bool {
	return w.To == target && w.Arrival == j.LastTerm && w.Term == j.Holder.Term
}

// Correct changes a failover that waits for its target, which is then asked anew. What is not set stays.
type Correct struct {
	To, By string
	Spec   *flink.Spec // the job has it once it starts at the target
	From   *string     // a snapshot, flink.FromNothing, or empty for the newest
	Who    string      // has chosen From
}

func (e Correct) decide(d *draft) {
	j, f := &d.job, d.job.Move.asFailover()
	f.By, f.Spec = cmp.Or(e.By, f.By), cmp.Or(e.Spec, f.Spec)
	// Without the job's directory, no list shows whether a target that is lost has saved since it got a person's choice.
	hasConfirmedItsEnd := d.said(f.To, f.Arrival).Term != 0 && !d.clusters[f.To].Replaced
	mayHaveSavedUnseen := f.ChoiceGivenIn > 0 && f.Below == "" && !hasConfirmedItsEnd
	f.retry(d.now)
	if e.From != nil {
		f.ChoiceGivenIn = 0
		f.choose(d, *e.From, e.Who)
	} else if mayHaveSavedUnseen {
		d.close(d.open().Restart, flink.IntentNotKnown)
		f.Chosen = ""
	}
	if e.To != "" && e.To != f.To {
		d.dismiss(tombstone(j.Job), f.To, f.Arrival)
		if j.Holder.ClusterUID == f.To { // a cluster cannot forget a job that is assigned to it
			j.Holder.ClusterUID, j.Holder.Since = e.To, d.now
		}
		f.To, f.Arrival = e.To, d.nextTerm()
		if f.Spec != nil && f.Spec.Cluster != "" {
			f.Spec = new(*f.Spec)
			f.Spec.Cluster = d.clusters[e.To].Name
		}
		if j.Check != nil && j.Check.To == e.To {
			j.Check = nil
		}
	}
	d.carryOutMove(f)
	f.tellOfEndedRequests(d)
}

// tellOfEndedRequests writes the order of the lost cluster again if one of its requests has just ended. That cluster can be back
// before the job has left: it would carry the request out, and the search would take what came of it for the job's state.
func (f *failover) tellOfEndedRequests(d *draft) {
	j, source := d.job.Job, d.clusters[f.From]
	hasYetToLeave := f.From != f.To && d.job.Holder.ClusterUID == f.From
	sourceKeepsOrder := source.HasOrder && !source.HasTombstone && !source.Lost()
	isForTarget := func(i flink.Intent) bool { return i.IsRestart() && i.ID.Restart > j.Restart }
	j.History.Intents = slices.DeleteFunc(slices.Clone(j.History.Intents), isForTarget)
	hasJustEnded := func(i flink.Intent) bool { return i.HasEnded() && i.ClosedAt.Equal(d.now) }
	if hasYetToLeave && sourceKeepsOrder && slices.ContainsFunc(j.History.Intents, hasJustEnded) {
		d.order(history.Released(j, d.holderSaid().Status), f.From, d.job.Holder.Term)
	}
}

// retry has the target asked at once. Its earlier answers do not count.
func (f *failover) retry(now time.Time) {
	f.Asked++
	f.TargetRestart++
	f.Unusable, f.UnusableWhy, f.Refused, f.Canceled = "", "", flink.RefusedChange{}, false
	f.Unheard.Generation = 0
	f.enter(Preparing, now, "")
}

func (f *failover) advance(facts Facts) {
	switch f.Phase {
	case Preparing:
		f.awaitState(facts)
	case Starting:
		f.awaitStart(facts)
	default:
		f.awaitCleanUp(facts)
	}
}

// awaitState waits until the target can run the job, and has told what is in its state storage.
func (f *failover) awaitState(facts Facts) {
	have := facts.Target.Inventory
	passed, failed := f.answer(facts.Target)
	listed := slices.Contains(have.Copied, f.request())
	choiceMayBeUsed := f.ChoiceGivenIn > 0 && f.Below != ""
	needsList := (f.Chosen == "" || choiceMayBeUsed) && facts.Stateful
	triedFence := f.sign(facts.Target).Request != ""
	hasJustPassed := f.PassedAt.Before(f.Since)
	hasTimeForList := hasJustPassed || facts.Now.Sub(f.PassedAt) <= AskAgainAfter
	listMayCome := f.Below != "" && have.Trouble == "" && hasTimeForList
	fenceIsOpen := f.Fences && !listed && (needsList || !triedFence)
	switch {
	case f.Canceled:
		f.enter(Undoing, facts.Now, canceled)
	case failed:
		f.askAgain(facts.Now, facts.Target.Check.Explanation())
	case passed && fenceIsOpen:
		f.awaitFence(facts)
	case passed && !listed && listMayCome && (f.canLeaveChoiceOpen(facts) || !facts.Stateful && facts.KeepsHead):
		if hasJustPassed {
			f.PassedAt = facts.Now
		}
	case passed && (listed || !needsList):
		f.chooseState(facts)
	case passed && f.Below == "":
		f.askAgain(facts.Now, "the lost cluster never reported where it keeps the job's state")
	case f.late(facts.Now, PrepareWithin):
		f.askAgain(facts.Now, notReady(facts.Target))
	case passed && have.Trouble != "":
		f.Why = have.Trouble
	}
}

// awaitFence says why the job cannot start yet without the risk that output is written twice.
func (f *failover) awaitFence(facts Facts) {
	have, sign := facts.Target.Inventory, f.sign(facts.Target)
	switch {
	case sign.Request != "" && have.Trouble != "":
		f.askAgain(facts.Now, have.Trouble+". A start from a named snapshot does not wait for the fence")
	case sign.Stopping:
		f.askAgain(facts.Now, "the lost cluster had begun to stop the job, and its savepoint can still come and commit output. "+
			"If that cluster is down for good, "+f.wayWithoutTheStop(facts)+f.lastFailure())
	case f.late(facts.Now, PrepareWithin):
		f.askAgain(facts.Now, fmt.Sprintf("the other cluster has not fenced the job within %s: %s", PrepareWithin, lastMessage(facts.Target)))
	}
}

// wayWithoutTheStop advises a state only if the search would take it too.
func (f *failover) wayWithoutTheStop(facts Facts) string {
	state := f.newestState(facts)
	if state.doubt != "" {
		return "choose a snapshot. Its newest state is not certain: " + f.doubtWords(facts.Target.Inventory, state)
	}
	return "continue " + fromWords(cmp.Or(state.path, flink.FromNothing))
}

// lastFailure is a sentence on why the last start has failed; empty: none has.
func (f *failover) lastFailure() string {
	if f.UnusableWhy == "" {
		return ""
	}
	return ". The last start failed: " + f.UnusableWhy
}

// askAgain has the target told anew what it is asked for, after a while: what stands against it may pass or be mended.
func (f *failover) askAgain(now time.Time, why string) {
	f.Why = why
	if f.late(now, AskAgainAfter) {
		f.Asked++
		f.Since = now
	}
}

func (f *failover) awaitStart(facts Facts) {
	t := facts.Target
	failed := t.State == flink.Failed && t.Term == f.Arrival
	// Its state is then newer than any that the lost cluster left.
	ranUnseen := termOf(t.Snapshot.Path) == f.Arrival && !sameSnapshot(t.Snapshot.Path, f.startsFrom())
	switch {
	case f.hasArrived(facts), failed && ranUnseen:
		if f.Chosen == facts.CalledOff { // the job has gone on from its own state
			f.Chosen = ""
		}
		f.RunsAt = facts.Now
		f.enter(Moved, facts.Now, "") // who is lost forgets the job when it comes back
	case facts.nextUnheard > 0 && hasYetToGiveReason(t): // the reason decides whether that version is tried
	case failed && t.RecordedRestart >= f.TargetRestart:
		// The target looks again, in a term of its own: a lost cluster without a fence deletes its old snapshots.
		switch {
		case lostItsRecord(t):
			f.TargetRestart++ // nothing speaks against the snapshot, but such an agent takes the last restart for carried out
			if f.Below == "" {
				f.Chosen = "" // no list can show whether the job has saved since
			}
		case facts.nextUnheard > 0 && refusesState(t):
			f.Unheard.Generation = facts.nextUnheard
		default:
			f.Unheard.Generation = 0
			f.Unusable, f.UnusableWhy, f.Missing, f.Refused = f.startsFrom(), t.Explained().Detail, snapshotMissing(t), t.RefusedChange
		}
		if isUnused := f.ChoiceGivenIn == f.Arrival && t.RefusedChange != (flink.RefusedChange{}); isUnused {
			f.ChoiceGivenIn = 0 // so its next start needs no list, which an unfinished stop can hold up
		}
		if f.Arrival++; IsFenced(t) {
			f.Arrival += lostTerms
		}
		f.Asked++
		f.enter(Preparing, facts.Now, "")
	}
}

func (f *failover) carryOut(d *draft) {
	f.takeReports(d)
	f.orderUnheard(d)
	switch target := d.clusters[f.To]; {
	case f.Phase == Preparing:
		f.followChoice(d)
		if f.Chosen != "" {
			d.endConsentOpenSince(f.Began)
		}
		if hasNothingToStartFrom := f.Below == "" && f.Chosen == "" && f.ChoiceGivenIn == 0; hasNothingToStartFrom {
			f.Below = d.directory(&f.journey) // the lost cluster may be back
		}
		f.Fences, f.Storage = target.Agent.Fences && f.Below != "", ""
		if target.ReadsCopy {
			f.Storage = flink.StorageCopy
		}
		r := flink.Request{Below: f.Below}
		if f.Fences {
			r.Watch, r.Fence = cmp.Or(f.Watched, f.Term), true
		}
		f.standBy(d, f.Spec, r)
	case f.Phase == Starting:
		if f.Chosen == "" { // the search has found the state after it
			d.close(d.open().Restart, flink.IntentNotKnown)
		} else {
			d.endConsentOpenSince(f.Began)
		}
		f.endConsentOfLostHistory(d)
		f.endPermissionOfLostHistory(d)
		how := f.settleArrival(d.facts(f.stored()))
		if arrival := d.pendingArrival(); arrival.Kind == flink.IntentStateNotKnown {
			f.Doubted = cmp.Or(f.Doubted, arrival.From)
		}
		if f.Doubted != "" && sameSnapshot(f.Doubted, f.Snapshot) {
			how = f.orChosen(stateIsNotKnown)
		}
		if f.Chosen != "" {
			f.ChoiceGivenIn = cmp.Or(f.ChoiceGivenIn, f.Arrival)
		}
		f.arrive(d, how)
		f.Spec = nil // the job cannot go back, and may arrive again from another snapshot
		if f.From != f.To {
			d.dismiss(tombstone(d.job.Job), f.From, f.Term) // it hears that when it comes back
		}
	case f.Phase == Undoing && (f.From == f.To || d.job.Holder.ClusterUID == f.To): // there is nowhere else to go
		f.arrive(d, f.orChosen(stateIsOwn))
		f.Phase, f.Spec = Failed, nil
	case f.Phase == Undoing:
		f.stayAtSource(d)
	}
}

package move

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

// WithHistory is the job with all that the last report of its holder adds to its history.
func (j Job) WithHistory(r Report) flink.Job {
	term, said := j.Holder.Term, flink.Status{}
	if r.Term == term {
		said = r.Status
		said.Term = term
	}
	j.History = j.releasedHistory(said, r.RecordLost && !r.LastWords.Snapshot.IsZero())
	j.History = history.Heard(j.Job, term, r.Forgotten)
	j.History = history.Heard(j.Job, term, r.Status.History)
	j.History = history.Follow(j.History, history.Edit{Generation: j.Generation, Restart: j.Restart, Spec: j.Spec})
	if said.History == nil && r.Term == term {
		j.History = history.OfReport(j.Job, said)
	}
	if choice := history.OpenIn(j.History).Restart; choice.ID.Restart > j.Restart && !j.FailsOver() { // a restore has ended its failover
		j.History = history.Close(j.History, choice, flink.IntentOvertaken, time.Time{})
	}
	if lostItsRecord(said) {
		j.History = history.Record(history.Local{History: j.History}, history.Lost{}).History
	}
	return history.Released(j.Job, said)
}

// WaitingConsent is the consent in an edit that the job gets only at the target of its move; zero: there is none. The history
// lacks it until then.
func (j Job) WaitingConsent() flink.Intent {
	hasWaitingEdit := j.Move != nil && j.Move.Spec != nil && (j.Move.Phase == Preparing || j.Move.Phase == Releasing)
	if !hasWaitingEdit {
		return flink.Intent{}
	}
	edit := history.Edit{Generation: j.Generation + 1, Spec: *j.Move.Spec, Who: j.Move.By}
	return history.Find(history.Follow(j.History, edit), flink.IntentID{Generation: edit.Generation})
}

// ArrivedWith is the snapshot that a move, an undelete or a person gave the job, as long as its cluster has reported no state of
// the job; empty: there is no such one.
func (w World) ArrivedWith() string {
	d := draftOf(w)
	if history.NamesOnlyState(d.job.History) {
		return d.open().Restart.From
	}
	return d.unusedArrival()
}

func (d *draft) open() history.Open { return history.OpenIn(d.job.History) }

// unusedArrival is the snapshot that the job came with, if no run is known to have started since.
func (d *draft) unusedArrival() string {
	if from := d.pendingArrival().From; !flink.IsNothing(from) {
		return from
	}
	return ""
}

// pendingArrival is the last arrival, if no run is known to have started since; otherwise zero. An agent that has lost its record
// ends it, but what it says of the job's state still holds.
func (d *draft) pendingArrival() flink.Intent {
	h := d.job.History
	i := history.Last(h, flink.Intent.IsArrival)
	done := history.Last(h, func(i flink.Intent) bool { return i.IsRestart() && i.Outcome == flink.IntentDone })
	isReplaced := done.ID.Restart > i.ID.Restart || history.HasSavedIn(h, i.Term) || !d.holderSaid().LastWords.Snapshot.IsZero()
	isForgotten := i.Outcome == flink.IntentNotKnown && !isReplaced
	if i.IsOpen() || isForgotten {
		return i
	}
	return flink.Intent{}
}

// headWasKnown reports whether the job's head is known, or was so until its holder lost its record.
func (d *draft) headWasKnown() bool {
	head, said := d.job.History.Head, d.holderSaid()
	if !said.RecordLost || said.Forgotten == nil {
		return head.Kind == flink.HeadKnown
	}
	told := said.Forgotten.Head
	isSameHead := told.Term == head.Term && told.Run == head.Run && told.Snapshot == head.Snapshot
	return head.Kind == flink.HeadKnown || isSameHead && told.Kind == flink.HeadKnown
}

// wish is the open restart, for a search in the state storage; zero: there is none.
func (d *draft) wish() Wish {
	i, st := d.open().Restart, d.holderSaid().Status
	if i.From == "" {
		return Wish{}
	}
	isStarting := st.Run > 0 && !st.Restored.Proven && flink.SamePath(cmp.Or(st.Restored.Intended, flink.FromNothing), i.From)
	hasRestartCount := st.RecordedRestart >= i.ID.Restart
	if isStarting && hasRestartCount {
		st.Run--
	}
	isRecorded := hasRestartCount && st.RecordedGeneration >= i.ID.Generation
	return Wish{From: i.From, Restart: i.ID.Restart, AfterRun: st.Run, IsRecorded: isRecorded}
}

func (d *draft) close(i flink.Intent, outcome flink.IntentOutcome) {
	d.job.History = history.Close(d.job.History, i, outcome, d.now)
}

// unusedRestart is a restart count, or the next one that no intent has.
func (d *draft) unusedRestart(restart int32) int32 {
	return max(restart, history.LastStart(d.job.History).ID.Restart+1)
}

// choose records which state a person wants a failover to start from; empty: the newest.
func (f *failover) choose(d *draft, from, who string) {
	d.close(d.open().Restart, flink.IntentOvertaken)
	if f.Chosen, f.Wish = from, (Wish{}); from != "" {
		i := history.NewStart(d.unusedRestart(f.TargetRestart), from, flink.IntentByPerson)
		i.Who, i.At = who, d.now
		d.job.History = history.With(history.Corrected(d.job.History, from), i)
	}
}

// followChoice is for a failover that asks its target again. A choice that has ended is dropped, and one that the job could not
// start from is shown as open.
func (f *failover) followChoice(d *draft) {
	last := history.Last(d.job.History, flink.Intent.IsRestart)
	// A target without its record cannot tell what came of the choice, but the next list shows whether the job has saved since.
	listWillTell := last.Outcome == flink.IntentNotKnown && last.From == f.Chosen && f.ChoiceGivenIn > 0 && f.Below != ""
	switch {
	case f.Chosen == "" || last.IsOpen():
	case last.HasEnded() && !listWillTell && (last.From == f.Chosen || last == history.LastStart(d.job.History)):
		f.Chosen = ""
	default:
		f.choose(d, f.Chosen, last.Who)
	}
	f.TargetRestart = d.unusedRestart(f.TargetRestart)
}

// certainty says how a handover knows the state that it brings.
type certainty int

const (
	stateIsOwn    certainty = iota
	stateIsChosen           // by the open restart
	stateIsNotKnown
)

// bringState records the state that a term begins with; empty: none.
func (d *draft) bringState(term, restart int32, from string, how certainty) {
	j, open, before := &d.job, d.open(), d.pendingArrival()
	if d.close(open.Arrival, flink.IntentOvertaken); flink.IsNothing(open.Arrival.From) {
		from = cmp.Or(from, flink.FromNothing)
	}
	i := history.NewStart(restart, from, flink.IntentByMove)
	i.Term, i.At = term, d.now
	switch isPassedOn := before.IsArrival() && flink.SamePath(before.From, from); {
	case how == stateIsChosen:
		i.By, i.Who = flink.IntentByPerson, open.Restart.Who
		d.close(open.Restart, flink.IntentDone)
	case how == stateIsNotKnown:
		i.Kind = flink.IntentStateNotKnown
	case isPassedOn:
		i.Kind, i.By, i.Who = before.Kind, before.By, before.Who
	}
	j.Restart, j.History = restart, history.Arrived(j.History, i)
}

func (d *draft) keepsHistories(cluster string) bool {
	agent := d.clusters[cluster].Agent
	return agent.Known && agent.Histories
}

// keepsHeads reports whether a cluster can be given the state of a stateless job. An agent of release 1.0 would start from it.
func (d *draft) keepsHeads(cluster string) bool {
	agent := d.clusters[cluster].Agent
	return agent.Known && agent.KeepsHeads
}

// findOwnState returns the state that the job has at its holder, where it runs no longer.
func (d *draft) findOwnState() (string, certainty) {
	if arrival := d.pendingArrival(); arrival.IsArrival() {
		return arrival.From, stateIsOwn // bringState passes its doubt on
	}
	from, isKnown := history.FindOwnState(d.job.History)
	if !isKnown {
		return from, stateIsNotKnown
	}
	return from, stateIsOwn
}

// canLeaveChoiceOpen reports whether the job can arrive with its own state, so that a person's choice stays a request that can end.
func (f *failover) canLeaveChoiceOpen(facts Facts) bool {
	return f.Chosen != "" && facts.Stateful && facts.RestartCanWait
}

// settleArrival says what the job arrives with. A run from a person's choice is an attempt beside the job's own state. The choice
// takes the place of that state only if the job starts at once, and has no certain state that it could go back to.
func (f *failover) settleArrival(facts Facts) certainty {
	if !f.StartsEmpty && !f.canLeaveChoiceOpen(facts) {
		return f.orChosen(stateIsOwn)
	}
	have, state := facts.Target.Inventory, f.newestState(facts)
	hasSavedNothingThatCounts := facts.arrivedEmpty || len(retain.Newest(have.Stored)) == 0
	isFound := slices.Contains(have.Copied, f.request()) && state.doubt == "" && (!flink.IsNothing(state.path) || hasSavedNothingThatCounts)
	canGoBack := isFound && !flink.IsNothing(state.path) && have.DamageOf(state.path).IsZero() && !sameSnapshot(state.path, f.Unusable)
	if facts.ArrivesSuspended {
		f.Chosen = ""
	}
	switch {
	case f.Chosen != "" && !canGoBack:
		return stateIsChosen
	case !isFound:
		return stateIsNotKnown
	case !flink.IsNothing(state.path):
		f.Snapshot = state.path
		f.SnapshotAt = state.at
		f.Final = f.Final || f.StartsEmpty && f.isBehindFence(facts)
	}
	return stateIsOwn
}

// orChosen is how a handover knows its state if a person's choice is not left open.
func (h *handover) orChosen(how certainty) certainty {
	if h.Chosen != "" {
		return stateIsChosen
	}
	return how
}

// calledOff is Facts.CalledOff.
func calledOff(h flink.History) string {
	if i := history.Last(h, flink.Intent.IsRestart); history.IsCalledOff(h, i.ID.Restart) {
		return i.From
	}
	return ""
}

// endedByPerson is a snapshot if the last start that named it was withdrawn or overtaken; otherwise empty.
func endedByPerson(h flink.History, snapshot string) string {
	i := history.Last(h, func(i flink.Intent) bool { return !i.IsConsent() && sameSnapshot(i.From, snapshot) })
	if i.IsRestart() && (i.Outcome == flink.IntentOvertaken || i.Outcome == flink.IntentWithdrawn) {
		return i.From
	}
	return ""
}

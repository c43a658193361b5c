package requests

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Facts are what the hub knows of a job's requests.
type Facts struct {
	Job          flink.Job    // with all that its agent has reported of its history
	Reported     flink.Status // by that agent, with its own copy of the history
	Waiting      flink.Intent // a consent that the history gets at the target of a move
	Withdrawable []flink.Intent
	OlderAgent   bool // it keeps no history
	TakesNoEdit  bool // as during a move
	ForViewer    bool // the reader may not change the job
}

// Request is an intent of a person.
type Request struct {
	flink.Intent

	Detail       string // how to end it, or what came of it
	Withdrawable bool
	Unconfirmed  bool // it has ended at the hub, and the agent may still carry it out
}

// All are the requests of a job, the oldest first.
func (f Facts) All() (all []Request) {
	for _, i := range OfPeople(f.Job.History) {
		all = append(all, f.request(i))
	}
	if f.Waiting.IsOpen() {
		all = append(all, f.request(f.Waiting))
	}
	return all
}

// OfPeople leaves out the intents that the hub has opened by itself, and the consents from before an undelete. The oldest is first.
func OfPeople(h flink.History) []flink.Intent {
	all := slices.DeleteFunc(slices.Clone(h.Intents), func(i flink.Intent) bool {
		return i.IsArrival() && i.By != flink.IntentByPerson || i.Kind == flink.IntentStateNotKnown || i.ID.Generation < 0
	})
	slices.SortStableFunc(all, func(a, b flink.Intent) int { return a.At.Compare(b.At) })
	return all
}

// IsUsedUp reports whether a value of spec.stateChange allows nothing any more. For an older agent each value counts again.
func (f Facts) IsUsedUp(change flink.StateChange) bool {
	return change.ID != "" && !f.OlderAgent && history.IsSpent(f.Job.History, change)
}

func (f Facts) request(i flink.Intent) Request {
	r := Request{Intent: i, Detail: WhatCameOf(i)}
	switch {
	case i.IsOpen():
		r.Detail, r.Withdrawable = f.wayToEnd(i)
	case i.Outcome == flink.IntentDone:
	case f.OlderAgent:
		if i.Outcome == flink.IntentWithdrawn {
			r.Detail += " An older agent makes a plain restart of it, unless it has begun to carry it out."
		}
	case f.isUnheard(i):
		r.Unconfirmed = true
		r.Detail += " The job's cluster has not confirmed that yet: the request is still open there, and the agent may carry it out."
	case i.Outcome == flink.IntentWithdrawn && f.mayHaveBegun(i):
		r.Unconfirmed = true
		r.Detail += " That may have come too late: the request is still open for a run that has begun with it."
	default:
		r.Detail += " It has no later effect."
	}
	return r
}

// isUnheard reports whether the hub has ended a request, and the agent has not reported that end.
func (f Facts) isUnheard(i flink.Intent) bool {
	isBehind := f.Reported.RecordedGeneration < f.Job.Generation || f.Reported.RecordedRestart < f.Job.Restart
	mayBeNews := i.Outcome == flink.IntentWithdrawn || i.Outcome == flink.IntentOvertaken && isBehind
	return mayBeNews && history.Find(*cmp.Or(f.Reported.History, &flink.History{}), i.ID).Outcome == flink.IntentOpen
}

// mayHaveBegun reports whether the current run can be one that was made for a request, and has yet to complete it. A status does not
// name the requests of its run.
func (f Facts) mayHaveBegun(i flink.Intent) bool {
	st := f.Reported
	switch {
	case slices.Contains([]flink.JobState{flink.Failed, flink.Suspended, flink.Finished}, st.State):
		return false
	case i.Kind == flink.IntentSeek:
		return st.Run > i.AfterRun && i.ID.Restart == f.Job.Restart && st.Flink.Checkpoints == 0
	case i.IsConsent():
		return st.ObservedGeneration == i.ID.Generation && st.Flink.Checkpoints == 0
	}
	isStarting := st.Run > i.AfterRun && !st.Restored.Proven
	return isStarting && i.ID.Restart == f.Job.Restart && flink.SamePath(cmp.Or(st.Restored.Intended, flink.FromNothing), i.From)
}

// wayToEnd names a command only if it works now, for this reader (L17).
func (f Facts) wayToEnd(i flink.Intent) (way string, canWithdraw bool) {
	switch {
	case f.TakesNoEdit:
		return "It cannot be withdrawn while the job moves, is deleted, or waits after a restore.", false
	case f.ForViewer:
		return "An operator of the tenant can end it.", false
	case i.ID == f.Waiting.ID:
		return "It is part of the edit that waits for the failover. To end it, apply the job without spec.stateChange.", false
	case i.IsArrival():
		return "The job has no other state in its cluster. To name another: " + f.command("restart", "--from PATH"), false
	case !slices.ContainsFunc(f.Withdrawable, func(w flink.Intent) bool { return w.ID == i.ID }):
		return "The job's agent is too old to withdraw it. To end it, remove spec.stateChange.", false
	case i.IsRestart() && history.NamesOnlyState(f.Job.History):
		way = "The job has no other state, and would start as a new job without it. "
	case i.From != "" && history.OpenIn(f.Job.History).Arrival.Kind == flink.IntentStateNotKnown:
		way = "The job's own state is not known, so it would wait for another restart without it. "
	}
	return way + "To withdraw it: " + f.command("withdraw", i.ID.String()), true
}

func (f Facts) command(verb, rest string) string {
	return "`waterwheel " + verb + " " + flink.ShellWord(f.Job.Name) + " " + rest + " --tenant " + flink.ShellWord(f.Job.Tenant) + "`"
}

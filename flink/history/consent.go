package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// A value of spec.stateChange opens one consent. The launcher can refuse the same change again by the same id, so people are shown
// an id that no consent has had. It follows from the last one: whoever has the history can tell which change it stands for.

// Edit is the spec that a job has now.
type Edit struct {
	Generation, Restart int32
	Spec                flink.Spec
	ReturnsTo           int32 // the generation that it rolls back to; 0: it is no rollback
	Who                 string
	At                  time.Time
}

// Follow opens the consent that a spec has for the first time, and ends the one that it no longer has.
func Follow(h flink.History, e Edit) flink.History {
	open, change := OpenIn(h).Consent, e.Spec.StateChange
	if open.IsOpen() && open.Change == change {
		open.SQL = keptBy(e.Spec)
		return With(h, open)
	}
	if e.Generation > open.ID.Generation && !outlastsField(open, e) {
		h = Close(h, open, flink.IntentOvertaken, e.At)
	}
	id := flink.IntentID{Generation: e.Generation}
	if change.ID == "" || IsSpent(h, change) || !Find(h, id).ID.IsZero() {
		return h
	}
	consent := flink.Intent{
		ID: id, Kind: flink.IntentAllow, Change: change, For: launcherID(h, change.ID), SQL: keptBy(e.Spec),
		By: flink.IntentByPerson, Who: e.Who, At: e.At,
	}
	return With(With(h, reopened(h, e)), consent)
}

// IsSpent reports whether a value of spec.stateChange has had its consent, and allows nothing any more.
func IsSpent(h flink.History, change flink.StateChange) bool {
	return Last(h, func(i flink.Intent) bool { return i.IsConsent() && i.Change == change }).Outcome != flink.IntentOpen
}

// keptBy is Intent.SQL. The owner of a suspended job can still take a replay back by removing the field.
func keptBy(s flink.Spec) string {
	if s.StateChange.State != flink.StateReplay || s.State == flink.StateSuspended {
		return ""
	}
	return statementsOf(s)
}

func statementsOf(s flink.Spec) string { return flink.Spec{SQL: s.SQL}.ProgramDigest() }

// outlastsField reports whether a replay goes on after spec.stateChange was removed, as the next apply from Git does.
func outlastsField(consent flink.Intent, e Edit) bool {
	isRolledBack := e.ReturnsTo > 0 && e.ReturnsTo < consent.ID.Generation
	isRemoved := e.Spec.StateChange.ID == "" && !isRolledBack
	return isRemoved && consent.SQL != "" && consent.SQL == statementsOf(e.Spec)
}

// reopened is a new intent for the restart whose refusal a consent answers; zero: it answers none, or the job has moved on.
func reopened(h flink.History, e Edit) flink.Intent {
	refused := StartOf(h, e.Restart)
	hasRunSince := slices.ContainsFunc(h.Versions, func(v flink.Verdict) bool { return v.Restart == e.Restart && v.Kind != flink.VersionRefused })
	if !refused.HasEnded() || refused.Change.ID != e.Spec.StateChange.ID || hasRunSince {
		return flink.Intent{}
	}
	return flink.Intent{
		ID: flink.IntentID{Restart: e.Restart, Generation: e.Generation}, Kind: refused.Kind, From: refused.From,
		By: flink.IntentByPerson, Who: e.Who, At: e.At, AfterRun: max(refused.AfterRun, h.Head.Run),
	}
}

func nextID(id string) string { return flink.ChangeID(id, "again") }

// launcherID is the change that an id stands for which people were shown.
func launcherID(h flink.History, shown string) string {
	return cmp.Or(Last(h, func(i flink.Intent) bool { return i.Change.ID == shown || nextID(i.Change.ID) == shown }).For, shown)
}

// RefusedFor records that a restart has ended because a change needs a consent. That refusal gets an id of its own: whoever allows
// the same change for the job's own state does not ask for this restart.
func RefusedFor(h flink.History, restart flink.IntentID, changeID string) flink.History {
	i := Find(h, restart)
	i.For, i.Change.ID = changeID, flink.ChangeID(changeID, restart.String())
	return With(h, i)
}

// Offered is a change that the launcher has refused, with the id that allows it. restart has ended by that refusal; zero: none has.
func Offered(h flink.History, change flink.RefusedChange, restart flink.IntentID) flink.RefusedChange {
	if change.ID == "" {
		return change
	}
	last := Find(h, restart)
	if last.For != change.ID {
		last = Last(h, func(i flink.Intent) bool { return i.IsConsent() && i.For == change.ID })
	}
	change.ID = cmp.Or(last.Change.ID, change.ID)
	for slices.ContainsFunc(h.Intents, func(i flink.Intent) bool { return i.IsConsent() && i.Change.ID == change.ID }) {
		change.ID = nextID(change.ID)
	}
	return change
}

// Allowed is what the launcher is told of a value of spec.stateChange; zero: the value has no open consent.
func (o Open) Allowed(change flink.StateChange) flink.StateChange {
	if change != o.Consent.Change {
		return flink.StateChange{}
	}
	change.ID = o.Consent.For
	return change
}

// AsLauncherKnows is a value of spec.stateChange for a separate check, whose order has no history. One that is spent allows nothing.
func AsLauncherKnows(h flink.History, change flink.StateChange) flink.StateChange {
	if change.ID == "" || IsSpent(h, change) {
		return flink.StateChange{}
	}
	change.ID = launcherID(h, change.ID)
	return change
}

package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/requests"
)

// requestEntries tell of the requests that ended, and are not known to have acted. One that was done is a restart or an edit.
func (f Facts) requestEntries() (entries []Entry) {
	for _, i := range requests.OfPeople(f.Job.History) {
		if !i.HasEnded() {
			continue
		}
		said := verdict{requests.OutcomeOf(i), Warning, requests.WhatCameOf(i)}
		if i.Outcome == flink.IntentWithdrawn || i.Outcome == flink.IntentOvertaken {
			said.tone = Neutral
		}
		i.From = "" // a path names a run
		e := said.entry(Request, cmp.Or(i.ClosedAt, i.At, f.Job.UpdatedAt), fmt.Sprintf("Request %s was to %s.", i.ID, requests.Asks(i)))
		e.By, e.EndedAt = i.Who, e.At
		entries = append(entries, e)
	}
	return entries
}

// seekEntries tell of the seeks that are open or done. One that the agent has not begun has no episode yet.
func (f Facts) seekEntries(rest *unclaimed) (entries []Entry) {
	for _, i := range f.Job.History.Intents {
		if i.Kind != flink.IntentSeek || i.HasEnded() {
			continue
		}
		own := rest.claim(func(e Episode) bool { return e.Kind == Restart && e.Restart == i.ID.Restart })
		said := verdict{"In progress", Busy, ""}
		if !i.IsOpen() {
			said = verdict{"Done", Good, ""}
		}
		e := said.entry(Restart, cmp.Or(i.At, f.Job.UpdatedAt), fmt.Sprintf("Request %s: %s.", i.ID, requests.Asks(i)))
		e.By, e.EndedAt = i.Who, i.ClosedAt
		entries = append(entries, e.with(own))
	}
	return entries
}

// askedWithConsent words a version that allows a change of state.
func askedWithConsent(v Version) string {
	var asked string
	if others := v.fieldsBesideConsent(); len(others) > 0 {
		asked = "Changed " + fieldList(others) + ". "
	}
	switch change := v.Allows; {
	case change.State == flink.StateEmpty:
		return asked + "Allowed operators to start empty."
	case change.State == flink.StateKeep:
		return asked + "Allowed the change to keep the state anyway."
	case change.Since != "":
		return asked + "Replayed the sources since " + change.Since + "."
	case change.LoseHistory != "":
		return asked + "Replayed the sources, with a loss of history."
	}
	return asked + "Replayed the sources."
}

func (v Version) fieldsBesideConsent() []string {
	return slices.DeleteFunc(slices.Clone(v.Fields), func(field string) bool { return strings.HasPrefix(field, "spec.stateChange.") })
}

// isAllowedLater reports whether the next version only adds a consent to a refused one, and is not refused itself.
func (f Facts) isAllowedLater(refused Version) bool {
	return slices.ContainsFunc(f.Versions, func(next Version) bool {
		addsOnlyConsent := next.Allows.ID != "" && len(next.fieldsBesideConsent()) == 0
		return next.Generation == refused.Generation+1 && addsOnlyConsent && f.Log.RefusalOf(next.Generation, f.Job) == ""
	})
}

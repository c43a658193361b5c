package timeline

import (
	"cmp"
	"fmt"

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

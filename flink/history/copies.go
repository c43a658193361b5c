package history

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// ForOrder is the copy that an agent gets; nil: it needs none. The names of the hub's users stay at the hub, and so does the path of
// a head that can be old.
func ForOrder(h flink.History) *flink.History {
	if len(h.Intents) == 0 {
		return nil
	}
	h.Head, h.Intents = flink.Head{Kind: h.Head.Kind, Generation: h.Head.Generation}, slices.Clone(h.Intents)
	for n := range h.Intents {
		h.Intents[n].Who = ""
	}
	return &h
}

// ForStatus is the copy that an agent reports. It has only the outcomes of intents, since only the hub opens one.
func ForStatus(h flink.History) *flink.History {
	var closed []flink.Intent
	for _, i := range h.Intents {
		if i.Outcome != flink.IntentOpen {
			closed = append(closed, flink.Intent{
				ID: i.ID, Kind: i.Kind, Term: i.Term, Change: i.Change, For: i.For, Outcome: i.Outcome, ClosedAt: i.ClosedAt,
			})
		}
	}
	h.Intents = closed
	return &h
}

// Heard is a job's history with what an agent has reported. It takes nothing about orders that the hub has not written: an agent
// cannot open an intent, or end one that comes later.
func Heard(j flink.Job, term int32, reported *flink.History) flink.History {
	if reported == nil {
		return j.History
	}
	h := *ForStatus(*reported)
	isAhead := func(generation, restart, ofTerm int32) bool {
		return generation > j.Generation || restart > j.Restart || ofTerm > term
	}
	h.Intents = slices.DeleteFunc(h.Intents, func(i flink.Intent) bool { return i.ID.IsZero() || isAhead(i.ID.Generation, i.ID.Restart, i.Term) })
	h.Versions = slices.DeleteFunc(slices.Clone(h.Versions), func(v flink.Verdict) bool { return isAhead(v.Generation, v.Restart, v.Term) })
	if isAhead(h.Head.Generation, 0, h.Head.Term) {
		h.Head = flink.Head{}
	}
	h.Head.Generation = cmp.Or(h.Head.Generation, j.History.Head.Generation) // no version has run in that cluster yet
	return Merge(j.History, h)
}

// Forgotten is what earlier reports knew, if the newest one knows less; nil: it does not. Each may be nil.
func Forgotten(newest *flink.History, before ...*flink.History) *flink.History {
	var all flink.History
	for _, h := range append(before, newest) {
		if h != nil {
			all = Merge(all, *h)
		}
	}
	if all.Equal(newest) || all.Equal(&flink.History{}) {
		return nil
	}
	return &all
}

// IsAtRest reports whether an agent has read all that the job's last run left. One that reports no history does not say so.
func IsAtRest(reported *flink.History) bool {
	return reported != nil && reported.Head.Kind == flink.HeadKnown && reported.Head.Number == AtItsEnd
}

// Unconfirmed is the head of an order, to an agent that has no run of the job. Only an arrival gives it a state to start from.
func Unconfirmed(told flink.Head) flink.Head {
	if told.Kind == flink.HeadKnown {
		told.Kind = flink.HeadMayBeOlder
	}
	return told
}

package history

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Releases up to eebb9ee4 keep no history. Their orders name one snapshot for the last restart count, and their agents carry that
// out once for each count. This file derives facts from that form, and writes it.

// OfOrder adds what an order says to a history. hasState: the job has a state of its own in the order's term. Otherwise a snapshot
// that a released order names is taken for an arrival.
func OfOrder(h flink.History, o flink.Order, hasState bool, now time.Time) flink.History {
	if o.History != nil {
		return Merge(withoutDerivedConsent(h, *o.History), flink.History{Versions: o.History.Versions, Intents: o.History.Intents})
	}
	asks := o.RestartFrom != "" || o.Unsaved
	if open := OpenIn(h).Restart; !asks || open.ID.Restart != o.Restart {
		h = Close(h, open, flink.IntentOvertaken, now)
	}
	if !asks || !StartOf(h, o.Restart).ID.IsZero() {
		return h
	}
	i := NewStart(o.Restart, o.RestartFrom, flink.IntentByPerson)
	if !hasState && i.From != "" {
		i.By, i.Term = flink.IntentByMove, o.Term
	}
	return With(h, i)
}

// withoutDerivedConsent drops an open consent that the agent has derived from an order without a history, once the hub tells its own
// record of that value. A hub also writes such an order for an agent that it has not heard from since its start.
func withoutDerivedConsent(h, told flink.History) flink.History {
	h.Intents = slices.DeleteFunc(slices.Clone(h.Intents), func(own flink.Intent) bool {
		isDerived := own.IsConsent() && Find(told, own.ID).ID.IsZero()
		hubHasItsValue := slices.ContainsFunc(told.Intents, func(i flink.Intent) bool { return i.IsConsent() && i.Change == own.Change })
		return own.IsOpen() && isDerived && hubHasItsValue
	})
	return h
}

// ArrivesWithoutHead reports whether an order gives a job to a cluster and brings no state. Release 1.0 does so with a stateless job.
func ArrivesWithoutHead(o flink.Order) bool {
	standsBy := slices.ContainsFunc(o.Requests, func(r flink.Request) bool { return r.Verb == flink.StandBy })
	return !standsBy && (o.History == nil || Last(*o.History, flink.Intent.IsArrival).Term != o.Term)
}

// NamedBy is Named for an order of any release.
func NamedBy(o flink.Order) []string {
	return NamedByJob(flink.Job{Restart: o.Restart, RestartFrom: o.RestartFrom, History: *cmp.Or(o.History, &flink.History{})})
}

// NamedByJob is Named for a job that any release has stored.
func NamedByJob(j flink.Job) []string {
	named := Named(j.History, j.Restart)
	if j.RestartFrom != "" && !slices.Contains(named, j.RestartFrom) {
		named = append(named, j.RestartFrom)
	}
	return named
}

// LastNamed is the snapshot that the last order of a job names for a start, also if that start is done; empty: none.
func LastNamed(j flink.Job) string { return j.RestartFrom }

// Released is a job whose released fields say what its history says. said is the last report of its cluster in its term. An intent of
// an earlier count is named again only if that report shows that it was not carried out.
func Released(j flink.Job, said flink.Status) flink.Job {
	open, i := OpenIn(j.History), StartOf(j.History, j.Restart)
	switch {
	case !i.ID.IsZero() && !i.HasEnded():
	case open.Restart.IsOpen() && said.RecordedRestart > open.Restart.ID.Restart:
		i = open.Restart
	default:
		i = flink.Intent{}
	}
	j.RestartFrom, j.Unsaved = cmp.Or(i.From, open.Arrival.From), i.Kind == flink.IntentStartUnsaved
	return j
}

const preflightRefused, startImpossible = "PreflightRefused", "StartImpossible"

// WasRefused reports whether an order was refused while a run was the current one, and after a time. A released agent forgets a
// refusal at the next order, and only its transitions still tell.
func WasRefused(transitions []flink.Transition, run int32, after time.Time) bool {
	return slices.ContainsFunc(transitions, func(t flink.Transition) bool {
		return isRefusal(t.Situation) && t.Run == run && t.At.After(after)
	})
}

func isRefusal(situation string) bool {
	return situation == preflightRefused || situation == startImpossible
}

// OfReport is a job's history with what follows from the report of a released agent in the job's term.
func OfReport(j flink.Job, st flink.Status) flink.History {
	h, open := j.History, OpenIn(j.History)
	isOfEarlierTerm := st.Flink.JobID != "" && st.Flink.JobID != flink.Run{UID: j.UID, Term: st.Term, Run: st.Run}.JobID()
	if isOfEarlierTerm {
		return h
	}
	h = Merge(h, flink.History{Head: headOf(st, h.Head), Versions: verdictsOf(st)})
	if open.Restart.IsOpen() && isRefusal(st.Situation) {
		open.Restart.Change.ID, open.Restart.For = st.RefusedChange.ID, st.RefusedChange.ID
	}
	for _, i := range []flink.Intent{open.Restart, open.Arrival, open.Consent} {
		isRecorded := st.RecordedRestart >= i.ID.Restart && st.RecordedGeneration >= i.ID.Generation
		outcome := outcomeOf(i, h, st)
		if hasArrived := i.IsArrival() && outcome == flink.IntentDone; hasArrived || isRecorded && outcome != flink.IntentOpen {
			h = Close(h, i, outcome, st.AsOf)
		}
	}
	return h
}

func outcomeOf(i flink.Intent, h flink.History, st flink.Status) flink.IntentOutcome {
	hasState := !st.Snapshot.IsZero() || st.State == flink.Finished || st.Restored.Proven
	switch {
	case st.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost:
		return flink.IntentNotKnown
	case i.IsArrival() && hasState:
		return flink.IntentDone
	case i.IsConsent() && st.ObservedGeneration >= i.ID.Generation && st.Flink.Checkpoints > 0:
		return flink.IntentDone
	case !i.IsRestart():
		return flink.IntentOpen
	}
	hasBegun := st.Run > i.AfterRun
	isItsRun := hasBegun && flink.SamePath(cmp.Or(st.Restored.Intended, flink.FromNothing), i.From)
	isRefused := isRefusal(st.Situation) || WasRefused(st.Transitions, st.Run, i.At)
	isUnderWay := st.Condition(flink.ConditionReconciling).Status == flink.True && st.RecordedRestart == i.ID.Restart
	switch {
	case isItsRun && st.Restored.Proven:
		return flink.IntentDone
	case isRefused && hasBegun && i.At.IsZero(): // a released hub has opened it, perhaps long ago
		return flink.IntentNotKnown
	case isRefused && (hasState || h.Head.Kind != flink.HeadNone):
		return flink.IntentLeftOpen
	case hasBegun && !isUnderWay:
		return flink.IntentDone
	}
	return flink.IntentOpen
}

// AtItsEnd is Head.Number of what a run has left.
const AtItsEnd = math.MaxInt64

func headOf(st flink.Status, before flink.Head) flink.Head {
	if st.Run == 0 {
		return flink.Head{}
	}
	head := flink.Head{Snapshot: st.Snapshot.Path, Generation: before.Generation, Term: st.Term, Run: st.Run}
	if st.Restored.Proven {
		head.Generation = st.ObservedGeneration
	}
	if !flink.SamePath(st.Snapshot.Path, st.Restored.Intended) {
		head.Number = st.Snapshot.ID
	}
	if st.State == flink.Suspended || st.State == flink.Finished {
		head.Number = AtItsEnd
	}
	if !st.Snapshot.IsZero() {
		head.Kind = flink.HeadKnown
	} else if st.Condition(flink.ConditionReady).Reason == flink.ReasonNoStateLeft {
		head.Kind = flink.HeadFinished
	}
	return head
}

// verdictsOf has a restart count only for the order that was recorded last.
func verdictsOf(st flink.Status) (all []flink.Verdict) {
	add := func(generation, restart int32, kind flink.VerdictKind) {
		all = append(all, flink.Verdict{Generation: generation, Restart: restart, Kind: kind, Term: st.Term, Run: st.Run})
	}
	for _, generation := range st.Settled {
		add(generation, 0, flink.VersionSettled)
	}
	if st.Restored.Proven && st.State != flink.Failed {
		add(st.ObservedGeneration, 0, flink.VersionRan)
	}
	if st.Condition(flink.ConditionReady).Status == flink.True {
		add(st.RecordedGeneration, st.RecordedRestart, flink.VersionRan)
	} else if isRefusal(st.Situation) {
		add(st.RecordedGeneration, st.RecordedRestart, flink.VersionRefused)
	}
	return all
}

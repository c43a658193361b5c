package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// A history keeps the newest ones of each list, and the last arrival.
const (
	maxVersions = 12
	maxStarts   = 8
	maxConsents = 16
)

// Merge is all that two copies of a job's history know.
func Merge(a, b flink.History) flink.History {
	versions := union(a.Versions, b.Versions, compareVersions, laterVerdict)
	intents := union(a.Intents, b.Intents, compareIntents, joinIntents)
	closeOvertaken(intents)
	return flink.History{
		Head:     slices.MaxFunc([]flink.Head{a.Head, b.Head}, compareHeads),
		Versions: versions[max(0, len(versions)-maxVersions):],
		Intents:  newestIntents(intents),
	}
}

// union is a new sorted list, in which join has made one of all items that compare as equal.
func union[T any](a, b []T, compare func(a, b T) int, join func(a, b T) T) (joined []T) {
	all := slices.Concat(a, b)
	slices.SortFunc(all, compare)
	for _, item := range all {
		if last := len(joined) - 1; last >= 0 && compare(joined[last], item) == 0 {
			joined[last] = join(joined[last], item)
		} else {
			joined = append(joined, item)
		}
	}
	return joined
}

// byRank compares words by their place in a list. Those of a later release come right after the empty one.
func byRank[T ~string](a, b T, ranks ...T) int {
	return cmp.Or(cmp.Compare(slices.Index(ranks, a), slices.Index(ranks, b)), cmp.Compare(a, b))
}

func compareHeads(a, b flink.Head) int {
	return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Run, b.Run), cmp.Compare(a.Number, b.Number),
		byRank(a.Kind, b.Kind, flink.HeadEmptied, flink.HeadKnown, flink.HeadMayBeOlder, flink.HeadFinished),
		cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Snapshot, b.Snapshot), compareFlags(a.Forgone, b.Forgone))
}

// compareFlags has the set one last.
func compareFlags(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func compareVersions(a, b flink.Verdict) int {
	return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Restart, b.Restart), cmp.Compare(a.Tuned, b.Tuned))
}

// laterVerdict is that of the later run. A version that has settled stays one to return to.
func laterVerdict(a, b flink.Verdict) flink.Verdict {
	order := byRank(a.Kind, b.Kind, flink.VersionRan, flink.VersionRefused, flink.VersionSettled)
	if (a.Kind == flink.VersionSettled) == (b.Kind == flink.VersionSettled) {
		order = cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Run, b.Run), order)
	}
	if order < 0 {
		return b
	}
	return a
}

func compareIntents(a, b flink.Intent) int {
	return cmp.Or(cmp.Compare(a.ID.Restart, b.ID.Restart), cmp.Compare(a.ID.Generation, b.ID.Generation))
}

// joinIntents fills each field that one copy lacks.
func joinIntents(a, b flink.Intent) flink.Intent {
	if byRank(a.Outcome, b.Outcome, flink.IntentOvertaken, flink.IntentNotKnown, flink.IntentWithdrawn, flink.IntentLeftOpen,
		flink.IntentRefused, flink.IntentDone, flink.IntentTakenBack) < 0 {
		a.Outcome = b.Outcome
	}
	// The copy of an earlier agent lacks LoseHistory.
	if a.Change != b.Change && cmp.Or(cmp.Compare(a.Change.LoseHistory, b.Change.LoseHistory), cmp.Compare(a.Change.String(), b.Change.String())) < 0 {
		a.Change = b.Change
	}
	a.Kind, a.From, a.Term, a.For, a.SQL = max(a.Kind, b.Kind), max(a.From, b.From), max(a.Term, b.Term), max(a.For, b.For), max(a.SQL, b.SQL)
	a.Seek = flink.Seek{Source: max(a.Seek.Source, b.Seek.Source), To: max(a.Seek.To, b.Seek.To), Skips: max(a.Seek.Skips, b.Seek.Skips)}
	a.By, a.Who, a.AfterRun = max(a.By, b.By), max(a.Who, b.Who), max(a.AfterRun, b.AfterRun)
	a.At, a.ClosedAt = earlier(a.At, b.At), earlier(a.ClosedAt, b.ClosedAt)
	return a
}

func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// closeOvertaken leaves at most one consent, one restart and one arrival open. So an intent that a copy has dropped cannot come back open.
func closeOvertaken(all []flink.Intent) {
	for n, i := range all {
		if i.IsOpen() && slices.ContainsFunc(all, func(other flink.Intent) bool { return overtakes(other, i) }) {
			all[n].Outcome = flink.IntentOvertaken
		}
	}
}

// overtakes reports whether an intent is a later one of the same sort, or a start that has replaced what the other would start from.
func overtakes(later, i flink.Intent) bool {
	bringsItsState := later.IsArrival() && i.Kind == flink.IntentSeek
	if later.IsConsent() != i.IsConsent() || bringsItsState {
		return false
	}
	hasStarted := later.Outcome == flink.IntentDone || later.Outcome == flink.IntentTakenBack
	hasReplacedState := !i.IsConsent() && hasStarted && later.ID.Restart >= i.ID.Restart
	return hasReplacedState || later.IsArrival() == i.IsArrival() && compareIntents(later, i) > 0
}

func newestIntents(all []flink.Intent) (kept []flink.Intent) {
	consents, restarts, arrivals := maxConsents, maxStarts, 1
	for _, i := range slices.Backward(all) {
		room := &restarts
		if i.IsConsent() {
			room = &consents
		} else if i.IsArrival() {
			room = &arrivals
		}
		if *room--; *room >= 0 {
			kept = append(kept, i)
		}
	}
	slices.Reverse(kept)
	return kept
}

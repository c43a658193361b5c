package history

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// NewStart is the intent of a restart count. from is a snapshot, flink.FromNothing, or empty for a restart without a savepoint.
func NewStart(restart int32, from string, by flink.IntentOrigin) flink.Intent {
	i := flink.Intent{ID: flink.IntentID{Restart: restart}, Kind: flink.IntentStartFrom, From: from, By: by}
	if from == "" {
		i.Kind = flink.IntentStartUnsaved
	} else if flink.IsNothing(from) {
		i.Kind = flink.IntentStartEmpty
	}
	return i
}

// With is a history that has an intent, or knows more of it.
func With(h flink.History, i flink.Intent) flink.History {
	if i.ID.IsZero() {
		return h
	}
	i.At, i.ClosedAt = i.At.UTC(), i.ClosedAt.UTC()
	return Merge(h, flink.History{Intents: []flink.Intent{i}})
}

// Close records what came of an intent. The zero intent changes nothing.
func Close(h flink.History, i flink.Intent, outcome flink.IntentOutcome, at time.Time) flink.History {
	i.Outcome, i.ClosedAt = outcome, at
	return With(h, i)
}

// Last is the newest intent of some sort; zero: there is none.
func Last(h flink.History, is func(flink.Intent) bool) flink.Intent {
	for _, i := range slices.Backward(h.Intents) {
		if is(i) {
			return i
		}
	}
	return flink.Intent{}
}

// Find is the intent with an id; zero: the history does not have it.
func Find(h flink.History, id flink.IntentID) flink.Intent {
	return Last(h, func(i flink.Intent) bool { return i.ID == id })
}

// LastStart is the newest restart or arrival.
func LastStart(h flink.History) flink.Intent {
	return Last(h, func(i flink.Intent) bool { return !i.IsConsent() })
}

// StartOf is the newest intent of a restart count; zero: that was a plain restart.
func StartOf(h flink.History, restart int32) flink.Intent {
	return Last(h, func(i flink.Intent) bool { return !i.IsConsent() && i.ID.Restart == restart })
}

// Named are the snapshots that a job needs for its intents: those of the open ones, and that of its last restart count.
func Named(h flink.History, restart int32) (paths []string) {
	for _, i := range h.Intents {
		if i.From != "" && (i.IsOpen() || i.ID.Restart == restart) {
			paths = append(paths, i.From)
		}
	}
	return paths
}

// Restarted ends what a new restart overtakes: the restart before it, and a consent that the spec no longer has.
func Restarted(h flink.History, spec flink.Spec, at time.Time) flink.History {
	open := OpenIn(h)
	if open.Consent.Change != spec.StateChange {
		h = Close(h, open.Consent, flink.IntentOvertaken, at)
	}
	return Close(h, open.Restart, flink.IntentOvertaken, at)
}

// Undeleted is the history with which a deleted job comes back. Its consents stay used, below its first generation.
func Undeleted(deleted flink.History) (h flink.History) {
	h.Head.Generation = 1
	for n, i := range deleted.Intents {
		if i.IsConsent() {
			i.ID.Generation = int32(n - len(deleted.Intents))
			h = Close(With(h, i), i, flink.IntentOvertaken, i.ClosedAt)
		}
	}
	return h
}

// IsUndeleted reports whether a job has come back from a deletion with its state.
func IsUndeleted(h flink.History) bool {
	return slices.ContainsFunc(h.Intents, func(i flink.Intent) bool {
		return i.By == flink.IntentByUndelete || i.By == flink.IntentByUndeleteInDoubt
	})
}

// RanOnlyBeforeDeletion reports whether the first generation of an undeleted job still has its state, and has not been tried since.
func RanOnlyBeforeDeletion(h flink.History) bool {
	isJudged := slices.ContainsFunc(h.Versions, func(v flink.Verdict) bool { return v.Generation == 1 })
	return IsUndeleted(h) && h.Head.Generation == 1 && !isJudged
}

// Arrived records the state that a term begins with. An arrival without From says that the job has none.
func Arrived(h flink.History, arrival flink.Intent) flink.History {
	return Record(Local{History: h}, Ordered{Arrival: arrival}).History
}

// NamesOnlyState reports whether the open restart names a snapshot for a job that has no other state.
func NamesOnlyState(h flink.History) bool {
	open := OpenIn(h)
	return open.Restart.Kind == flink.IntentStartFrom && !open.Arrival.IsOpen() && h.Head.Kind == flink.HeadNone
}

// Corrected records that a person has named another state than the open arrival. Unless that is the job's own for certain, the
// job does not fall back on it.
func Corrected(h flink.History, from string) flink.History {
	arrival := OpenIn(h).Arrival
	isUnproven := arrival.By == flink.IntentByPerson || arrival.By == flink.IntentByUndeleteInDoubt && !flink.SamePath(arrival.From, from)
	if !isUnproven || from == "" {
		return h
	}
	arrival.Kind = flink.IntentStateNotKnown
	return With(h, arrival)
}

// HasOnlyAChoice reports whether the head is what a person chose for a failover, and no version has run with it.
func HasOnlyAChoice(h flink.History) bool {
	arrival := Last(h, flink.Intent.IsArrival)
	hasRun := slices.ContainsFunc(h.Versions, func(v flink.Verdict) bool { return v.Term >= arrival.Term && v.Kind != flink.VersionRefused })
	return arrival.By == flink.IntentByPerson && flink.SamePath(arrival.From, h.Head.Snapshot) && !hasRun
}

// IsCalledOff reports whether a restart count asks for nothing any more, not even for a new run.
func IsCalledOff(h flink.History, restart int32) bool {
	calledOff := []flink.IntentOutcome{flink.IntentWithdrawn, flink.IntentLeftOpen, flink.IntentRefused, flink.IntentTakenBack}
	return slices.Contains(calledOff, StartOf(h, restart).Outcome)
}

// HasSavedIn reports whether the job has another state than the one that a term began with.
func HasSavedIn(h flink.History, term int32) bool {
	return h.Head.Term >= term && h.Head.Snapshot != "" && !flink.SamePath(h.Head.Snapshot, Last(h, flink.Intent.IsArrival).From)
}

// IsFromBackup reports whether what a cluster said in a term is from before the job was accepted. Its snapshot is then not the job's
// state, since a term that the hub has forgotten may have saved a newer one.
func IsFromBackup(h flink.History, term int32) bool { return term < lastAcceptance(h).Term }

// WithoutBackupHead drops a head from before the job was accepted. A hub that is restored once more has that head again.
func WithoutBackupHead(h flink.History) flink.History {
	if !IsFromBackup(h, h.Head.Term) {
		return h
	}
	return Arrived(h, lastAcceptance(h))
}

func lastAcceptance(h flink.History) flink.Intent {
	return Last(h, func(i flink.Intent) bool { return i.By == flink.IntentByRecover })
}

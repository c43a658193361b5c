package history

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Local is a history as one hub or one agent has it. Its head is the job's own state, which a run replaces only when it saves or
// settles.
type Local struct {
	flink.History
	Attempt Attempt // only an agent has one
}

// Attempt is a run that has started from what a restart names, and has neither saved nor settled. The zero value is none.
type Attempt struct {
	By         flink.IntentID
	From       string // a snapshot, or flink.FromNothing
	Generation int32
}

// Shared is the history that Next reads and that others are told. Its head is what the job works from, so that of an attempt.
func (l Local) Shared() flink.History {
	if !l.Attempt.By.IsZero() {
		l.Head = startingFrom(l.Head, l.Attempt.From)
	}
	return l.History
}

// CanGiveUp reports whether there is an attempt, and the job has a state of its own to go back to.
func (l Local) CanGiveUp() bool { return !l.Attempt.By.IsZero() && l.Head.Kind == flink.HeadKnown }

// Event is a fact about a job's state.
type Event interface{ record(Local) Local }

// Record adds a fact to a history. Nothing else changes the head, but for Merge, which takes the later one of two.
func Record(l Local, e Event) Local { return e.record(l) }

// startingFrom is a head with another state: a snapshot, or flink.FromNothing.
func startingFrom(head flink.Head, from string) flink.Head {
	head.Kind = flink.HeadKnown
	head.Snapshot = from
	head.Forgone = false
	if flink.IsNothing(from) {
		head.Kind = flink.HeadEmptied
		head.Snapshot = ""
	}
	return head
}

// keepAttempt makes what the job works from its own state.
func keepAttempt(l Local) Local { return Local{History: l.Shared()} }

// withoutState is a head of which nothing is left to start from.
func withoutState(head flink.Head) flink.Head {
	if head.Kind != flink.HeadNone && head.Kind != flink.HeadEmptied {
		head.Kind = flink.HeadFinished
	}
	head.Snapshot = ""
	head.Forgone = false
	return head
}

// Ordered says that the hub has given the job to a cluster. An arrival without From says that the job has no state.
type Ordered struct{ Arrival flink.Intent }

func (e Ordered) record(l Local) Local {
	l.Head = flink.Head{Term: e.Arrival.Term, Generation: l.Head.Generation}
	if e.Arrival.From == "" && e.Arrival.Kind != flink.IntentStateNotKnown {
		return l
	}
	if e.Arrival.Kind == flink.IntentStartFrom {
		l.Head = startingFrom(l.Head, e.Arrival.From)
	}
	l.History = With(l.History, e.Arrival)
	return l
}

// Prepared says that an agent has made the next run. An arrival is done with that. A restart is not, until its run has started.
type Prepared struct {
	Term, Generation int32
	Before           flink.Head // what the agent has told of the job's state until now
	At               time.Time
}

func (e Prepared) record(l Local) Local {
	naming := OpenIn(l.History).Naming()
	hasOvertakenChoice := naming.IsRestart() && HasOnlyAChoice(flink.History{Head: e.Before, Versions: l.Versions, Intents: l.Intents})
	// The failure of another version or of another restart must not take an attempt back.
	if buildsOnAttempt := naming.IsOpen() || l.Attempt.Generation != e.Generation; buildsOnAttempt {
		l = keepAttempt(l)
	}
	mayHaveRunElsewhere := l.Head.Term != e.Term
	l.Head.Term = e.Term
	l.Head.Generation = e.Before.Generation
	switch {
	case naming.IsArrival():
		l.Head = startingFrom(l.Head, stateNamedBy(naming))
		l.History = Close(l.History, naming, flink.IntentDone, e.At)
	case naming.IsOpen() && (hasOvertakenChoice || e.Before.Kind == flink.HeadMayBeOlder):
		l.Head = e.Before
		return Lost{}.record(l)
	case l.Head.Kind == flink.HeadMayBeOlder, l.Head.Forgone && mayHaveRunElsewhere:
		l.Head = withoutState(l.Head)
	case e.Before.Kind == flink.HeadEmptied && l.Attempt.By.IsZero():
		l.Head = startingFrom(l.Head, flink.FromNothing)
	}
	return l
}

func stateNamedBy(i flink.Intent) string {
	if flink.IsNothing(i.From) {
		return flink.FromNothing
	}
	return flink.NormalizePath(i.From)
}

// Started says that a run has carried out a restart, even one that was withdrawn meanwhile.
type Started struct {
	By               flink.IntentID
	Term, Generation int32
	At               time.Time
}

func (e Started) record(l Local) Local {
	restart, arrival := Find(l.History, e.By), OpenIn(l.History).Arrival
	l.History = Close(l.History, restart, flink.IntentDone, e.At)
	if restart.From == "" {
		return l
	}
	if arrival.IsOpen() && arrival.Term <= e.Term {
		l.History = Close(l.History, arrival, flink.IntentOvertaken, e.At)
		l.Head = withoutState(l.Head)
		if arrival.Kind == flink.IntentStartFrom {
			l.Head = startingFrom(l.Head, stateNamedBy(arrival))
		}
	}
	l.Attempt = Attempt{By: e.By, From: stateNamedBy(restart), Generation: e.Generation}
	return l
}

// Restored says that a run works, and has saved nothing yet.
type Restored struct {
	From string // empty: it has started without state
}

func (e Restored) record(l Local) Local {
	works := l.Shared().Head
	hasState := works.Kind == flink.HeadKnown
	switch {
	case e.From == "" && hasState:
		l = keepAttempt(l)
		l.Head.Forgone = true
	case e.From == "", hasState && !works.Forgone && flink.SamePath(works.Snapshot, e.From):
	default:
		return Saved{Snapshot: e.From}.record(l)
	}
	return l
}

// Saved says that a run has completed a snapshot, and has committed its output with it.
type Saved struct{ Snapshot string }

func (e Saved) record(l Local) Local {
	l.Head = startingFrom(l.Head, e.Snapshot)
	l.Attempt = Attempt{}
	return l
}

// Settled says that a run has worked for so long that the job does not go back behind it.
type Settled struct{}

func (Settled) record(l Local) Local {
	l = keepAttempt(l)
	if l.Head.Forgone {
		l.Head = withoutState(l.Head)
	}
	return l
}

// Finished says that nothing is left to start from, although the job may have had state.
type Finished struct{}

func (Finished) record(l Local) Local {
	l = keepAttempt(l)
	l.Head = withoutState(l.Head)
	return l
}

// GivenUp says that an attempt has failed for good. The head needs no undoing, and nothing changes unless CanGiveUp.
type GivenUp struct{ At time.Time }

func (e GivenUp) record(l Local) Local {
	if !l.CanGiveUp() {
		return l
	}
	return Local{History: Close(l.History, Find(l.History, l.Attempt.By), flink.IntentTakenBack, e.At)}
}

// Returned says that the next run is of a version with state, after a stateless one that has saved nothing.
type Returned struct{}

func (Returned) record(l Local) Local {
	l.Head.Forgone = false
	return l
}

// Lost says that the job may have saved more than is known.
type Lost struct{}

func (Lost) record(l Local) Local {
	l.Head.Kind = flink.HeadMayBeOlder
	return l
}

// Numbered says which run the head is of, and how far that has come. It lets Merge order the heads of a job.
type Numbered struct {
	Run        flink.Run
	Number     int64 // of its newest checkpoint, or AtItsEnd
	Generation int32 // of its version; 0: that is not known to have run
}

func (e Numbered) record(l Local) Local {
	l.Head.Term = e.Run.Term
	l.Head.Run = e.Run.Run
	l.Head.Number = e.Number
	if e.Generation != 0 {
		l.Head.Generation = e.Generation
	}
	return l
}

package history

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Open are the intents that can still act; a zero one: there is none.
type Open struct{ Restart, Arrival, Consent flink.Intent }

// OpenIn is the part of Next that does not depend on the order.
func OpenIn(h flink.History) (open Open) {
	for _, i := range h.Intents {
		switch {
		case !i.IsOpen():
		case i.IsConsent():
			open.Consent = i
		case i.IsArrival():
			open.Arrival = i
		default:
			open.Restart = i
		}
	}
	return open
}

// For leaves out an arrival that a version does not start from. A stateless one starts from it only if a person has chosen it.
func (o Open) For(spec flink.Spec) Open {
	if !spec.Stateful() && !isChoice(o.Arrival) {
		o.Arrival = flink.Intent{}
	}
	return o
}

func isChoice(arrival flink.Intent) bool {
	return arrival.By == flink.IntentByPerson && arrival.Kind != flink.IntentStateNotKnown
}

// Naming is the intent that names the state of the next run; zero: none does.
func (o Open) Naming() flink.Intent {
	if o.Restart.From != "" {
		return o.Restart
	}
	if o.AwaitsPerson() {
		return flink.Intent{}
	}
	return o.Arrival
}

// AwaitsPerson reports whether the job has arrived without a known state, and no restart names one.
func (o Open) AwaitsPerson() bool {
	return o.Arrival.Kind == flink.IntentStateNotKnown && o.Restart.From == ""
}

// ArrivalPath is the snapshot that the job starts from if its restart ends; empty: no arrival names one.
func (o Open) ArrivalPath() string { return Open{Arrival: o.Arrival}.NamedPath() }

// NamedPath is the snapshot of that intent; empty: it names none.
func (o Open) NamedPath() string {
	if from := o.Naming().From; from != "" && !flink.IsNothing(from) {
		return flink.NormalizePath(from)
	}
	return ""
}

// Basis is why a run starts from some state.
type Basis int

// The bases, in the order in which Next asks for them.
const (
	ByIntent  Basis = iota // see Open.Naming
	Emptied                // a person has given up the job's state, and it has saved nothing since
	ByMode                 // a stateless job starts empty with each generation
	FromHead               // the job's newest state
	NoneLeft               // a stateless job has no state left, and needs none
	AskPerson              // no run starts until a person names a state
	FromSpec               // spec.startFrom
	FirstRun               // the job has no state yet
)

// Start says how the next run of a job starts.
type Start struct {
	Open
	Basis Basis
	From  string // empty: without state
	// Verdict is what came of the order's own version; empty: it has not been judged.
	Verdict flink.VerdictKind
	Ran     int32 // the generation that ran last with the job's state; 0: not known
	Worked  int32 // the newest generation before the order's that ran, and was not given up; 0: none is known
}

// Next says how the next run of an order starts. It reads Generation, Restart and Spec of the order.
func Next(h flink.History, o flink.Order) Start { return NextAfter(h, h.Head.Generation, o) }

// NextAfter is Next for an agent that knows better which generation the run follows.
func NextAfter(h flink.History, ran int32, o flink.Order) Start {
	s := Start{Open: OpenIn(h).For(o.Spec), Ran: ran}
	s.Basis, s.From = stateOf(h, s, o)
	for _, v := range slices.Backward(h.Versions) {
		if s.Verdict == "" && v.Generation == o.Generation && v.Restart == o.Restart {
			s.Verdict = v.Kind
		}
		if v.Generation < o.Generation && v.Kind != flink.VersionRefused {
			s.Worked = max(s.Worked, v.Generation)
		}
	}
	if o.Generation > 1 && RanOnlyBeforeDeletion(h) {
		s.Worked = max(s.Worked, 1)
	}
	return s
}

// Present is the generation that a rollback takes for a job's present version. Until the order's has taken over, the history tells:
// the run that the job's status shows may have saved nothing.
func (s Start) Present(observed, ordered int32) int32 {
	if s.Ran > 0 && observed < ordered {
		return s.Ran
	}
	return observed
}

// NextOf is Next for a job as the hub has it.
func NextOf(j flink.Job) Start {
	return Next(j.History, flink.Order{Generation: j.Generation, Restart: j.Restart, Spec: j.Spec})
}

func stateOf(h flink.History, s Start, o flink.Order) (Basis, string) {
	head, open := h.Head, s.Open
	stateless, isNewGeneration := !o.Spec.Stateful(), s.Ran != 0 && s.Ran != o.Generation
	switch {
	case open.Naming().IsOpen():
		return ByIntent, open.NamedPath()
	case open.AwaitsPerson():
		return AskPerson, ""
	case head.Kind == flink.HeadEmptied:
		return Emptied, ""
	case stateless && (isNewGeneration || head.Forgone || HasOnlyItsArrival(h)):
		return ByMode, ""
	case head.Kind == flink.HeadKnown:
		return FromHead, head.Snapshot
	case head.Kind != flink.HeadNone && stateless:
		return NoneLeft, ""
	case head.Kind != flink.HeadNone:
		return AskPerson, ""
	case o.Spec.StartFrom.Snapshot != "":
		return FromSpec, flink.NormalizePath(o.Spec.StartFrom.Snapshot)
	}
	return FirstRun, ""
}

// HasOnlyItsArrival reports whether the job's state is still what a move, a failover or an undelete has brought along.
func HasOnlyItsArrival(h flink.History) bool {
	arrival := Last(h, flink.Intent.IsArrival)
	named := Last(h, func(i flink.Intent) bool { return i.IsRestart() && i.From != "" && i.Outcome == flink.IntentDone })
	isHead := arrival.From != "" && flink.SamePath(arrival.From, h.Head.Snapshot) && named.ID.Restart < arrival.ID.Restart
	return !isChoice(arrival) && (arrival.IsOpen() || isHead)
}

// FindOwnState returns the state that a job without a run takes along: a snapshot, flink.FromNothing, or empty if it has none yet.
// If that is not known for certain, it returns the last one seen.
func FindOwnState(h flink.History) (from string, isKnown bool) {
	if arrival := OpenIn(h).Arrival; arrival.IsOpen() {
		return arrival.From, arrival.Kind != flink.IntentStateNotKnown
	}
	switch h.Head.Kind {
	case flink.HeadNone:
		return "", true
	case flink.HeadEmptied:
		return flink.FromNothing, true
	case flink.HeadFinished:
		return "", false
	default:
		return h.Head.Snapshot, IsAtRest(&h)
	}
}

// Judged is a history with a verdict.
func Judged(h flink.History, v flink.Verdict) flink.History {
	if slices.ContainsFunc(h.Versions, func(have flink.Verdict) bool { return compareVersions(have, v) == 0 && laterVerdict(have, v) == have }) {
		return h
	}
	return Merge(h, flink.History{Versions: []flink.Verdict{v}})
}

// IsGivenUp reports whether a version was refused, and has not run since.
func IsGivenUp(h flink.History, version flink.Verdict) bool {
	return slices.ContainsFunc(h.Versions, func(v flink.Verdict) bool { return compareVersions(v, version) == 0 && v.Kind == flink.VersionRefused })
}

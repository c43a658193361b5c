package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Versions is what is known of the versions of the job.
type Versions struct {
	Wanted  Wanted          // the one that was asked for last, and that failures are counted for
	Retried Wanted          // one that could not start here, and is tried again unasked since the place gives something else
	Refused *RefusedRecord  // one that cannot start; nothing is tried until it changes or a restart is asked
	Stable  *StableRecord   `json:",omitempty"` // the last one that settled
	Settled []int32         `json:",omitempty"` // generations that ever did, at most flink.MaxSettled
	Writer  *SQLWriter      `json:",omitempty"` // until the version that took its state has settled
	Resume  Resume          `json:",omitzero"`
	Bases   []PastBase      `json:",omitempty"` // by generation
	Dropped []DroppedDigest `json:",omitempty"` // at most maxDropped, the newest last
	// History has of its head only what the job's snapshot cannot say: see head.go.
	History flink.History `json:",omitzero"`
	// Predecessor has the job's state, until a later version has saved; nil: that is Stable, or the current run's.
	Predecessor *Version `json:",omitempty"`
}

// Wanted names what a person asked for last: a new one is tried at once.
type Wanted struct {
	Generation int32
	Restart    int32
	Tuned      int32 `json:",omitzero"` // version of the overrides, see flink.Tuning: what an agent decided is no fault of the generation
}

// Version is what a person asked for at one time, and the spec that follows from it.
type Version struct {
	Wanted
	Spec flink.Spec
}

// wanted is the version that the next run is started from.
func (p *facts) wanted() Version {
	switch c := p.m.Current; {
	case p.returns():
		return p.resealed(p.before())
	case p.goesOn(), p.keepsEvictedVersion():
		return p.resealed(c.version())
	}
	return Version{p.asked(), p.order.Spec}
}

// asked is what is asked for now.
func (p *facts) asked() Wanted {
	return Wanted{Generation: p.order.Generation, Restart: p.order.Restart, Tuned: p.m.Tuning.Version}
}

// version is what a run was started from, with the slots that its job was seen to need.
func (c *RunRecord) version() Version {
	spec := c.Spec
	spec.Slots = needs(c.Groups, spec)
	return Version{c.startedAs(), spec}
}

func (c *RunRecord) startedAs() Wanted {
	return Wanted{Generation: c.Generation, Restart: c.Restart, Tuned: c.Tuned}
}

// goesOn reports whether the current run is over, unasked, and its spec is to run
// again because the order's cannot start: a bad edit stops no healthy stream, not
// even one that has to be healed meanwhile.
func (p *facts) goesOn() bool {
	c := p.m.Current
	if p.returns() {
		return true
	}
	if c == nil || c.End == nil || !p.refused() || !p.differs(c) || !c.Good && !p.isInterruptedReturn(c) {
		return false
	}
	if p.namesStart() && p.m.Refused.needsSnapshot() {
		return false // no version has a state to start from
	}
	if c.End.Kind == EndStopped && c.Replaced || p.isHopeless(c) || p.keepsEvictedVersion() && c.End.Kind != EndFinished {
		return true // stopped only to be replaced, or tried again
	}
	return c.End.Kind == EndLost || c.End.Kind == EndFailed || c.End.Kind == EndAbandoned
}

// outdated reports whether a run is to be replaced: the order asks for something else, and that can start.
func (p *facts) outdated(r *RunRecord) bool {
	return (p.differs(r) || r.Intents.Start != p.open().Restart.ID || p.restoresTooStrictly(r)) && !p.refused()
}

// restoresTooStrictly reports whether a run was submitted without spec.allowNonRestoredState, which the order has now. Its failure
// would say nothing of the order.
func (p *facts) restoresTooStrictly(r *RunRecord) bool {
	return r.Phase == PhaseSubmitted && p.order.Spec.AllowNonRestoredState && !r.Spec.AllowNonRestoredState
}

// differs reports whether a run was started from something else than the order now asks for.
func (p *facts) differs(r *RunRecord) bool {
	return r.Run.Term != p.order.Term || r.Restart != p.order.Restart || flink.NeedsNewRun(r.Spec, p.order.Spec)
}

// refused reports whether the order's generation is known to be unable to start.
func (p *facts) refused() bool {
	f := p.m.Refused
	return f != nil && Wanted{f.Generation, f.Restart, f.Tuned} == p.asked()
}

// fresh reports whether the order is the user's word to start empty: a change of
// the spec, or a resume, with upgradeMode stateless.
func (p *facts) fresh() bool {
	c := p.m.Current
	return !p.order.Spec.Stateful() && c != nil && c.Generation != p.order.Generation && !p.goesOn()
}

// wordGone reports whether a run whose job is not handed in yet would start empty
// on a word of the user that stands no more: upgradeMode was stateless then. A run
// of an older spec that goes on keeps that spec's word.
func (p *facts) wordGone(r *RunRecord) bool {
	startsEmptyByMode := r.Intended == "" && p.open().Restart.Kind != flink.IntentStartEmpty
	return startsEmptyByMode && p.m.HadSnapshot && r.Spec.Stateful()
}

// newRun hands out the next run number and records the intent to start it.
func (p *ledger) newRun() *RunRecord {
	if p.m.Term != p.order.Term {
		p.m.Term, p.m.LastRun = p.order.Term, 0
	}
	p.m.LastRun++
	p.m.Place = p.seen.Room.Place
	v, c := p.wanted(), p.m.Current
	good := c != nil && c.Good && !flink.NeedsNewRun(c.Spec, v.Spec) || p.returns() && p.stableWorksHere()
	unasked := good && (p.returns() || c.Restart == v.Restart && (c.Phase == PhaseProven || c.Unasked))
	v.Spec.Base = v.Spec.Base.With(p.seen.Room.BaseFor(v.Spec))
	var progress Progress
	if unasked {
		progress = c.Progress
	}
	var learned Lessons
	if c != nil {
		learned = Lessons{Groups: c.Groups, Elsewhere: c.Elsewhere}
	}
	return &RunRecord{
		Run:        flink.Run{UID: p.order.UID, Term: p.order.Term, Run: p.m.LastRun},
		Generation: v.Generation, Restart: v.Restart, Tuned: v.Tuned, Spec: v.Spec, Good: good, Intents: p.intentsFor(v.Spec),
		Unasked: unasked, Phase: PhaseWarming, Since: p.now, PhaseSince: p.now, Equipment: p.seen.Room.Equipment,
		Progress: progress, Crashes: crashesBefore(c), Lessons: learned,
	}
}

// refuse records that the order's generation cannot start. r is the run that told,
// nil for none.
func (p *ledger) refuse(r *RunRecord, reason string, e flink.Explanation) {
	var told flink.Run
	ended := p.endRestart(flink.IntentRefused)
	if r != nil {
		r.Good, told = false, r.Run
		p.forgetFailedPredecessor(r)
	}
	if image := p.newDefaultImage(); image != "" && reason != cannotReturn { // that repeats the refusal before it
		e = followedBy(e, ownWords(withNewImage, image)) // not known to be the cause
	}
	e = p.withEndedSeek(e, ended)
	p.m.Refused = &RefusedRecord{
		Run: told, Ended: ended,
		Generation: p.order.Generation, Restart: p.order.Restart, Tuned: p.m.Tuning.Version,
		Reason: reason, Message: e.Detail, At: p.now, Gives: p.seen.Room.Gives,
		Explanation: &flink.Explanation{Why: e.Why, Quote: e.Quote, Remedies: e.Remedies},
	}
}

// ofPlace reports whether something else at the place may cure what was refused: an image, a setting, credentials. Not so
// where a person has to say which state the job goes on from.
func (f *RefusedRecord) ofPlace() bool {
	switch f.Reason {
	case "RestoredWrong", "SnapshotMissing", "MaxParallelism", stateRefused, inFlightRefused, formatRefused, snapshotDamaged,
		rolledBack, cannotReturn, "SeveralJobs", flink.ReasonRecordLost, string(flink.RefusedNoRoom):
		return false
	}
	return true
}

// needsSnapshot reports whether no other version helps: a person has to say from which state the job continues.
func (f *RefusedRecord) needsSnapshot() bool {
	return f.Reason == "RestoredWrong" || f.Reason == "SnapshotMissing"
}

// resetForOrder drops what was held against an older order, or against a place that
// was smaller, and lets a run of an equal spec stand for the new generation.
func (p *ledger) resetForOrder() {
	if w := p.asked(); p.m.Wanted != w {
		if w.Restart != p.m.Wanted.Restart {
			p.m.Dropped = nil // the registry may have them again
		}
		p.m.Wanted = w
		p.m.Starts = Starts{}
	}
	if f := p.m.Refused; f != nil {
		total := p.seen.Room.MemoryTotal
		fits := total <= 0 || p.order.Spec.MemoryBytes() <= total
		gives := p.seen.Room.Gives
		switch {
		case !p.refused() || f.Reason == string(flink.RefusedNoRoom) && fits:
			p.m.Refused = nil
		case f.ofPlace() && gives != "" && gives != f.Gives:
			p.m.Refused, p.m.Retried = nil, p.m.Wanted
			p.m.Failures, p.m.RetryAt = 0, time.Time{}
		case p.retryDue():
			p.m.Refused, p.m.Retried, p.m.RetryAt = nil, p.m.Wanted, time.Time{}
		}
	}
	c := p.m.Current
	if c == nil || c.End != nil && c.End.Kind != EndFinished {
		return
	}
	if p.skipEndedRestarts(c); c.startedAs() != p.asked() && !p.differs(c) && !p.restoresTooStrictly(c) {
		slots := c.Spec.Slots
		if c.StartLines == nil && c.Spec.SQL != p.order.Spec.SQL {
			c.StartLines = flink.StatementLines(c.Spec.SQL)
		}
		c.Generation, c.Tuned, c.Spec = p.order.Generation, p.m.Tuning.Version, p.order.Spec
		c.Spec.Slots = slots
	}
}

// RefusedRecord is a generation that cannot start, and why.
type RefusedRecord struct {
	Generation int32
	Restart    int32
	Tuned      int32  `json:",omitzero"` // see Wanted
	Reason     string // condition reason
	Gives      string // what the place gave to runs then, see flink.Room: with something else it may start
	Message    string
	At         time.Time
	Run        flink.Run `json:",omitzero"` // that showed it; zero: none did
	RetryAt    time.Time `json:",omitzero"` // not zero: its cause can pass, see retryAt
	Beside     bool      `json:",omitzero"` // with RetryAt: it failed beside a run that works
	// Misfit is set if Flink has found that Run cannot take the job's state.
	Misfit bool `json:",omitzero"`
	// LacksOwnSnapshot is set if the job's own snapshot is missing or unreadable, and not one that a restart names.
	LacksOwnSnapshot bool `json:",omitzero"`
	// Ended is the restart that has ended by it; zero: none has.
	Ended flink.IntentID `json:",omitzero"`
	// Change is set if it is refused because of the job's state.
	Change flink.RefusedChange `json:",omitzero"`
	// Verdict is what the order would do with the job's state; nil: it is refused for another reason, or by an older launcher.
	Verdict *flink.StateVerdict `json:",omitzero"`
	// Explanation has the parts of Message; nil: a released agent recorded it. It is never changed.
	Explanation *flink.Explanation `json:",omitzero"`
}

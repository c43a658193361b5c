package timeline

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	recoveredAfter = 30 * time.Second // Flink reports running tasks until it notices that their TaskManager is gone
	relapseWithin  = 10 * time.Minute // a job that fails again so soon does so in the same episode
)

// Kind is what happened.
type Kind string

// The kinds of episodes.
const (
	Start   Kind = "Start" // in a cluster
	Edit    Kind = "Edit"
	Restart Kind = "Restart"
	Tuning  Kind = "Tuning" // the agent carries out a decision
	Failure Kind = "Failure"
	Repair  Kind = "Repair" // the agent acts though nobody asked and nothing failed
	Unseen  Kind = "Unseen" // the agent cannot see the job
	Gap     Kind = "Gap"    // the hub did not hear what happened
	Finish  Kind = "Finish"
	Delete  Kind = "Delete"

	Eviction Kind = "Eviction" // the job is moved off a node
)

// Outcome is how an episode ended.
type Outcome string

// The outcomes.
const (
	Running    Outcome = "Running"
	Suspended  Outcome = "Suspended"
	Finished   Outcome = "Finished"
	Failed     Outcome = "Failed"     // nothing runs
	Refused    Outcome = "Refused"    // the run before goes on
	RolledBack Outcome = "RolledBack" // the version before runs again
	Withdrawn  Outcome = "Withdrawn"  // a planned restart was taken back or put off, and the run before goes on
	Overtaken  Outcome = "Overtaken"  // the next episode began first
)

// Episode is the steps of a job from one rest to the next.
type Episode struct {
	Kind             Kind
	Outcome          Outcome `json:",omitzero"` // empty: it goes on
	Term, Generation int32
	Restart          int32              `json:",omitzero"` // that it carries out, if it is of that kind; 0: not known
	RunBefore        int32              `json:",omitzero"`
	Began            time.Time          // by the agent's clock, as is Ended
	Ended            time.Time          `json:",omitzero"`
	HeardAt          time.Time          // of its first step, by the hub's clock
	Relapses         int32              `json:",omitzero"` // how often it began again after the job had recovered
	HasFailed        bool               `json:",omitzero"`
	Node             string             `json:",omitzero"` // of an eviction; empty: several, or not known
	Cause            flink.Quote        `json:",omitzero"`
	Steps            []flink.Transition `json:",omitempty"`
	OmittedSteps     int32              `json:",omitzero"`
}

// isChange reports whether somebody asked for the episode, or decided on it.
func (e Episode) isChange() bool {
	return slices.Contains([]Kind{Start, Edit, Restart, Tuning}, e.Kind)
}

// restOf is how a transition leaves the job at rest; empty: it does not.
func restOf(t flink.Transition) Outcome {
	switch situation := plan.Situation(t.Situation); {
	case t.State == flink.Failed:
		return Failed
	case t.State == flink.Finished:
		return Finished
	case situation == plan.SuspendedInSync:
		return Suspended
	case t.State != flink.Running:
		return ""
	case situation == plan.PreflightRefused:
		return Refused
	case situation == plan.InSync, situation == plan.Trying:
		return Running
	}
	return ""
}

// isFailing includes a job whose tasks run, and whose checkpoints fail.
func isFailing(t flink.Transition) bool {
	return t.State == flink.Failing || t.State == flink.Failed || t.Situation == string(plan.NoCheckpoints)
}

func (l *Log) last() *Episode {
	if len(l.Episodes) == 0 {
		return &Episode{Outcome: Overtaken}
	}
	return &l.Episodes[len(l.Episodes)-1]
}

func (l *Log) add(s step) {
	switch asked, last := l.askedIn(s), l.last(); {
	case asked != "":
		l.begin(asked, s)
	case last.Outcome == "" && last.Kind == Unseen && isLostNode(s.Transition):
		last.Kind = Failure // the job has been down since its JobManager fell silent
	case last.Outcome == "" && last.givesWayTo(s):
		l.begin(Failure, s)
	case last.Outcome == "":
	case last.isExplainedBy(s):
		last.addStep(s.Transition)
		return
	case l.staysAtRest(s):
		l.follow(s)
		return
	case last.isResumedBy(s):
		if last.Outcome == Running && s.At.Sub(last.Ended) >= recoveredAfter {
			last.Relapses++
		}
		last.Outcome, last.Ended = "", time.Time{}
	default:
		l.begin(unaskedKind(s.Transition), s)
	}
	e := l.last()
	e.addStep(s.Transition)
	e.HasFailed = e.HasFailed || isFailing(s.Transition)
	if rest := restOf(s.Transition); rest != "" {
		l.end(rest, s)
	}
	l.follow(s)
}

func (l *Log) follow(s step) {
	l.Term, l.Generation, l.Restart, l.Run = s.term, max(l.Generation, s.Generation), s.restart, s.Run
	if s.Situation != string(plan.Trying) { // a check hides a refusal
		l.Rest = restOf(s.Transition)
	}
}

// askedIn is the kind of episode that a new order begins with a step; empty: the order is the same.
func (l *Log) askedIn(s step) Kind {
	switch isFirstReport := l.Term == 0; {
	case isFirstReport && s.Run <= 1 && restOf(s.Transition) == "" && !isFailing(s.Transition):
		return Start
	case isFirstReport: // the job is older than its log
		return ""
	case s.State == flink.Deleting && l.last().Kind != Delete:
		return Delete
	case s.term > l.Term:
		return Start
	case s.Generation > l.Generation && l.Generation > 0:
		return Edit
	case s.restart > l.Restart:
		return Restart
	}
	return ""
}

// staysAtRest reports whether a step of a job at rest is nothing to tell.
func (l *Log) staysAtRest(s step) bool {
	switch rest := restOf(s.Transition); {
	case rest == "":
		return false
	case l.Term == 0:
		return rest != Failed
	default:
		return rest == l.Rest || rest == Running && l.Rest == Refused
	}
}

// givesWayTo reports whether a step shows that an episode which seemed harmless is over, and the job has failed.
func (e Episode) givesWayTo(s step) bool {
	return (e.Kind == Unseen || e.Kind == Repair || e.Kind == Eviction) && isFailing(s.Transition)
}

// isResumedBy reports whether a step belongs to an episode that had ended: the agent tries again, or the same happens again soon.
func (e Episode) isResumedBy(s step) bool {
	kind := unaskedKind(s.Transition)
	switch e.Outcome {
	case Failed:
		return kind != Unseen
	case Refused:
		return kind == Edit || kind == Repair
	case Running:
		if e.Kind == Eviction { // a handover ends in several steps, and each drain is an episode
			return kind == Eviction && s.Node == e.Node && s.At.Sub(e.Ended) < recoveredAfter
		}
		return !e.isChange() && kind == e.Kind && s.At.Sub(e.Ended) < relapseWithin
	case Suspended, Finished, RolledBack, Withdrawn, Overtaken:
	}
	return false
}

// unaskedKind is the kind of episode that a transition begins without a new order.
func unaskedKind(t flink.Transition) Kind {
	switch situation := plan.Situation(t.Situation); {
	case situation == plan.Tuning:
		return Tuning
	case isFailing(t):
		return Failure
	case situation == plan.Evicted:
		return Eviction
	case t.State == flink.Unknown, situation == plan.Silent:
		return Unseen
	case t.State == flink.Finished, situation == plan.ProgramAtWork:
		return Finish
	case situation == plan.SpecChanged, t.State == flink.Suspending:
		return Edit
	case situation == plan.RestartAsked:
		return Restart
	}
	return Repair
}

func (l *Log) begin(kind Kind, s step) {
	l.overtake(s.At)
	l.Episodes = append(l.Episodes, Episode{Kind: kind, Term: s.term, Generation: s.Generation, RunBefore: l.Run, Began: s.At, HeardAt: s.heardAt})
	l.last().Node = shortened(s.Node)
	if kind == Restart {
		l.last().Restart = s.restart
	}
}

func (l *Log) overtake(at time.Time) {
	if last := l.last(); last.Outcome == "" {
		last.Outcome, last.Ended = Overtaken, at
	}
}

// addGap notes that steps before a time are not known. A crash loop that goes on stays one episode.
func (l *Log) addGap(until, heardAt time.Time) {
	if l.last().Outcome == "" {
		l.last().OmittedSteps++
		return
	}
	from := l.Cursors[len(l.Cursors)-1].At
	l.Episodes = append(l.Episodes, Episode{Kind: Gap, Outcome: Overtaken, Term: l.Term, Began: from, Ended: until, HeardAt: heardAt})
	l.Rest = Running
}

// end ends the last episode. A refusal is the outcome of the change that was asked for last, which can be an earlier episode.
func (l *Log) end(rest Outcome, s step) {
	e := l.last()
	e.Outcome, e.Ended = rest, s.At
	if isSameRun := e.RunBefore > 0 && e.RunBefore == s.Run; e.Kind == Restart && rest == Running && isSameRun {
		e.Outcome = Withdrawn
	}
	if rest != Refused {
		return
	}
	change := l.lastChange()
	switch {
	case change == e && (e.Kind == Start || e.RunBefore == s.Run || e.RunBefore == 0):
	case change == e:
		e.Outcome = RolledBack
	case change != nil && change.Outcome == Running && e.Kind == Failure:
		e.Outcome, change.Outcome = RolledBack, RolledBack
	default: // the job has come back with the version that stands in
		e.Outcome = Running
		return
	}
	if change.Kind == Edit {
		l.markRefused(change.Generation, change.Outcome)
	}
}

func (l *Log) lastChange() *Episode {
	for i, e := range slices.Backward(l.Episodes) {
		if e.isChange() {
			return &l.Episodes[i]
		}
	}
	return nil
}

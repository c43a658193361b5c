package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// said is what a sentence carries beside its words.
type said struct {
	action  Action
	ready   bool
	stalled string // reason; empty: not stalled
	settled bool   // nothing is under way
	reason  string // why it is not ready; empty: the situation
	requeue time.Duration
	about   flink.Explanation // its Detail is not used; what is missing is filled in by explain
}

// wait says what is waited for.
func (p *pass) wait(sit Situation, st flink.JobState, d time.Duration, format string, args ...any) *Plan {
	return p.say(sit, st, fmt.Sprintf(format, args...), said{requeue: d})
}

// resting is rest with words that the job's owner is told too.
func (p *pass) resting(e flink.Explanation) *Plan {
	return p.say(SuspendedInSync, flink.Suspended, e.Detail, said{settled: true, requeue: time.Minute, about: e})
}

// rest says that all is as it should be, with nothing running.
func (p *pass) rest(sit Situation, format string, args ...any) *Plan {
	return p.say(sit, flink.Suspended, fmt.Sprintf(format, args...), said{settled: true, requeue: time.Minute})
}

// act says what is done now.
func (p *pass) act(sit Situation, st flink.JobState, a Action, format string, args ...any) *Plan {
	return p.say(sit, st, fmt.Sprintf(format, args...), said{action: a, requeue: quick})
}

// say makes the plan: status, conditions, transitions, memory.
func (p *pass) say(sit Situation, st flink.JobState, msg string, s said) *Plan {
	p.noteLeftovers()
	p.noteVerdicts()
	p.m.Said = p.was.copied() // of what is said in one pass the last counts
	msg, s = p.tellWaiting(sit, msg, s)
	sit, msg, s = p.blameLostNode(sit, msg, s)
	msg, s = p.tellWhyNewRun(sit, msg, s)
	msg, s = p.tellLeft(sit, msg, s)
	if sit == NoRoom && p.saidFor(sit) > waitingLong {
		s.stalled = string(NoRoom)
	}
	sit, st, s = p.tellEviction(sit, st, s)
	st, msg, s = p.tellInstability(st, msg, s)
	msg = joinWords(msg, ". ", p.ofRefusedEdit(st))
	about := p.explain(st, s.about)
	detail := msg
	if msg, about.Detail = report.Advised(msg, p.order.Name, about.Remedies), ""; msg != detail {
		about.Detail = detail
	}
	status := flink.Status{
		RecordedGeneration: p.order.Generation, RecordedRestart: p.order.Restart, State: st, Term: p.order.Term,
		Situation: string(sit), Message: msg, AsOf: p.seen.At, Snapshot: p.m.Snapshot, Explanation: &about,
		History: history.ForStatus(p.history()),
	}
	if c := p.m.Current; c != nil {
		p.describe(&status, c)
		status.Skipping = p.tellSkipping(c)
	} else if p.order.Spec.StateStorage.Root != "" { // a failover looks there, also for a run that the hub never heard of
		status.Links.SavepointsDir = config.DirsOf(p.order.Spec, p.order.Tenant, flink.Run{UID: p.order.UID}, "").Savepoints
	}
	if p.m.Current == nil && p.suspend() {
		status.ObservedGeneration = p.order.Generation
	}
	ready := s.ready && status.ObservedGeneration == p.order.Generation
	conds := []flink.Condition{
		explain.Condition(flink.ConditionReady, ready, or(s.reason, string(sit)), msg),
		explain.Condition(flink.ConditionReconciling, !s.ready && !s.settled && s.stalled == "", string(sit), msg),
		explain.Condition(flink.ConditionStalled, s.stalled != "", or(s.stalled, string(sit)), msg),
	}
	if st == flink.Unknown {
		conds[0].Status = flink.UnknownStatus
	}
	if p.m.Trial != nil {
		status.Check = p.m.Trial.Check
	}
	status.Decisions, status.Overrides = p.m.Tuning.Decisions, p.m.Tuning.Overrides
	status.Fence, status.RefusedChange = p.fence(), p.refusedChange(sit, st)
	status.Verdict = p.verdict(status.RefusedChange)
	status.Replay, status.Files = p.m.Replay.watched().Shown(), p.filesToTell()
	status = p.tellSources(status)
	status.Claims = p.claims()
	status.Outage, status.Settled = p.m.Outage.Took, slices.Clone(p.m.Settled)
	if status.Outdated = p.outdatedParts(); p.m.Stable != nil && !p.m.Stable.Untried {
		status.SettledRestart = p.m.Stable.Restart
	}
	status.Conditions = explain.WithTimes(conds, p.m.Said.Conditions, p.now)
	if p.seen.Hold != nil {
		status.Conditions = append(status.Conditions, explain.HeldCondition(*p.seen.Hold, p.m.Said.Conditions, p.now))
	}
	if p.m.Old != nil {
		status.Conditions = append(status.Conditions, p.m.Old.Condition(p.order.Name))
	}
	if p.m.Loss != nil {
		status.Conditions = append(status.Conditions, watch.Loss(*p.m.Loss).Condition())
	}
	p.transition(status, detail)
	p.rememberEnd()
	status.Transitions = p.m.Said.Transitions
	p.m.Said.Conditions = status.Conditions
	p.m.Said.Situation, p.m.Said.State = sit, st
	return &Plan{
		Situation: sit, Action: s.action, Status: status, Memory: p.m,
		RequeueAt: p.now.Add(min(max(s.requeue, quick), lookAgain)),
	}
}

// saidFor is how long the job has been in a situation.
func (p *pass) saidFor(sit Situation) time.Duration {
	if all := p.was.Transitions; len(all) > 0 && p.was.Situation == sit {
		return p.now.Sub(all[len(all)-1].At)
	}
	return 0
}

// restate renames the situation of a plan that was just made.
func (p *pass) restate(pl *Plan, sit Situation) *Plan {
	pl.Situation, pl.Status.Situation = sit, string(sit)
	pl.Memory.Said.Situation = sit
	if n := len(pl.Memory.Said.Transitions); n > 0 {
		pl.Memory.Said.Transitions[n-1].Situation = string(sit)
	}
	return pl
}

// describe adds what is known of the current run.
func (p *pass) describe(st *flink.Status, c *RunRecord) {
	s := p.look(c)
	st.ObservedGeneration, st.Run = c.Generation, c.Run.Run
	st.Restored = flink.RestoredStatus{Intended: c.Intended, Actual: c.Restored, Proven: c.Phase == PhaseProven}
	dirs := config.DirsOf(c.Spec, p.order.Tenant, c.Run, c.Entropy)
	st.Links = watch.LinksOf(s, dirs)
	st.Flink = watch.FlinkOf(s, c.Run, c.Spec.Base)
	st.Flink.FeaturesOff = p.m.Fencing.FeaturesOff
	if p.m.Fencing.Run == c.Run {
		st.Flink.Speed = p.m.Fencing.Speed
	}
}

// transition remembers a change of situation or state, the last MaxTransitions of them.
func (p *pass) transition(s flink.Status, detail string) {
	if Situation(s.Situation) == p.m.Said.Situation && s.State == p.m.Said.State {
		return
	}
	t := flink.Transition{
		At: p.now, Situation: s.Situation, State: s.State, Message: detail, Run: s.Run, Headline: report.Headline(s), Generation: s.RecordedGeneration,
	}
	if c := p.m.Current; c != nil && Situation(s.Situation) == Evicted {
		t.Node = c.Eviction.Node
	}
	p.m.Said.Transitions = append(p.m.Said.Transitions, t)
	p.m.Said.Transitions = p.m.Said.Transitions[max(0, len(p.m.Said.Transitions)-flink.MaxTransitions):]
}

func or(a, b string) string {
	if a != "" {
		return a
	}
	return b
}

// lastAct says what failed last of what a run's JobManager was asked for before its job ran: that may be why it ended.
func lastAct(r *RunRecord) string {
	if r.LastErr == "" || r.Phase == PhaseProven {
		return ""
	}
	return "; " + r.LastErr
}

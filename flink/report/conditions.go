package report

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// withConditions is the agent's status with the state and the conditions that follow from all facts. detail is its message without
// advice.
func withConditions(f *Facts, detail string) flink.Status {
	s := f.Status
	if s.State == "" {
		s = notReported(f)
		detail = s.Message
	}
	s.Conditions, s.Transitions = slices.Clone(s.Conditions), slices.Clone(s.Transitions)
	for i := range s.Conditions {
		switch c := &s.Conditions[i]; {
		case c.Type == flink.ConditionMajorUpgrade && f.isRestartable() && f.Caller.Operator:
		case c.Type == flink.ConditionReady, c.Type == flink.ConditionReconciling, c.Type == flink.ConditionStalled:
			c.Message = detail
			setReady(f, c)
		default:
			c.Message = flink.WithoutAdvice(c.Message)
		}
	}
	for i := range s.Transitions {
		s.Transitions[i].Message = flink.WithoutAdvice(s.Transitions[i].Message)
	}
	if f.Job.Deleting {
		s.State = flink.Deleting
	}
	s.RefusedChange = f.openRefusal(s.RefusedChange)
	s.Conditions = append(s.Conditions, hubConditions(f)...)
	if f.Restore != nil && f.Restore.Unclear != "" {
		setUnclear(f.Restore, &s)
	}
	s.Explanation = nil
	return s
}

const notReportedReason = "NotReported"

func notReported(f *Facts) flink.Status {
	message := fmt.Sprintf("Waiting for the agent of cluster %s to receive the job", f.Cluster.Name)
	if f.Cluster.Invited {
		message = fmt.Sprintf("Waiting for the agent of cluster %s to join", f.Cluster.Name)
	}
	return flink.Status{State: flink.Pending, Message: message, Conditions: []flink.Condition{{
		Type: flink.ConditionReady, Status: flink.False, Reason: notReportedReason, Message: message, LastTransitionTime: f.Job.CreatedAt,
	}}}
}

// setReady takes back that a job is ready if its agent said so of the past.
func setReady(f *Facts, c *flink.Condition) {
	if c.Type != flink.ConditionReady || c.Status != flink.True {
		return
	}
	switch s := f.Status; {
	case f.Cluster.Freshness == Frozen:
		c.Status, c.Reason, c.Message = flink.UnknownStatus, "Frozen", "Was ready at the last report"
	case f.Cluster.Freshness != Live:
		c.Status, c.Reason, c.Message = flink.UnknownStatus, "Stale", "Was ready at the last report"
	case s.RecordedRestart < f.Job.Restart:
		c.Status, c.Reason, c.Message = flink.UnknownStatus, "RestartAsked", "Restart requested; the agent has not confirmed it yet"
	case f.Job.Deleting:
		c.Status, c.Reason, c.Message = flink.UnknownStatus, "Deleting", "Deletion requested; the agent has not confirmed it yet"
	case s.RecordedGeneration < f.Job.Generation || s.ObservedGeneration != f.Job.Generation:
		c.Status, c.Reason = flink.False, "SpecChanged"
		c.Message = fmt.Sprintf("Generation %d does not run yet; the last report is of generation %d", f.Job.Generation, s.ObservedGeneration)
	}
}

// awaitsDecision reports whether a refused change in the status is about the job's newest order, and the job can be changed now.
func (f *Facts) awaitsDecision() bool {
	current := f.Status.RecordedGeneration == f.Job.Generation && f.knowsNewestOrder()
	return current && !f.Move.isUndecided() && f.isRestartable()
}

// openRefusal is the refused change that a person can allow now. The target of a failover stands by again after it has refused one,
// so only the failover remembers it.
func (f *Facts) openRefusal(reported flink.RefusedChange) flink.RefusedChange {
	switch m := f.Move; {
	case f.awaitsDecision():
		return reported
	case m.awaitsTarget() && m.Phase == preparing && !f.Job.Deleting:
		return m.Refused
	}
	return flink.RefusedChange{}
}

// hubConditions are those that no agent can know.
func hubConditions(f *Facts) (all []flink.Condition) {
	add := func(kind, reason, message string) {
		all = append(all, flink.Condition{Type: kind, Status: flink.True, Reason: reason, Message: message})
	}
	switch {
	case f.Cluster.Refusal == "":
	case f.Caller.HubAdmin:
		add(flink.ConditionAgentRefused, "ClusterNeedsPerson", f.Cluster.Refusal)
	default:
		add(flink.ConditionAgentRefused, "ClusterNeedsPerson", agentRefusedWords(f))
	}
	switch {
	case f.failoverWaits():
		add(flink.ConditionFailoverWaits, flink.ConditionFailoverWaits, sentences(failoverWaitsWords(f), f.Auto.Waits))
	case f.failoverIsRefused():
		add(flink.ConditionAutoFailoverRefused, flink.ConditionAutoFailoverRefused, failoverRefusedWords(f))
	}
	return all
}

func setUnclear(r *Restore, s *flink.Status) {
	s.Situation = r.Unclear
	if r.Missing {
		s.State = flink.Unknown
	}
	s.Conditions = []flink.Condition{
		{Type: flink.ConditionReady, Status: flink.False, Reason: r.Unclear, Message: r.Why},
		{Type: flink.ConditionStalled, Status: flink.True, Reason: r.Unclear, Message: r.Why},
	}
}

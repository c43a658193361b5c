package summary

import (
	"fmt"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// The severities of a job that needs a person.
const (
	Critical = "critical" // it should work and does not
	Warning  = "warning"
)

// The values of status.freshness that matter here.
const (
	live   = "live"
	frozen = "frozen"
)

// Of is the summary of a job. Of the spec it reads only the state. lagging: the job is further behind than its spec allows.
func Of(j *flinkv1.Job, lagging bool) *flinkv1.Summary {
	s, m := j.GetStatus(), j.GetMetadata()
	state, newest := flink.JobState(s.GetState()), s.GetObservedGeneration() == m.GetGeneration()
	b := flinkv1.Summary_builder{Message: Sentence(s), Suspended: j.GetSpec().GetState() == flink.StateSuspended}
	b.Current = s.GetFreshness() == live && s.GetRecordedGeneration() >= m.GetGeneration() && s.GetRecordedRestart() >= m.GetRestart()
	b.Ready = b.Current && newest && holds(s, flink.ConditionReady)
	if b.Suspended {
		b.UpToDate = b.Current && (state == flink.Suspended || state == flink.Finished)
	} else {
		b.UpToDate = b.Ready || b.Current && state == flink.Finished && newest
	}
	stopped := state == flink.Failed || notApplied(s) || s.GetSituation() == string(plan.JobFinished)
	b.Stuck = !b.UpToDate && (s.GetFreshness() == live && refused(s) || b.Current && stopped)
	if b.Reason, b.Since = trouble(j, b.Stuck, lagging); b.Reason != "" {
		b.NeedsPerson, b.Severity = true, Warning
		if !b.Suspended && !m.HasDeletedAt() && down(s) {
			b.Severity = Critical
		}
	}
	b.Remedies = remedies(j, b.Reason, b.Suspended)

	return b.Build()
}

// Sentence is the one sentence about a job. A refusal by its agent comes first.
func Sentence(s *flinkv1.JobStatus) string {
	if n := s.GetNack(); n != nil {
		return fmt.Sprintf("The agent refused the newest version of the job: %s (%s)", n.GetText(), n.GetCode())
	}

	return s.GetMessage()
}

// Moving reports whether it is still open in which cluster a job runs next.
func Moving(s *flinkv1.JobStatus) bool {
	switch move.Phase(s.GetMove().GetPhase()) {
	case "", move.Moved, move.Failed, move.Tidying, move.Undoing:
		return false
	default:
		return true
	}
}

// Condition is the condition of a type; nil: the status has none.
func Condition(s *flinkv1.JobStatus, typ string) *flinkv1.Condition {
	for _, c := range s.GetConditions() {
		if c.GetType() == typ {
			return c
		}
	}

	return nil
}

func holds(s *flinkv1.JobStatus, typ string) bool { return Condition(s, typ).GetStatus() == flink.True }

func refused(s *flinkv1.JobStatus) bool { return s.GetNack().GetClass() == feed.ClassPermanent }

func notApplied(s *flinkv1.JobStatus) bool { return s.GetSituation() == string(plan.PreflightRefused) }

// down reports whether a job does no work, by the last report.
func down(s *flinkv1.JobStatus) bool {
	switch flink.JobState(s.GetState()) {
	case flink.Running, flink.Finished:
		return s.GetFreshness() == frozen || Moving(s) && s.GetFreshness() != live
	case flink.Upgrading:
		return s.GetFlink().GetTasksRunning() == 0
	default:
		return true
	}
}

// The reasons for which a change of the spec can help.
const (
	reasonFailed     = "Failed"
	reasonFailing    = "Failing"
	reasonRefused    = "Refused"
	reasonNotApplied = "NotApplied"
	reasonLagging    = "Lagging"
)

// trouble is why a job needs a person, and since when; empty: it needs none. A job that fails needs none while its agent expects
// to bring it back. Nor does one that runs on while its cluster is away.
func trouble(j *flinkv1.Job, stuck, lagging bool) (reason string, since *timestamppb.Timestamp) {
	s, m := j.GetStatus(), j.GetMetadata()
	stalledAt := Condition(s, flink.ConditionStalled).GetLastTransitionTime()
	pending := s.GetRecordedGeneration() < m.GetGeneration() || s.GetRecordedRestart() < m.GetRestart() || m.HasDeletedAt()
	switch state, stalled := flink.JobState(s.GetState()), holds(s, flink.ConditionStalled); {
	case Moving(s) && advises(s.GetMessage(), "move", "--to"):
		return "MoveBlocked", s.GetMove().GetSince()
	case s.GetFreshness() == frozen && !Moving(s):
		return "ClusterRemoved", nil
	case holds(s, flink.ConditionFailoverWaits):
		return flink.ConditionFailoverWaits, nil
	case refused(s):
		return reasonRefused, s.GetNack().GetAt()
	case state == flink.Failed:
		return reasonFailed, stalledAt
	case stalled && state == flink.Failing:
		return reasonFailing, stalledAt
	case notApplied(s):
		return reasonNotApplied, stalledAt
	case stalled:
		return "Stalled", stalledAt
	case stuck:
		return reasonNotApplied, nil
	case holds(s, flink.ConditionPossibleLoss):
		return flink.ConditionPossibleLoss, Condition(s, flink.ConditionPossibleLoss).GetLastTransitionTime()
	case holds(s, flink.ConditionAgentRefused):
		return flink.ConditionAgentRefused, nil
	case s.GetFreshness() != live && (pending || Moving(s)):
		return "Disconnected", nil
	case holds(s, flink.ConditionAutoFailoverRefused):
		return flink.ConditionAutoFailoverRefused, nil
	case lagging:
		return reasonLagging, nil
	}

	return "", nil
}

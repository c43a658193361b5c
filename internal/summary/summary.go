package summary

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Of is the summary of a job whose hub gives none. Such a hub has its advice in the message, so the summary has no remedies.
func Of(j *flinkv1.Job) *flinkv1.Summary {
	s, m := j.GetStatus(), j.GetMetadata()
	f := report.Facts{
		Job: report.Job{
			Name: m.GetName(), Tenant: m.GetTenant(), Generation: m.GetGeneration(), Restart: m.GetRestart(),
			Suspended: j.GetSpec().GetState() == flink.StateSuspended, Deleting: m.HasDeletedAt(),
		},
		Status: wire.StatusFromProto(m.GetUid(), s), Cluster: report.Cluster{Name: s.GetCluster(), Freshness: report.Freshness(s.GetFreshness())},
		Now: time.Now(),
	}
	if n := s.GetNack(); n != nil {
		f.Nack = &report.Nack{Code: n.GetCode(), Text: n.GetText(), Permanent: n.GetClass() == feed.ClassPermanent, At: n.GetAt().AsTime()}
	}
	if Moving(s) {
		blocked := flink.SaysFailoverIsBlocked(s.GetMessage())
		f.Move = &report.Move{Phase: s.GetMove().GetPhase(), Undecided: true, Failover: blocked, TargetIsLive: !blocked}
	}
	r := report.Of(f)

	return flinkv1.Summary_builder{
		Ready: r.Ready, Current: r.Current, UpToDate: r.UpToDate, Stuck: r.Stuck, Suspended: f.Job.Suspended, Message: Sentence(s),
		NeedsPerson: r.Reason != "", Reason: r.Reason, Severity: r.Severity,
	}.Build()
}

// Sentence is the one sentence about a job whose hub gives no summary. A refusal by its agent comes first.
func Sentence(s *flinkv1.JobStatus) string {
	if n := s.GetNack(); n != nil {
		return fmt.Sprintf("The agent refused the newest version of the job: %s (%s)", n.GetText(), n.GetCode())
	}

	return s.GetMessage()
}

// Moving reports whether it is still open in which cluster a job runs next.
func Moving(s *flinkv1.JobStatus) bool { return report.UnderWay(s.GetMove().GetPhase()) }

// Condition is the condition of a type; nil: the status has none.
func Condition(s *flinkv1.JobStatus, typ string) *flinkv1.Condition {
	for _, c := range s.GetConditions() {
		if c.GetType() == typ {
			return c
		}
	}

	return nil
}

package admin

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// showAutoFailover says why the hub does not fail a job over although its spec asks for that.
func showAutoFailover(job store.Job, row store.StatusRow, p *flinkv1.JobStatus) {
	var kind, message string
	switch fence := row.Status.Fence; {
	case !job.Spec.Failover.Auto() || job.Deleting || job.AwaitsTarget():
		return
	case job.FailoverWaits != "" && p.GetFreshness() == Stale:
		kind, message = flink.ConditionFailoverWaits, fmt.Sprintf(
			"Cluster %s is silent, and the automatic failover waits for a person. %s An operator of the hub sees the plan for all its jobs with `waterwheel failover %[1]s`",
			p.GetCluster(), job.FailoverWaits)
	case (fence.Known() || row.Status.State == flink.Running && row.Features&feed.Fences == 0) && len(fence.Sentences()) > 0:
		kind, message = flink.ConditionAutoFailoverRefused, "Automatic failover is refused. "+strings.Join(fence.Sentences(), " ")
	default:
		return
	}
	p.SetConditions(append(p.GetConditions(), flinkv1.Condition_builder{Type: kind, Status: flink.True, Reason: kind, Message: message}.Build()))
	p.SetMessage(strings.TrimRight(p.GetMessage(), ". ") + ". " + message)
}

// showFailover says what a failover would mean for a job, and what the state storage shows of it while its cluster is silent.
func (s *service) showFailover(job store.Job, row store.StatusRow, p *flinkv1.JobStatus) {
	b := flinkv1.FailoverStatus_builder{Limits: failover.Limits(job.RunningSpec(), row.Status.Fence)}
	b.Automatic = job.Spec.Failover.Auto() && len(b.Limits) == 0
	if sign := s.cfg.Store.Sign(job, time.Now()); sign.Request != "" {
		b.Sign = failover.Words(sign)
		p.SetMessage(fmt.Sprintf("%s. The state storage shows: %s", strings.TrimRight(p.GetMessage(), ". "), b.Sign))
	}
	p.SetFailover(b.Build())
}

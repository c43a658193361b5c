package admin

import (
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/hub/store"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// showFailover says what a failover would mean for a job, and what the state storage shows of it while its cluster is silent.
func showFailover(job store.Job, known *jobFacts) *flinkv1.FailoverStatus {
	limits := failover.Limits(job.RunningSpec(), known.row.Status.Fence)

	return flinkv1.FailoverStatus_builder{Limits: limits, Automatic: job.Spec.Failover.Auto() && len(limits) == 0, Sign: known.Auto.Sign}.Build()
}

package preview

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// SinksAtRestart say what stays in a job's sinks if a restart names the state that it starts from.
func SinksAtRestart(s flink.Status, from string) []string {
	switch {
	case from == "" || isNewestAtRest(s, from):
		return nil
	case flink.IsNothing(from):
		return report.DescribeSetback(report.EmptyState, s.Fence.Outputs)
	}
	return report.DescribeSetback(report.OlderState, s.Fence.Outputs)
}

// SinksAtEdit say what stays in a job's sinks if the run after an edit starts from an older or empty state.
func SinksAtEdit(s flink.Status, before flink.Job, after flink.Spec) []string {
	if !s.Fence.Known() {
		return nil // no run has reported, so a new job gets no warning
	}
	resumes := before.Spec.State == flink.StateSuspended && after.State != flink.StateSuspended
	getsNewRun := resumes || flink.NeedsNewRun(before.Spec, after) || before.Spec.Cluster != after.Cluster
	requested := history.OpenIn(before.History).Restart.From
	switch {
	case resumes && requested != "":
		return SinksAtRestart(s, requested)
	case getsNewRun && !after.Stateful():
		return report.DescribeSetback(report.EmptyState, s.Fence.Outputs)
	case after.StateChange.State == flink.StateEmpty && after.StateChange != before.Spec.StateChange:
		return report.DescribeSetback(report.EmptyOperators, s.Fence.Outputs)
	}
	return nil
}

func isNewestAtRest(s flink.Status, from string) bool {
	return s.State == flink.Suspended && flink.SamePath(from, s.Snapshot.Path)
}

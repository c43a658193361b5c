package report

import "github.com/waterwheel-io/waterwheel/flink"

// failsOnOldImage offers the restart that a new image needs. A job keeps its image through failures and rollbacks, also a bad one.
func failsOnOldImage(f *Facts, e *flink.Explanation) (finding, bool) {
	reason, _ := reasonOfReport(f, e)
	isKnownToFail := reason == Failing && f.Cluster.Freshness == Live && !f.changeWaits()
	runsNewestSpec := f.Status.ObservedGeneration == f.Job.Generation // otherwise a restart tries the refused one
	return finding{
		says:     "Its cluster has a new image, which the job gets with a restart",
		remedies: f.allowed(flink.Remedies(flink.RemedyRestart)),
	}, isKnownToFail && runsNewestSpec && f.Status.Outdated.Image != ""
}

package report

import "github.com/waterwheel-io/waterwheel/flink"

// failsOnOldImage offers the restart that a new image needs. A job keeps its image through failures and rollbacks, also a bad one.
func failsOnOldImage(f *Facts, e *flink.Explanation) (finding, bool) {
	reason, _ := reasonOfReport(f, e)
	isKnownToFail := reason == Failing && f.Cluster.Freshness == Live && !f.changeWaits()
	return finding{
		says:     "Its cluster has a new image, which the job gets with a restart",
		remedies: f.allowed(flink.Remedies(flink.RemedyRestart)),
	}, isKnownToFail && f.Status.Outdated.Image != ""
}

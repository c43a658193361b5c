package report

import "github.com/waterwheel-io/waterwheel/flink"

// failsOnOldImage offers the restart that a new image needs. A job keeps its image through failures and rollbacks, also a bad one.
func failsOnOldImage(f *Facts, e *flink.Explanation) (finding, bool) {
	reason, _ := reasonOfReport(f, e)
	isKnownToFail := reason == Failing && f.Cluster.Freshness == Live && !f.changeWaits()
	says := "Its cluster has a new image, which the job gets with a restart"
	if f.Status.ObservedGeneration != f.Job.Generation {
		says = "Its cluster has a new image, and a restart tries the newest spec with it"
	}
	return finding{says: says, remedies: f.allowed(flink.Remedies(flink.RemedyRestart))}, isKnownToFail && f.Status.Outdated.Image != ""
}

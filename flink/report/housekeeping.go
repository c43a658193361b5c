package report

import "github.com/waterwheel-io/waterwheel/flink"

// housekeepingFails needs no person at once: the job works, and the agent tries again. During a failover, the error is that of
// the move.
func housekeepingFails(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.SnapshotError == "" || f.Status.State != flink.Running || f.Move.isUnderWay() {
		return finding{}, false
	}
	const says = "The agent cannot take, delete or list all of its snapshots"
	return finding{says: says, detail: says + ": " + f.SnapshotError, quote: flink.Quote{Text: f.SnapshotError}}, true
}

package report

import "github.com/waterwheel-io/waterwheel/flink"

// memoryIsTooSmall warns of a kill that comes only when the state has grown. So the job needs no person yet.
func memoryIsTooSmall(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Job.MemoryForCache == "" || f.Job.Deleting {
		return finding{}, false
	}
	return finding{says: flink.CacheWarning(f.Job.MemoryForCache)}, true
}

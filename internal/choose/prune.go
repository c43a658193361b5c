package choose

import (
	"github.com/waterwheel-io/waterwheel/flink/retain"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// OldSnapshots are the snapshots that go when the newest so many stay, and their size.
func OldSnapshots(have *flinkv1.Inventory, keep int) (names []string, bytes int64) {
	for _, s := range have.GetItems() {
		switch {
		case s.GetInUse() || s.GetAsked() || retain.IsAsked(s.GetName()): // the list of a failover does not say so
		case s.GetIndependent() && retain.IsIndependent(s.GetName()), s.HasDamage() && keep > 0:
		case s.GetPath() != "" && keep > 0:
			keep--
		case s.GetIndependent():
		default:
			names, bytes = append(names, s.GetName()), bytes+s.GetBytes()
		}
	}
	return names, bytes
}

// few is how many jobs a prune deletes at most without asking.
const few = 5

// Undeclared are the jobs that go when those of some names stay. jobs are those that match the selector.
func Undeclared(jobs []*flinkv1.Job, keep []string) *adminv1.PlanJobPruneResponse {
	declared := make(map[string]bool, len(keep))
	for _, name := range keep {
		declared[name] = true
	}
	var pruned []*adminv1.PrunedJob
	matching := 0
	for _, j := range jobs {
		m := j.GetMetadata()
		if m.HasDeletedAt() {
			continue
		}
		if matching++; !declared[m.GetName()] {
			pruned = append(pruned, adminv1.PrunedJob_builder{Name: m.GetName(), Generation: m.GetGeneration()}.Build())
		}
	}
	return adminv1.PlanJobPruneResponse_builder{Jobs: pruned, Confirm: Many(len(pruned), matching)}.Build()
}

// Many reports whether a person should confirm that so many of the matching jobs are deleted.
func Many(deleted, matching int) bool { return deleted > few || deleted > 1 && 2*deleted > matching }

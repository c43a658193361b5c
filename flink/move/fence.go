package move

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// goesOnUnlisted reports whether a failover starts the job although the target has no final list of its snapshots. The target has
// tried the fence, and the job needs no list: it has no state, or a person has named its snapshot.
func (m Move) goesOnUnlisted(f Facts) bool {
	return (m.Chosen != "" || !f.Stateful) && m.Sign(f.Target).Request != ""
}

// fenced reports whether the lost cluster obeys a marker that the target has written.
func (m Move) fenced(f Facts) bool {
	sign := m.Sign(f.Target)
	return sign.Marked && sign.State != "" && m.Storage != flink.StorageCopy
}

// waitForFence says why the job cannot start yet without the risk that output is written twice.
func (m Move) waitForFence(f Facts) Move {
	have, sign := f.Target.Inventory, m.Sign(f.Target)
	switch {
	case sign.Request != "" && have.Trouble != "":
		return m.askAgain(f, have.Trouble+". A start from a named snapshot does not wait for the fence")
	case sign.Stopping:
		last, _, _ := m.newest(have, f)
		return m.askAgain(f, fmt.Sprintf("the lost cluster had begun to stop the job, and its savepoint can still come and commit output. "+
			"If that cluster is down for good, continue from %s", cmp.Or(last, "no state")))
	case m.late(f, PrepareWithin):
		return m.askAgain(f, fmt.Sprintf("the other cluster has not fenced the job within %s: %s", PrepareWithin, orNothing(f.Target.Message)))
	}
	return m
}

// origin is what the source's last run started from. A program can write that record, so it counts only within the job's own state.
func (m Move) origin(s flink.LifeSign) string {
	if strings.HasPrefix(s.Origin, m.Below+"/") && !strings.Contains(s.Origin, "/../") {
		return s.Origin
	}
	return m.Snapshot
}

// mayLeave reports whether a failover may go on from another snapshot than the one that it chose behind the fence. The lost cluster
// can complete a later one, whose transactions the first try has aborted. So only two count: one of that try itself, and an
// earlier one in place of a snapshot that is gone.
func (m Move) mayLeave(other string) bool {
	if termOf(other) > m.Term {
		return true
	}
	was, chose := flink.CheckpointID(m.Snapshot)
	now, found := flink.CheckpointID(other)
	return m.Missing && chose && found && now < was && path.Dir(other) == path.Dir(m.Snapshot)
}

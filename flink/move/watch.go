package move

import (
	"cmp"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
)

// Watches reports whether a Trial has a run stand by for a job whose cluster is silent. That run reads the job's heartbeat, and can
// take the job over.
func (m Move) Watches() bool { return m.Phase == Preparing && !m.Until.IsZero() }

// Sign is what the target says it has seen of the source's term; zero: nothing yet.
func (m Move) Sign(target flink.Status) flink.LifeSign {
	if s := target.Inventory.Sign; s.Request == m.Request() {
		return s
	}
	return flink.LifeSign{}
}

func (m Move) watched(f Facts) Move {
	c := f.Target.Check
	told := c.ID == m.Request() && c.Done
	m.Storage = cmp.Or(m.Sign(f.Target).Storage, m.Storage)
	switch {
	case m.Canceled, f.Now.After(m.Until):
		return m.to(Undoing, f, "")
	case told && !c.Passed:
		m.Ready = false
		return m.to(Undoing, f, c.Explanation())
	case told && !m.Ready:
		m.Ready, m.RunsAt = true, f.Now
	case !m.Ready && m.late(f, PrepareWithin):
		return m.to(Undoing, f, fmt.Sprintf("the other cluster was not ready within %s: %s", PrepareWithin, orNothing(f.Target.Message)))
	}
	return m
}

// probed reports whether the target has told all that it can about whether both clusters use one storage.
func (m Move) probed(f Facts) bool {
	s := m.Sign(f.Target)
	return s.Request != "" && failover.Probed(s)
}

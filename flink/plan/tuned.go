package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// tunes reports whether a successor of the current run differs from it by decisions of the agent alone.
func (p *facts) tunes(r *RunRecord) bool {
	c := p.m.Current
	return r.Generation == c.Generation && r.Restart == c.Restart && r.Tuned != c.Tuned
}

// scaleDownWords is a sentence to append that says when the job gets fewer tasks; empty: that is not planned.
func (p *facts) scaleDownWords(c *RunRecord) string {
	down := p.m.Tuning.Needs.Down
	if down.From != c.Spec.Parallelism || !down.At.After(p.now) || p.order.Spec.Autoscale.Does() != flink.TuningOn {
		return ""
	}
	return explain.ScaleDown(down, p.seen.WindowOpens)
}

// switchColdForPods stops the current run first if the next one has more of the same TaskManagers, and a limit other than
// memory allows them only in its place. The JobManager counts as one more.
func switchColdForPods(p *pass, c *RunRecord) *Plan {
	room, has, wants := p.seen.Room.Pods, c.Spec, p.order.Spec
	added := wants.TaskManagers() - has.TaskManagers()
	growsAlike := added > 0 && has.JobManager == wants.JobManager && has.TaskManager == wants.TaskManager
	fitsOnlyAlone := added <= room.TaskManagers && room.TaskManagers <= wants.TaskManagers()
	if !growsAlike || !fitsOnlyAlone {
		return nil
	}
	return p.coldSwitch(fmt.Sprintf(twoExceedLimit, room.Limit))
}

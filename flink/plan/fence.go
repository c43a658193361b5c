package plan

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/speed"
)

// Fencing is what is known of the fence in a job's JobManager.
type Fencing struct {
	Run   flink.Run   `json:",omitzero"` // that told Fence
	Fence flink.Fence `json:",omitzero"`
	Ended int32       `json:",omitzero"` // the term that a failover has ended: no run of it can start any more

	FeaturesOff flink.FeaturesOff `json:",omitzero"` // in the Flink of Run
	Speed       string            `json:",omitzero"` // see flink.FlinkStatus

	Files  flink.SwitchObstacle `json:",omitzero"` // why no later run can borrow the files of Run
	Layout flink.StateLayout    `json:",omitzero"`
}

// askOfFence names the run to ask whether it has a fence, and the one whose fence may cancel it.
func (m Memory) askOfFence() (unknown, cancelable flink.Run) {
	c := m.Current
	if live(c) && c.Phase == PhaseProven && m.Fencing.Run != c.Run {
		unknown = c.Run
	}
	if live(c) && c.CancelSince.IsZero() {
		cancelable = c.Run
	}
	return unknown, cancelable
}

func (p *ledger) noteFence(c *RunRecord, j flink.JobObserved) {
	// Until its first checkpoint, a run continues the open files of the run before it, whatever its own rolling policy is.
	inheritsOpenFiles := j.Fence.On && j.Completed == 0 && slices.Contains(p.m.Fencing.Fence.Limits, flink.LimitOpenFile)
	if j.Fence.Known() && !inheritsOpenFiles {
		p.m.Fencing.Run, p.m.Fencing.Fence, p.m.Fencing.Files, p.m.Fencing.Layout = c.Run, j.Fence, j.Files, j.Layout
		p.m.Fencing.FeaturesOff, p.m.Fencing.Speed = j.FeaturesOff, j.Speed
	}
}

// fence is what the status says. Until a new run has told, that of the run before stands.
func (p *facts) fence() flink.Fence {
	f := p.m.Fencing.Fence
	if c := p.m.Current; c != nil && c.Elsewhere != "" && f.Known() {
		f.Limits = append(slices.Clip(f.Limits), flink.LimitElsewhere)
	}
	return f
}

// mayRest reports whether the job takes no checkpoints while it is quiet.
func (p *facts) mayRest() bool { return speed.MayRest(p.m.Fencing.Speed) }

// endFenced records that a run's fence has ended its job. That is no failure of the job.
func (p *ledger) endFenced(c *RunRecord) {
	p.end(c, EndCanceled, &flink.Cause{Message: takenOver})
	p.m.Fencing.Ended = c.Run.Term
}

// canceledBy says who canceled a job that neither this agent nor, as far as it is known, its fence has canceled. If the fence
// did, it also ends the next run before that restores.
func (p *facts) canceledBy(j flink.JobObserved) string {
	if fenceUntold := p.m.Fencing.Fence.On && !j.Fence.On; fenceUntold {
		return canceledByUnknown
	}
	return canceledElsewhere
}

// savepointUntold reports whether the fence has ended a job for the savepoint of its stop, and has not said where that is.
func savepointUntold(j flink.JobObserved) bool {
	return j.Cause.IsSaved() && j.Latest.Kind != flink.KindSavepoint
}

func (p *facts) fenced() bool { return p.m.Fencing.Ended > 0 && p.m.Fencing.Ended >= p.order.Term }

// restFenced keeps a job stopped until the hub gives it another term.
func restFenced(p *pass, _ *RunRecord) *Plan {
	if !p.fenced() || p.suspend() {
		return nil
	}
	p.staysDown()
	return p.say(Fenced, flink.Failed, stoppedByFence,
		said{stalled: string(Fenced), requeue: lookAgain, about: advising(ownWords(stoppedByFence), flink.RemedyRestart)})
}

package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// Package watch keeps these records. Their names are released, and the check of the API takes an alias of a type in another
// package for a break. So each is a type of its own, which is converted for a call.
type (
	// Progress is what is remembered of the checkpoints of a job, to see when they no longer complete.
	Progress watch.Progress
	// IdleWatch is what is known of state that a run has restored and its program seems not to read.
	IdleWatch watch.Idle
	// Commits is how long the sinks of a run's job are asked what they could not commit of a snapshot.
	Commits watch.Commits
	// Loss is output that may be missing: a sink took it over with a snapshot, could not commit it and dropped it.
	Loss watch.Loss
	// Outage is for how long the job last did not work because of a change.
	Outage watch.Outage
)

// wantsIdleState reports whether a run is to be asked now. The runner of SQL knows all of its state.
func (c *RunRecord) wantsIdleState() bool {
	restoredProgram := c.Phase == PhaseProven && c.Intended != "" && c.Spec.SQL == ""
	return restoredProgram && watch.Idle(c.Idle).IsDue(c.Checkpoint.ID) && c.StopTrigger == ""
}

func (p *ledger) noteCommits(c *RunRecord, j flink.JobObserved) {
	p.m.Loss = (*Loss)((*watch.Commits)(&c.Commits).Note(c.Run, j, (*watch.Loss)(p.m.Loss), p.now))
}

// forgetLoss forgets what earlier runs may have lost once the job has begun anew without state.
func (p *ledger) forgetLoss(c *RunRecord) {
	if c.Intended == "" {
		p.m.Loss = nil
	}
}

// goesDown records that a run is stopped, which may be for a change.
func (p *ledger) goesDown() { p.m.Outage = Outage(watch.Outage(p.m.Outage).Down(p.now)) }

// isBack records that a run works again.
func (p *ledger) isBack(c *RunRecord) {
	p.m.Outage = Outage(watch.Outage(p.m.Outage).Back(c.RunningAt))
}

// staysDown records that the time until the next run works says nothing about a change.
func (p *ledger) staysDown() { p.m.Outage.Since = time.Time{} }

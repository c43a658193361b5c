package plan

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// An eviction is no failure: what it causes is neither counted nor healed, and the job is not called failing for it.

const (
	toldBeforeSeen = 5 * time.Second  // a pod may leave so long before its eviction is first seen
	lossIsNoticed  = 15 * time.Second // Flink reports running tasks for so long after their TaskManager is gone
	comesBackIn    = 2 * time.Minute  // after that, a job that does not run again is failing
)

// noteEviction remembers an eviction from its first sight until the job has run again for a while.
func (p *ledger) noteEviction(c *RunRecord, s flink.RunObserved) {
	e := &c.Eviction
	isBack := s.REST.Job != nil && s.REST.Job.AllRunning() && !c.leaves()
	switch gone := p.now.Sub(e.GoneAt); {
	case s.Eviction != nil && (!e.underWay() || !e.GoneAt.IsZero()):
		isSameLostNode := e.NodeLost && e.Node == s.Eviction.Node
		*e = EvictionRecord{Since: p.now, Node: s.Eviction.Node, Excused: e.Excused, NodeLost: isSameLostNode}
	case s.Eviction != nil, !e.underWay():
	case e.GoneAt.IsZero():
		e.GoneAt = p.now
	case isBack && gone >= lossIsNoticed, gone >= comesBackIn && !c.leaves():
		*e = EvictionRecord{Excused: e.Excused}
	}
	if e.underWay() && watch.IsNodeLost(s, e.Node) { // Kubernetes may delete a pod before it marks the pod as lost
		e.NodeLost = true
	}
	if s.Eviction != nil {
		e.Blocked = e.isBlocked(*s.Eviction, p.now)
	}
	if e.hasCaused(s.REST.Job) {
		e.Excused = s.REST.Job.Cause.At
	}
}

// hasCaused reports whether the newest exception of a job is the loss of an evicted TaskManager.
func (e EvictionRecord) hasCaused(j *flink.JobObserved) bool {
	if j == nil || j.Cause == nil || j.Cause.At.IsZero() || j.State == flink.JobFailed {
		return false
	}
	isDuring := e.underWay() && j.Cause.At.After(e.Since.Add(-toldBeforeSeen))
	return j.Cause.At.Equal(e.Excused) || isDuring && ofProcess(*j.Cause)
}

// Excused is an observation without the exception that an eviction has caused, for all that counts failures.
func (m Memory) Excused(seen flink.Observed) flink.Observed {
	for i, s := range seen.Runs {
		if c := m.Current; c != nil && c.Run == s.Run && c.Eviction.hasCaused(s.REST.Job) {
			job := *s.REST.Job
			job.Cause = nil
			seen.Runs = slices.Clone(seen.Runs)
			seen.Runs[i].REST.Job = &job
		}
	}
	return seen
}

// isLostByEviction reports whether a run without high availability has ended because its JobManager was evicted.
func (c *RunRecord) isLostByEviction() bool {
	return c.End != nil && c.End.Kind == EndLost && !c.HA && c.Eviction.underWay()
}

// tellEviction has the steps of an eviction told as one, and the pause in them as a restart.
func (p *facts) tellEviction(sit Situation, st flink.JobState, s said) (Situation, flink.JobState, said) {
	c := p.m.Current
	isEvicted := c != nil && c.Eviction.underWay() && !c.Eviction.NodeLost
	if !isEvicted || p.m.Instability.lasts() || p.order.Deleted || p.suspend() {
		return sit, st, s
	}
	preparesNextRun := (sit == Warming || sit == Checking || sit == FetchingState) && c.Eviction.Way == ByNextRun && !p.outdated(c)
	pauses := []Situation{Evicted, TasksNotRunning, Silent, Recovering, JobLost, JobManagerLost, OldRunNotEnded, ReadingSnapshots, Warming}
	isPause := (st == flink.Failing || st == flink.Unknown) && slices.Contains(pauses, sit) && (live(c) || c.isLostByEviction())
	switch blocked := p.ofBlockedEviction(c); {
	case blocked.Why != "" && (sit == Evicted || sit == Warming):
		s.stalled, s.about = evictionBlocked, blocked
		return Evicted, st, s
	case preparesNextRun && st == flink.Running:
		s.ready, s.stalled = true, ""
	case isPause && s.stalled == "":
		st = flink.Upgrading
	default:
		return sit, st, s
	}
	progress := ""
	if sit == FetchingState {
		progress = s.about.Why
	}
	s.about.Why = joinWords(p.ofEviction(c).Why, ": ", progress)
	return Evicted, st, s
}

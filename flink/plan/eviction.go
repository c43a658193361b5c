package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

const (
	idlePodLeaves     = 3 * time.Second  // an evicted pod without work is gone by then, and nothing has to be done
	leastGrace        = 90 * time.Second // a shorter one has no time for a next run, and then for replacements if that fails
	replacementsTake  = 90 * time.Second // of the grace is left to replacements, or a third of a shorter one
	nextRunTakes      = 90 * time.Second // a job does not wait for its turn if less than that would remain
	lastCall          = 12 * time.Second // before the deadline, which pods do not know if it is earlier than theirs
	roomReturnsWithin = 15 * time.Second // pods that the agent has ended count against a quota for so long
	flinkStartsIn     = 30 * time.Second
	orderAgainAfter   = 2 * time.Second
	runsAtOnce        = 3 // that take over from one node
	mostAttempts      = 2 // at an act for the next run: the replacements need none

	savepointBytesPerSecond = 40 << 20 // of one TaskManager
)

// EvictionWay is how a job gets off a node.
type EvictionWay string

// The ways. An eviction begins without one, and never returns from ByHandover.
const (
	ByNextRun  EvictionWay = "next-run" // as at an edit: nothing is repeated
	ByHandover EvictionWay = "handover" // to replacements within its run, after a checkpoint
)

// EvictionRecord is what is remembered of the last eviction of a run's pods.
type EvictionRecord struct {
	Since     time.Time   `json:",omitzero"` // when it was first seen; zero: none is under way
	Node      string      `json:",omitzero"`
	Way       EvictionWay `json:",omitzero"`
	WaySince  time.Time   `json:",omitzero"` // or since when no other job has had its turn
	Why       string      `json:",omitzero"` // ByHandover and not ByNextRun
	OrderedAt time.Time   `json:",omitzero"` // when its pods were last given an order
	GoneAt    time.Time   `json:",omitzero"` // when they were first seen to be gone
	Excused   time.Time   `json:",omitzero"` // Flink's time of the last exception that an eviction caused
	Blocked   bool        `json:",omitzero"` // the replacements could not start when its pods were last seen
	NodeLost  bool        `json:",omitzero"` // Kubernetes deleted its pods because Node does not answer: it is told as that
}

func (e EvictionRecord) underWay() bool { return !e.Since.IsZero() }

// EvictedFrom is the node that a job has to leave by a next run; empty: there is none. hasTurn: that run is coming up.
func (m Memory) EvictedFrom() (node string, hasTurn bool) {
	if c := m.Previous; c != nil && c.Eviction.Way == ByNextRun {
		return c.Eviction.Node, true
	}
	if c := m.Current; live(c) && c.Eviction.underWay() && c.Eviction.Way != ByHandover && c.Phase == PhaseProven {
		return c.Eviction.Node, m.Next != nil
	}
	return "", false
}

// orderDeparture chooses the way of an evicted run, and tells its pods.
func orderDeparture(p *pass, c *RunRecord) *Plan {
	p.chooseWay(c)
	s, e := p.look(c), &c.Eviction
	wanted := p.departureOf(c)
	stillReplaced := wanted == flink.DepartStay && s.Eviction.Replacements
	if !c.HA || s.Departure == wanted && !stillReplaced || p.now.Before(e.OrderedAt.Add(orderAgainAfter)) {
		return nil
	}
	e.OrderedAt = p.now
	return p.sayEvicted(c, said{action: OrderDeparture{Run: c.Run, Departure: wanted}, requeue: quick})
}

func (p *ledger) chooseWay(c *RunRecord) {
	e, seen := &c.Eviction, p.look(c).Eviction
	switch {
	case !e.underWay(), e.Way == ByHandover, c.leaves():
	case seen == nil:
		p.handOverInRun(c, "")
	case e.Way == "" && p.now.Sub(e.Since) < idlePodLeaves:
	case e.Way == "":
		p.beginEviction(c, *seen)
	case p.whyNoNextRun(c, *seen) != "":
		p.handOverInRun(c, p.whyNoNextRun(c, *seen))
	}
}

// beginEviction gives an eviction its first way, and counts it.
func (p *ledger) beginEviction(c *RunRecord, seen flink.Eviction) {
	switch why := p.whyNoNextRun(c, seen); {
	case why != "":
		p.handOverInRun(c, why)
	case p.prefersHandover(c):
		p.handOverInRun(c, evictedRepeatedly)
	default:
		c.Eviction.Way, c.Eviction.WaySince = ByNextRun, p.now
	}
	p.m.Evictions.add(p.now)
}

// whyNoNextRun is why an evicted run cannot be replaced as at an edit; empty: it can.
func (p *facts) whyNoNextRun(c *RunRecord, seen flink.Eviction) string {
	s := p.look(c)
	j, grace := s.REST.Job, seen.Deadline.Sub(seen.Since)
	isDown := s.JobManager.Waiting != "" || !s.JobManager.Exists() || s.REST.JobsListed && (j == nil || !j.AllRunning())
	wouldBeginAnew := c.Progress.Every < 0 && !p.saves() || j != nil && j.BatchDone > 0
	switch {
	case s.Shared != nil:
		return evictedShared
	case !c.HA:
		return evictedWithoutStorage
	case c.Spec.Switch == flink.SwitchCold:
		return evictedCold
	case seen.MayFollowSilence && c.Eviction.Way == "": // a next run would delete the replacements, which have a head start
		return evictedAfterSilence
	case isDown, p.refused() && !(p.differs(c) && c.Good):
		return evictedNotWorking
	case p.nextRunIsRefused(seen):
		return evictedNextFailed
	case wouldBeginAnew, p.m.Savepoint.Attempt > 0:
		return evictedUnsaved
	case grace < leastGrace, seen.Deadline.Sub(p.now) < reserveOf(seen):
		return evictedWithoutTime
	case p.savepointTakes(c) > seen.Deadline.Sub(p.now)-reserveOf(seen):
		return evictedTooLarge
	}
	return ""
}

// savepointTakes is how long it is likely to be until a run with a large state has stopped with a savepoint; 0: it needs none,
// or its state would be lost without one.
func (p *facts) savepointTakes(c *RunRecord) time.Duration {
	proof, until := flink.ProveStop(p.factsOfRun(c, c.Spec, flink.SuccessorPresumed)), flinkStartsIn
	if n := p.m.Next; n != nil && n.Phase == PhaseChecked {
		proof, until = p.proveStop(c), 0
	}
	isOnlyWay := !proof.Damage.IsZero()
	copiesMuch := p.needsProof(c) && proof.Way != flink.StopAtCheckpoint && p.stateFiles(c).Bytes > 0
	if !copiesMuch || isOnlyWay {
		return 0
	}
	perSecond := savepointBytesPerSecond * int64(c.Spec.TaskManagers())
	return until + time.Duration(p.stateFiles(c).Bytes/perSecond)*time.Second
}

// reserveOf is the part of a grace that is left to replacements.
func reserveOf(seen flink.Eviction) time.Duration {
	return min(replacementsTake, seen.Deadline.Sub(seen.Since)/3)
}

// handOverInRun gives up the next run of an eviction. One that an edit needs goes on.
func (p *ledger) handOverInRun(c *RunRecord, why string) {
	if c.Eviction.Way == ByNextRun && !p.changed(c) {
		p.dropNext()
		p.staysDown()
		p.m.Savepoint = SavepointRecord{}
	}
	c.Eviction.Way, c.Eviction.WaySince, c.Eviction.Why = ByHandover, p.now, why
}

func (p *facts) departureOf(c *RunRecord) flink.Departure {
	e, seen := c.Eviction, p.look(c).Eviction
	if seen == nil || e.Way == "" && !c.leaves() {
		return ""
	}
	blocksReplacements := seen.QuotaFull && p.now.Sub(e.WaySince) >= roomReturnsWithin
	switch {
	case e.Way != ByHandover, !p.verifiedNewest(c).Damage.IsZero():
		return flink.DepartStay
	case blocksReplacements, seen.Deadline.Sub(p.now) < lastCall, p.look(c).Departure == flink.DepartNow:
		return flink.DepartNow
	}
	return flink.DepartWhenReplaced
}

// replaceEvicted brings a successor of the same version for a run whose pods work on in their grace.
func replaceEvicted(p *pass, c *RunRecord) *Plan {
	if c.Eviction.Way != ByNextRun || p.look(c).Eviction == nil {
		return nil
	}
	if n := p.m.Next; n != nil && p.outdatedNext(n) {
		p.dropNext()
	}
	if p.m.Next == nil {
		if pl := p.first(beforeReplacingEvicted, c); pl != nil {
			return pl
		}
		p.bringBeside(p.newRun())
	}
	if why := p.whyNotTakingOver(p.m.Next); why != "" {
		p.handOverInRun(c, why)
		return again
	}
	before := p.m.Starts
	pl := p.first(replacingEvicted, p.m.Next)
	if p.m.Failures > before.Failures {
		p.nextRunFailed(c, before)
		return again
	}
	return pl
}

// nextRunFailed takes back what was counted for that: the job has not failed, and has another way.
func (p *ledger) nextRunFailed(c *RunRecord, before Starts) {
	p.m.Starts = before
	p.handOverInRun(c, evictedNextFailed)
}

// waitForTurn lets the jobs of a node begin by their priority, a few at a time and as far as there is room.
func waitForTurn(p *pass, c *RunRecord) *Plan {
	e, seen, turn := &c.Eviction, *p.look(c).Eviction, p.seen.Turn
	lacksRoom := c.Spec.MemoryBytes() > p.seen.Room.Free()
	isLate := seen.Deadline.Sub(p.now) < reserveOf(seen)+min(nextRunTakes, seen.Deadline.Sub(seen.Since)/2)
	othersGoFirst := turn.Waiting > 0 || turn.Replacing >= runsAtOnce
	if turn.Replacing > 0 && p.now.Sub(e.WaySince) > slow {
		e.WaySince = p.now // their room returns after their turn
	}
	switch {
	case lacksRoom && p.now.Sub(e.WaySince) >= roomReturnsWithin:
		p.handOverInRun(c, evictedWithoutRoom)
		return again
	case lacksRoom, othersGoFirst && !isLate:
		return p.sayEvicted(c, said{requeue: time.Second, about: ownWords(movingInTurn, p.ofEviction(c).Why)})
	}
	return nil
}

// whyNotTakingOver is why the successor of an evicted run is given up; empty: it is not. Room on nodes is waited for: a cluster
// may add one.
func (p *facts) whyNotTakingOver(n *RunRecord) string {
	s := p.look(n)
	quotaIsFull := wantsRoom(s) && waitingReasons(n, s)[0] == flink.WaitsForQuota
	switch {
	case n.Denied != nil && n.Denied.Kind == flink.RefusedNoRoom:
		return evictedWithoutRoom
	case quotaIsFull && p.now.Sub(n.Waiting) >= roomReturnsWithin:
		return evictedWithoutRoom
	case n.Denied != nil, n.LastErr != "" && n.Attempts > mostAttempts:
		return evictedNextFailed
	}
	return ""
}

// loadProgram goes through the steps of a check, which makes the start as quick as at an edit. The state is the program's own, so
// nothing is judged.
func loadProgram(p *pass, n *RunRecord) *Plan {
	if n.Phase != PhaseWarming {
		return nil
	}
	return p.act(Checking, p.state(n), p.preflight(n, p.m.Snapshot.Path), loadingProgram, n.Run, p.reason(n), p.atWork(n))
}

func switchFromEvicted(p *pass, n *RunRecord) *Plan {
	if pl := p.switchAtCheckpoint(n); pl != nil {
		return pl
	}
	return p.stop(Switching, flink.Upgrading, fmt.Sprintf(nextIsReady, n.Run))
}

// keepsEvictedVersion reports whether an evicted run is followed by its own version, since the order's cannot start.
func (p *facts) keepsEvictedVersion() bool {
	c := p.m.Current
	return c != nil && c.Eviction.Way == ByNextRun && c.Good && p.refused() && p.differs(c)
}

// goesOverForEviction reports whether the job is on its way to the next run of an eviction, with a version that has not failed.
func (p *facts) goesOverForEviction() bool {
	return slices.ContainsFunc([]*RunRecord{p.m.Current, p.m.Previous}, func(r *RunRecord) bool {
		return r != nil && r.Eviction.Way == ByNextRun && r.Good && p.m.Current.Good
	})
}

// tellHandover says that a job which works waits for the replacements of its evicted pods.
func tellHandover(p *pass, c *RunRecord) *Plan {
	if c.Eviction.Way != ByHandover || p.look(c).Eviction == nil || p.m.Instability.lasts() {
		return nil
	}
	return p.sayEvicted(c, said{requeue: time.Second})
}

func (p *pass) sayEvicted(c *RunRecord, how said) *Plan {
	st := p.goingOn()
	if p.order.Deleted || p.suspend() || c.leaves() {
		st = p.stopState()
	}
	if how.ready = st == flink.Running && !p.outdated(c); how.about.Why == "" {
		how.about = p.ofEviction(c)
	}
	if c.Eviction.NodeLost {
		how.about = watch.NodeStopped(c.Eviction.Node)
		return p.say(NodeLost, st, fmt.Sprintf(runEvicted, c.Run, how.about.Detail), how)
	}
	return p.say(Evicted, st, fmt.Sprintf(runEvicted, c.Run, how.about.Detail), how)
}

func (p *facts) ofEviction(c *RunRecord) flink.Explanation {
	if blocked := p.ofBlockedEviction(c); blocked.Why != "" {
		return blocked
	}
	if e := c.Eviction; e.Way == ByHandover && e.Why != "" {
		return explain.OfHandover(e.Node, e.Why)
	}
	return explain.OfEviction(c.Eviction.Node)
}

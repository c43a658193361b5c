package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// A large state is not copied in the gap. The next run fetches it while the old one works. The old one then takes a checkpoint
// and is canceled, and the next one builds on the files of that checkpoint. From the cancel on, all goes as with upgradeMode
// last-state.

const (
	lastCheckpointTakes = 20 * time.Second // of an eviction's grace
	lastStateWaits      = 30 * time.Second // for a last checkpoint: the job may be edited because it completes none
	leftToMove          = 45 * time.Minute // of the time in which a run stands by, for the stop and the start
)

// stateFiles is what is known of the state of a run that works.
func (p *facts) stateFiles(c *RunRecord) flink.StateFiles {
	j := p.look(c).REST.Job
	if j == nil || p.m.Fencing.Run != c.Run {
		return flink.StateFiles{}
	}
	return flink.LargeFiles(j.LargeState, p.m.Fencing.Files)
}

// filesToTell is what the status says of the job's state.
func (p *facts) filesToTell() flink.StateFiles {
	c := p.m.Current
	switch {
	case c == nil:
		return flink.StateFiles{}
	case c.End == nil:
		return p.stateFiles(c)
	}
	return flink.StateFiles{Final: c.LastCheckpoint.Rounds > 0 && p.isFinalCheckpointOf(c, p.m.Snapshot.Path)}
}

// switchAtCheckpoint fetches the state into a successor that is ready, and then stops the current run. nil: the proof has another way.
func (p *pass) switchAtCheckpoint(n *RunRecord) *Plan {
	c := p.m.Current
	if !p.needsProof(c) || p.goesUnsaved(c) {
		return nil
	}
	p.watchFetch(&n.Fetch, p.fetchDeadline(c))
	switch proof := p.proveStop(c); {
	case proof.Way == "":
		return p.refuseStop(c, proof)
	case !proof.Fetches:
		p.declineSwitch(n, proof.Obstacle)
		return nil
	case proof.AwaitsFiles() && !n.Fetch.isUnderWay(p.now):
		return p.verifyNewest(c, p.goingOn())
	case n.Fetch.isDone(p.now):
		p.stopsBy(c, proof)
		return p.cancel(c, cancelsAtCheckpoint, c.Run, n.Run, proof.Basis, unfinishedWords(n.Fetch))
	}
	return p.sayFetch(&n.Fetch, p.goingOn(), FetchAhead{From: c.Run, Into: n.Run}, flink.FetchHold)
}

func (p *ledger) watchFetch(f *FetchRecord, deadline time.Time) {
	f.watch(p.now, deadline)
	limit := stopLimit
	if p.order.Spec.UpgradeMode == flink.UpgradeLastState {
		limit = lastStateWaits
	}
	if !f.TakingSince.IsZero() && p.now.Sub(f.TakingSince) > limit {
		f.Obstacle = flink.SwitchCheckpointFailed
	}
}

// declineSwitch remembers an obstacle that is worth a word. Small state may grow while a savepoint fails.
func (p *ledger) declineSwitch(n *RunRecord, why flink.SwitchObstacle) {
	if n.Fetch = (FetchRecord{}); why != flink.SwitchSmall {
		n.Fetch.Obstacle = why
	}
}

// fetchDeadline is when an evicted run has to take its last checkpoint; zero: it has time.
func (p *facts) fetchDeadline(c *RunRecord) time.Time {
	seen := p.look(c).Eviction
	if seen == nil {
		return time.Time{}
	}
	return seen.Deadline.Add(-reserveOf(*seen) - lastCheckpointTakes)
}

// proveRescale lets the tasks restart only from a checkpoint that is proven. A large state first goes to the TaskManagers that will
// have it: they would download it in the gap.
func proveRescale(p *pass, c *RunRecord) *Plan {
	f, known := &c.Rescales.Step.Fetch, p.factsOfRun(c, p.order.Spec, flink.SuccessorInPlace)
	p.watchFetch(f, time.Time{})
	known.Shortage, known.NoFetch = f.Shortage, f.Obstacle
	switch proof := flink.ProveStop(known); {
	case proof.Way != flink.StopAtCheckpoint:
		return p.declineRescale(c, flink.RescaleObstacle(proof.Obstacle))
	case proof.AwaitsFiles() && !(proof.Fetches && f.isUnderWay(p.now)):
		return p.verifyNewest(c, p.goingOn())
	case !proof.Fetches, f.isDone(p.now):
		return nil
	}
	return p.sayFetch(f, p.goingOn(), FetchAhead{From: c.Run, Into: c.Run}, flink.FetchTake)
}

// fetchToStandBy fetches the state of a job that works in another cluster.
func (p *pass) fetchToStandBy(r *flink.Request, n *RunRecord) *Plan {
	checkpoint, f := flink.AddressOf(r.Target), &n.Fetch
	_, isCheckpoint := checkpoint.CheckpointID()
	hasAnswered := p.m.Trial != nil && p.m.Trial.ID == r.ID && p.m.Trial.Done
	canRead := isCheckpoint && n.options().Obstacle() == ""
	if p.order.Annotations[flink.FetchAnnotation] == "" || !canRead || hasAnswered {
		return nil
	}
	if p.watchFetch(f, r.NotAfter.Add(-leftToMove)); f.Obstacle != "" || f.hasCaughtUp() {
		return nil
	}
	return p.sayFetch(f, flink.Suspended, FetchAhead{Into: n.Run, Directory: checkpoint.Dir().String()}, flink.FetchNewest)
}

// tellFetched adds to the answer of a run that stands by whether it can start from a checkpoint without copying the state.
func (p *ledger) tellFetched(n *RunRecord) {
	p.m.Trial.Fetched = !n.Fetch.LeastAt.IsZero() && n.Fetch.Obstacle == ""
	p.m.Trial.OtherFormat = n.options().Obstacle()
}

// leaveAtCheckpoint stops a run whose state another cluster has fetched. nil: the proof has another way.
func (p *pass) leaveAtCheckpoint(c *RunRecord) *Plan {
	if p.order.Annotations[flink.FetchAnnotation] == "" || !p.needsProof(c) || p.goesUnsaved(c) {
		return nil
	}
	f := p.lastCheckpointOf(c)
	p.watchFetch(f, time.Time{})
	switch proof := p.proveStop(c); {
	case !proof.Fetches:
		return nil
	case proof.AwaitsFiles() && f.TakingSince.IsZero():
		return p.verifyNewest(c, flink.Suspending)
	case f.isDone(p.now):
		p.stopsBy(c, proof)
		return p.cancel(c, cancelsForMove, c.Run, proof.Basis)
	}
	return p.sayFetch(f, flink.Suspending, FetchAhead{From: c.Run}, flink.FetchHold)
}

// lastCheckpointOf is the record for the order's move. The other cluster has caught up already.
func (p *ledger) lastCheckpointOf(c *RunRecord) *FetchRecord {
	if c.LastCheckpoint.Restart != p.order.Restart {
		c.LastCheckpoint = LastCheckpoint{Restart: p.order.Restart, AnsweredAt: p.now}
	}
	return &c.LastCheckpoint.FetchRecord
}

func (p *pass) sayFetch(f *FetchRecord, st flink.JobState, a FetchAhead, last string) *Plan {
	if !a.From.IsZero() {
		p.verificationOf(p.m.Current, false) // takes what the answer says of the files
	}
	how := said{requeue: fetchEvery - p.now.Sub(f.AnsweredAt), about: explain.OfFetch(f.Bytes, f.Missing)}
	if a.Ask = f.nextAsk(p.now, last); a.Ask != "" {
		how.action, how.requeue = a, quick
	}
	if !f.TakingSince.IsZero() {
		how.about = ownWords(takingLastCheckpoint)
	}
	return p.say(FetchingState, st, fmt.Sprintf(fetchingRun, cmp.Or(a.Into, a.From), how.about.Detail), how)
}

func unfinishedWords(f FetchRecord) string {
	why := map[FetchEnd]string{FetchLate: fetchLate, FetchStalled: fetchStalled}[f.Unfinished]
	if why == "" {
		return ""
	}
	return fmt.Sprintf(fetchUnfinished, flink.Size(f.Missing), why)
}

// whySavepoint explains a savepoint that a person would not expect; empty: there is nothing to say.
func (p *facts) whySavepoint(c *RunRecord) flink.Explanation {
	return explain.OfSavepoint(c.StopProof, p.stateFiles(c).Bytes)
}

// ofSwitch is what a run that has just started has to say about a switch that copied its state. Its texts continue a sentence.
func (p *facts) ofSwitch(c *RunRecord) flink.Explanation {
	if !p.recent(c.PhaseSince) {
		return flink.Explanation{}
	}
	return explain.OfSwitch(c.After, c.Fetch.Obstacle, unfinishedWords(c.Fetch))
}

// mayBorrow reports whether a run may build on the files of the checkpoint that it starts from. It is called while the run before
// is the current one. In a failover the old run may live, and delete them. A snapshot that a person names may be anybody's.
func (p *facts) mayBorrow(r *RunRecord) bool {
	c := p.m.Current
	switch {
	case r.Intended == "":
		return false
	case flink.SamePath(r.Intended, p.order.Annotations[flink.BorrowAnnotation]):
		return true
	case c == nil || p.namesStart() || c.Run.Term != r.Run.Term || c.Spec.FlinkVersion != r.Spec.FlinkVersion:
		return false
	case flink.SamePath(r.Intended, c.Intended):
		return c.Borrows
	}
	return p.isFinalCheckpointOf(c, r.Intended)
}

// isFinalCheckpointOf reports whether a path is the last checkpoint of a run whose job Flink itself has ended.
func (p *facts) isFinalCheckpointOf(c *RunRecord, path string) bool {
	e := c.End
	hasEnded := e != nil && e.Listed && (e.Kind == EndFailed || e.Kind == EndCanceled && e.Cause == nil)
	return hasEnded && e.Snapshot.Kind == flink.KindCheckpoint && flink.SamePath(e.Snapshot.Path, path)
}

// filesOf is what the launcher is told about the files of a run.
func filesOf(r *RunRecord) string {
	switch {
	case r.Spec.Switch == flink.SwitchSavepoint || r.Spec.ShareWith != "":
		return flink.FilesOff
	case r.Borrows:
		return flink.FilesBorrow
	}
	return ""
}

const (
	fetchingRun          = "Run %s: %s"
	takingLastCheckpoint = "the job takes its last checkpoint before the switch"
	cancelsAtCheckpoint  = "Canceling run %s at its last checkpoint, since run %s has fetched the state (%s)%s"
	cancelsForMove       = "Canceling run %s at its last checkpoint, since the other cluster has fetched the state (%s)"
	fetchUnfinished      = ". %s of state were left to download while the job stood still, because %s"
	fetchLate            = "the time for the fetch ran out"
	fetchStalled         = "the state changed faster than it was fetched"
)

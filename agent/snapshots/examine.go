package snapshots

import (
	"cmp"
	"context"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

const (
	examineLimit = 10 * time.Second // of each check that a job's loop waits for
	examineEvery = 10 * time.Minute // a run that keeps failing
)

// examination is the last check for a run that failed.
type examination struct {
	run flink.Run
	at  time.Time
}

// Examine checks the snapshot that a failing job has to recover from, while its JobManager is still there. Flink's own error
// seldom names a damaged file. It does nothing for other jobs.
func (k *Keeper) Examine(ctx context.Context, o flink.Order, p plan.Plan, seen flink.Observed) {
	c := p.Memory.Current
	if k.scrubber == nil || c == nil || !failsInFlink(p, seen) {
		return
	}
	j, endpoint := k.job(o.UID), endpointOf(seen, c.Run)
	snapshot := cmp.Or(c.Checkpoint.Path, c.Intended)
	isRecent := j.examined.run == c.Run && time.Since(j.examined.at) < examineEvery
	if snapshot == "" || isRecent {
		return
	}
	if last := flink.AddressOf(snapshot); last.IsCheckpointOf(c.Run) {
		snapshot = last.Dir().Join(flink.NewestInDirectory).String()
	}
	j.examined, j.scrubbing = examination{c.Run, time.Now()}, nil
	k.noteNewest(j, o, c.Run, k.await(ctx, endpoint, newScrubbing(o.UID, examineLimit, snapshot))[0])
	j.health.repair.step, j.health.checkAt = repairNone, time.Time{} // if the job comes back, a repair begins with a new check
	if j.health.newest.IsDamaged() && k.list(ctx, j, endpoint, directoryOf(o, c)) == nil {
		k.examineOlder(ctx, j, o.UID, endpoint)
		j.readAt = time.Now()
		if s, err := k.decide(ctx, j, o, p.Memory, j.readAt); err == nil {
			j.stored = s.Stored
		}
	}
	j.tell(k.Inventory(o.UID).Trouble)
}

// failsInFlink reports whether a JobManager that answers has given up the current run's job, or restarts it again and again.
func failsInFlink(p plan.Plan, seen flink.Observed) bool {
	c := p.Memory.Current
	for _, r := range seen.Runs {
		if r.Run != c.Run || !r.REST.Reachable {
			continue
		}
		if c.End != nil && c.End.Kind == plan.EndFailed {
			return true
		}
		job := r.REST.Job
		if job == nil || job.Cause == nil {
			return false
		}
		neverRan := c.Phase != plan.PhaseProven
		return neverRan || job.Restarts > 1 && p.Status.State == flink.Failing
	}
	return false
}

// examineCandidate checks the snapshot that a failover is likely to take. The job is down meanwhile, so it only compares sizes.
func (k *Keeper) examineCandidate(ctx context.Context, j *job, run flink.Run, endpoint string) {
	if k.scrubber == nil || len(retain.Candidates(j.stored)) == 0 {
		return
	}
	s := newScrubbing(run.UID, examineLimit, j.stored[0].Path)
	s.query.MostOpened = 0
	found := k.await(ctx, endpoint, s)[0]
	if found.Damage.IsZero() {
		j.health = health{newest: flink.Scrub{Unknown: cmp.Or(found.Err, "a failover only compares the sizes of files")}}
		j.health.mark(j.stored)
		return
	}
	j.health.noteNewest(run, found, time.Now())
	k.examineOlder(ctx, j, run.UID, endpoint)
}

func (k *Keeper) examineOlder(ctx context.Context, j *job, uid, endpoint string) {
	if paths := j.health.unchecked(j.stored, flink.Run{}, time.Now()); len(paths) > 0 {
		j.health.noteOlder(paths, k.await(ctx, endpoint, newScrubbing(uid, examineLimit, paths...)), time.Now())
	}
	j.health.mark(j.stored)
}

// await needs no pause: the JobManager waits a moment before it says that it is not done.
func (k *Keeper) await(ctx context.Context, endpoint string, s *scrubbing) (results []flink.Scrubbed) {
	for results == nil {
		results = s.poll(ctx, k.scrubber, endpoint)
	}
	return results
}

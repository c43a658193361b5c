package snapshots

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Bounds of one check.
const (
	mostOpened = 10_000 // files
	scrubLimit = 5 * time.Minute
)

// scrubber is a Flink that can check the files of snapshots, and write a job's state in full.
type scrubber interface {
	Scrub(ctx context.Context, endpoint string, q flink.ScrubQuery) (results []flink.Scrubbed, done bool, err error)
	SaveNative(ctx context.Context, endpoint, jobID, triggerID, directory string) error
	CheckpointInFull(ctx context.Context, endpoint, jobID, triggerID string) (flink.Trigger, error)
}

// scrubbing is a check that a JobManager works on.
type scrubbing struct {
	query    flink.ScrubQuery
	ofNewest bool
	endsAt   time.Time
}

func newScrubbing(uid string, limit time.Duration, snapshots ...string) *scrubbing {
	now := time.Now()
	q := flink.ScrubQuery{UID: uid, ID: strconv.FormatInt(now.UnixNano(), 36), MostOpened: mostOpened, Snapshots: snapshots}
	return &scrubbing{query: q, endsAt: now.Add(limit)}
}

// poll returns one result for each snapshot; nil: the check is not over.
func (s *scrubbing) poll(ctx context.Context, f scrubber, endpoint string) []flink.Scrubbed {
	results, done, err := f.Scrub(ctx, endpoint, s.query)
	unknown := flink.Scrubbed{Err: "the check did not end in time"}
	switch {
	case err != nil:
		unknown.Err = err.Error()
	case !done && time.Now().Before(s.endsAt):
		return nil
	}
	all := slices.Repeat([]flink.Scrubbed{unknown}, len(s.query.Snapshots))
	copy(all, results)
	return all
}

// scrubNewest checks the newest checkpoint of a running job when that is due, and repairs it. busy: nothing else is to be done now.
func (k *Keeper) scrubNewest(ctx context.Context, j *job, o flink.Order, c *plan.RunRecord, endpoint string) (busy bool) {
	last := flink.AddressOf(c.Checkpoint.Path)
	if k.scrubber == nil {
		return false
	}
	if j.scrubbing == nil && last.IsCheckpointOf(c.Run) && j.health.isDue(c.Run, c.Checkpoint.ID, time.Now()) {
		j.scrubbing = newScrubbing(o.UID, scrubLimit, last.Dir().Join(flink.NewestInDirectory).String())
		j.scrubbing.ofNewest = true
	}
	return k.awaitScrub(ctx, j, o, c.Run, endpoint) || k.repair(ctx, j, c.Run, endpoint, directoryOf(o, c))
}

// scrubOlder checks the listed snapshots that have no recent result. It reports whether it has begun a check.
func (k *Keeper) scrubOlder(ctx context.Context, j *job, o flink.Order, run flink.Run, endpoint string) bool {
	paths := j.health.unchecked(j.stored, run, time.Now())
	if k.scrubber == nil || len(paths) == 0 {
		return false
	}
	j.scrubbing = newScrubbing(o.UID, scrubLimit, paths...)
	k.awaitScrub(ctx, j, o, run, endpoint)
	return true
}

func (k *Keeper) awaitScrub(ctx context.Context, j *job, o flink.Order, run flink.Run, endpoint string) (busy bool) {
	s := j.scrubbing
	if s == nil {
		return false
	}
	results := s.poll(ctx, k.scrubber, endpoint)
	switch {
	case results == nil || ctx.Err() != nil:
		return true
	case s.ofNewest:
		k.noteNewest(j, o, run, results[0])
	default:
		j.health.noteOlder(s.query.Snapshots, results, time.Now())
	}
	j.scrubbing = nil
	j.health.mark(j.stored)
	return false
}

func (k *Keeper) noteNewest(j *job, o flink.Order, run flink.Run, found flink.Scrubbed) {
	wasDamaged := j.health.newest.IsDamaged()
	j.health.noteNewest(run, found, time.Now())
	log := k.log.With(telemetry.KeyJob, o.Tenant+"/"+o.Name, "snapshot", found.Path)
	switch d := found.Damage; {
	case !d.IsZero():
		log.Warn("the newest snapshot is damaged", "file", d.File, "damage", d.Sentence("it"))
	case wasDamaged && !j.health.newest.IsDamaged():
		log.Info("the newest snapshot is whole again")
	}
}

// repair does the next step of writing the state in full.
func (k *Keeper) repair(ctx context.Context, j *job, run flink.Run, endpoint, directory string) (busy bool) {
	r := &j.health.repair
	switch r.step {
	case repairSave:
		s := saving{name: retain.IndependentName(run, r.began), run: run}
		j.noteIndependent(k.save(ctx, j, endpoint, directory, s), time.Now())
	case repairCheckpoint:
		switch t, err := k.scrubber.CheckpointInFull(ctx, endpoint, run.JobID(), run.TriggerID("full-"+retain.Stamp(r.began), 0)); {
		case ctx.Err() != nil:
		case err != nil:
			j.health.failRepair(err.Error(), time.Now())
		case t.Failure != nil:
			j.health.failRepair(t.Failure.String(), time.Now())
		case t.Completed:
			r.step = repairProve
		}
	default:
	}
	return r.step != repairNone
}

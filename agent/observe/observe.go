package observe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/heal"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// Runtime says what exists of a job's runs.
type Runtime interface {
	Observe(ctx context.Context, uid string) ([]flink.RunObserved, flink.Room, error)
}

// Flink asks one JobManager.
type Flink interface {
	Observe(ctx context.Context, endpoint string, q flink.RESTQuery) flink.REST
	Archived(ctx context.Context, dir, log string, q flink.RESTQuery) flink.REST
	ReadNewest(ctx context.Context, endpoint, checkpoints, stopDir string) (flink.Snapshot, error)
}

// Snapshots reads state storage. With errors.ErrUnsupported it leaves a kind of storage to the JobManager of the next run.
type Snapshots interface {
	Exists(ctx context.Context, path string) (bool, error)
	Newest(ctx context.Context, r flink.Run, checkpointsDir string) (flink.Snapshot, error)
	Savepoint(ctx context.Context, r flink.Run, directory string) (flink.Snapshot, error)
}

// Observer looks at jobs. It may be used from many goroutines, for one job from one at a time.
type Observer struct {
	runtime   Runtime
	flink     Flink
	snapshots Snapshots

	mu     sync.Mutex              // guards silent
	silent map[flink.Run]time.Time // since when a run's JobManager does not answer; forgotten at a restart of the agent
}

// New makes an Observer over its three ports.
func New(r Runtime, f Flink, s Snapshots) *Observer {
	return &Observer{runtime: r, flink: f, snapshots: s, silent: map[flink.Run]time.Time{}}
}

// Observe looks at one job once.
func (o *Observer) Observe(ctx context.Context, order flink.Order, m plan.Memory) (flink.Observed, error) {
	at := time.Now() // before the look: what is seen is at least this new
	runs, room, err := o.runtime.Observe(ctx, order.UID)
	if err != nil {
		return flink.Observed{}, fmt.Errorf("observe runs: %w", err)
	}
	q := plan.Ask(order, m)
	for i := range runs {
		run := runs[i].Run
		ask := flink.RESTQuery{JobID: run.JobID(), TriggerID: q.Triggers[run], Retention: run == q.Retention, State: run == q.State, Commits: run == q.Commits, Shared: runs[i].Shared != nil}
		ask.Fence, ask.Canceler, ask.IdleState = run == q.Fence, run == q.Canceler, run == q.IdleState
		ask.Sources = run == q.Sources
		ask.Replaced = m.Previous != nil && m.Previous.Run == run
		if r := q.Replay; r != nil && r.Run == run && !at.Before(r.NotBefore) {
			ask.Replay = &r.Query
		}
		if c := m.Current; c != nil && c.Run == run {
			ask.Position = heal.AskPosition(m.Tuning.Signs, c.Spec)
		}
		if alive := runs[i].JobManager.Exists(); q.WantsEnd(run) && (!alive || q.Had && !bringsBack(runs[i])) {
			ask.Archive = runs[i].Archive
		}
		o.ask(ctx, &runs[i], ask, at)
		if j, c := runs[i].REST.Job, m.Current; j != nil && c != nil && c.Run == run {
			j.Restarts = c.Rescales.Restarts.Without(*j)
		}
	}
	o.forget(order.UID, runs)
	seen := flink.Observed{At: at, Runs: runs, Room: room}
	if q.SnapshotPath != "" {
		seen.SnapshotCheck = o.exists(ctx, q.SnapshotPath)
	}
	if q.Dead != nil && !alive(runs, q.Dead.Run) {
		seen.Newest = o.newest(ctx, *q.Dead)
		o.read(ctx, *q.Dead, runs, seen.Newest)
	}
	return seen, nil
}

// bringsBack reports whether a run's JobManager has the job, or will have it again by itself.
func bringsBack(r flink.RunObserved) bool { return r.HA != nil && (r.HA.Graph || r.HA.Err != "") }

// ask adds what a run's JobManager answers, or what Flink wrote down of its job's end if there is none to ask.
func (o *Observer) ask(ctx context.Context, r *flink.RunObserved, q flink.RESTQuery, at time.Time) {
	if !r.JobManager.Exists() {
		if q.Archive != "" {
			r.REST = o.flink.Archived(ctx, q.Archive, r.JobManager.Log, q)
		}
		return
	}
	r.REST = flink.REST{Err: "its address is unknown: the record of the run is lost"}
	if r.Endpoint != "" {
		r.REST = o.flink.Observe(ctx, r.Endpoint, q)
		r.REST.Asked = true
		if r.Shared != nil {
			r.REST = share.REST(*r.Shared, r.REST)
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if r.REST.Reachable {
		delete(o.silent, r.Run)
		return
	}
	since, ok := o.silent[r.Run]
	if !ok {
		since = at
		o.silent[r.Run] = since
	}
	r.REST.SilentSince = since
}

// forget drops what is kept of a job's runs that do not exist any more.
func (o *Observer) forget(uid string, runs []flink.RunObserved) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for run := range o.silent {
		if run.UID == uid && !alive(runs, run) {
			delete(o.silent, run)
		}
	}
}

func (o *Observer) exists(ctx context.Context, path string) *flink.SnapshotCheck {
	ok, err := o.snapshots.Exists(ctx, path)
	if err != nil {
		return &flink.SnapshotCheck{Path: path, Err: err.Error()}
	}
	return &flink.SnapshotCheck{Path: path, Exists: ok}
}

// newest finds what a dead run left: the savepoint of its stop, or its newest checkpoint. A stop can fail after its savepoint is
// complete. A job without a fence then goes on, and commits checkpoints with higher numbers.
func (o *Observer) newest(ctx context.Context, d plan.DeadRun) *flink.NewestCheckpoint {
	newestIn := func(dir string) (flink.Snapshot, error) { return o.snapshots.Newest(ctx, d.Run, dir) }
	var savepoint flink.Snapshot
	if d.StopDir != "" {
		var err error
		if savepoint, err = o.snapshots.Savepoint(ctx, d.Run, d.StopDir); err != nil {
			n := unread(d.Run, err)
			if n.Damaged {
				checkpoint, err := searchDirectories(d, newestIn)
				if n.Before = checkpoint.Path; err != nil {
					n.Before = unread(d.Run, err).Before
				}
			}
			return n
		}
	}
	number := savepoint.ID
	savepoint.ID = 0                        // see flink.Snapshot
	if !savepoint.IsZero() && number == 0 { // the stop has ended the job
		return &flink.NewestCheckpoint{Run: d.Run, Snapshot: savepoint}
	}
	checkpoint, err := searchDirectories(d, newestIn)
	switch {
	case err != nil:
		return unread(d.Run, err)
	case !savepoint.IsZero() && number >= checkpoint.ID:
		return &flink.NewestCheckpoint{Run: d.Run, Snapshot: savepoint}
	}
	return &flink.NewestCheckpoint{Run: d.Run, Snapshot: checkpoint}
}

// searchDirectories prefers a run's own record of where its checkpoints are. A run of an earlier release has none: its
// checkpoints are searched where the agent saw some last.
func searchDirectories(d plan.DeadRun, newestIn func(dir string) (flink.Snapshot, error)) (flink.Snapshot, error) {
	if d.RecordsDir == "" {
		return newestIn(d.CheckpointsDir)
	}
	recorded, recordErr := newestIn(d.RecordsDir)
	if recorded.Kind == flink.KindCheckpoint {
		return recorded, recordErr
	}
	found, err := newestIn(d.CheckpointsDir)
	if recordErr != nil && found.Kind != flink.KindCheckpoint {
		return flink.Snapshot{}, recordErr
	}
	return found, err
}

// damageError is an error of Snapshots for which a snapshot's own file is to blame.
type damageError interface {
	error
	SoundBefore() string
}

func unread(run flink.Run, err error) *flink.NewestCheckpoint {
	n := &flink.NewestCheckpoint{Run: run, Err: err.Error(), Remote: errors.Is(err, errors.ErrUnsupported)}
	if damage, ok := errors.AsType[damageError](err); ok {
		n.Damaged, n.Before = true, damage.SoundBefore()
	}
	return n
}

// read has the JobManager of another run of the job, which has the credentials for that, look into the state storage for
// what a dead run left and this agent cannot read.
func (o *Observer) read(ctx context.Context, d plan.DeadRun, runs []flink.RunObserved, n *flink.NewestCheckpoint) {
	for _, r := range runs {
		if !d.Storage || r.Run == d.Run || !r.REST.Reachable {
			continue
		}
		s, err := searchDirectories(d, func(dir string) (flink.Snapshot, error) {
			return o.flink.ReadNewest(ctx, r.Endpoint, dir+"/"+d.Run.JobID(), d.StopDir)
		})
		n.Remote = false
		if err != nil {
			n.Err = err.Error()
			return
		}
		s.Run = d.Run
		n.Snapshot, n.Err, n.Read = s, "", true
		return
	}
}

func alive(runs []flink.RunObserved, run flink.Run) bool {
	for _, r := range runs {
		if r.Run == run {
			return r.Alive()
		}
	}
	return false
}

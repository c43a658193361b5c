package sim

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// Rhythms of the fake Flink. They are short, since an agent looks many times a second while it waits for these.
const (
	warmTakes   = time.Second            // start of a cluster until REST answers
	deployTakes = 400 * time.Millisecond // submission or failure of a job until all its tasks run
	saveTakes   = 400 * time.Millisecond // a savepoint
)

// retained is how many checkpoints Flink keeps.
const retained = 3

// settleSlack is what an agent may need beyond spec.settle to see that a version is good.
const settleSlack = 6 * time.Second

// job is a job in a fake Flink. The caller of its methods holds the lock of the storage.
type job struct {
	sql       sqlState
	place     *Place
	launch    flink.Launch
	submitted time.Time
	state     string // terminal state; empty: alive
	restored  File
	skipped   bool // its source no longer had the position of the snapshot that it started from
	tasks     tasks
	calm      time.Duration // the longest time without a failure, up to its last one
	fence

	asked int32 // parallelism that it gets at its next checkpoint; 0: no other one

	number      int64 // of its last snapshot
	checkpoints []File
	completed   int64
	latest      File // that committed
	savepoints  []*savepoint
}

// tasks are those of a job since its last failure.
type tasks struct {
	upAt, checkpointAt time.Time
	failAt             time.Time // zero: never
	failsWith          flink.Cause
	seenAt             time.Time // when an agent first saw them run
	settled            bool
	restarts           int32
	cause              *flink.Cause
}

// savepoint is one that was triggered.
type savepoint struct {
	flink.Trigger
	directory string
	due       time.Time
	stops     bool
}

func (j *job) working() bool { return j != nil && j.state == "" }

func (j *job) emit(kind EventKind, at time.Time, f File) {
	j.place.Storage.watch(Event{Kind: kind, At: at, Place: j.place, Launch: j.launch, File: f, Calm: j.longestCalm(at)})
}

func (j *job) longestCalm(until time.Time) time.Duration {
	since := j.submitted
	if cause := j.tasks.cause; cause != nil {
		since = cause.At
	}
	return max(j.calm, until.Sub(since))
}

func (j *job) deploy(at time.Time) {
	up := at.Add(deployTakes)
	j.tasks = tasks{upAt: up, checkpointAt: up.Add(j.launch.Spec.CheckpointInterval()), restarts: j.tasks.restarts, cause: j.tasks.cause}
	j.planFailure(up)
}

func (j *job) planFailure(from time.Time) {
	j.tasks.failAt = time.Time{}
	if after, cause := failure(j.launch.Spec, j.place.needsMemory); after > 0 {
		j.tasks.failAt, j.tasks.failsWith = from.Add(after), cause
	} else if f := j.place.fault; f.After > 0 {
		j.tasks.failAt, j.tasks.failsWith = from.Add(f.After), f.Cause
	}
}

// advance does what is due until now, in order.
func (j *job) advance(now time.Time) {
	for j.working() {
		at, do := j.tasks.checkpointAt, j.checkpoint
		if t := j.tasks.failAt; !t.IsZero() && t.Before(at) {
			at, do = t, j.fail
		}
		if s := j.pending(); s != nil && s.due.Before(at) {
			at, do = s.due, j.save
		}
		if j.on && j.beatAt.Before(at) {
			at, do = j.beatAt, j.heartbeat
		}
		if at.After(now) {
			return
		}
		do(at)
	}
}

func (j *job) write(s flink.Snapshot, intermediate bool) File {
	j.number++
	s.Path, s.Run = flink.NormalizePath(s.Path), j.launch.Run
	f := File{Snapshot: s, Number: j.number, Intermediate: intermediate, FlinkVersion: j.launch.Spec.FlinkVersion, Operators: operators(j.launch.Spec)}
	f.Meaning, f.sql = meaning(j.launch.Spec), j.sql
	j.place.Storage.files[s.Path] = f
	if !intermediate {
		j.latest = f
	}
	j.emit(Wrote, s.CompletedAt, f)
	return f
}

func (j *job) checkpoint(at time.Time) {
	if !j.passes(at) {
		return
	}
	j.leaves(footprint{origin: j.footprint().origin})
	l, id := j.launch, j.number+1
	path := fmt.Sprintf("%s/%s/chk-%d", config.DirsOf(l.Spec, l.Tenant, l.Run, "").Checkpoints, l.Run.JobID(), id)
	j.write(flink.Snapshot{Path: path, Kind: flink.KindCheckpoint, ID: id, CompletedAt: at}, false)
	j.checkpoints = append(j.checkpoints, j.latest)
	j.completed++
	j.keep(retained)
	j.tasks.checkpointAt = at.Add(l.Spec.CheckpointInterval())
	j.rescale(at)
}

func (j *job) keep(checkpoints int) {
	for ; len(j.checkpoints) > checkpoints; j.checkpoints = j.checkpoints[1:] {
		delete(j.place.Storage.files, j.checkpoints[0].Path)
	}
}

// trigger begins a savepoint, unless one has this id.
func (j *job) trigger(id, directory string, stops bool) {
	if j.triggered(id) != nil {
		return
	}
	j.savepoints = append(j.savepoints, &savepoint{flink.Trigger{ID: id}, directory, time.Now().Add(saveTakes), stops})
	if !j.working() || time.Now().Before(j.tasks.upAt) {
		j.abortSavepoints()
	} else if stops && j.on {
		j.leaves(footprint{origin: j.footprint().origin, stopping: true})
		j.passes(time.Now())
	}
}

func (j *job) triggered(id string) *flink.Trigger {
	for _, s := range j.savepoints {
		if s.ID == id {
			return new(s.Trigger)
		}
	}
	return nil
}

func (j *job) pending() *savepoint {
	for _, s := range j.savepoints {
		if !s.Completed {
			return s
		}
	}
	return nil
}

func (j *job) save(at time.Time) {
	s := j.pending()
	f := j.write(flink.Snapshot{Path: fmt.Sprintf("%s/savepoint-%d", s.directory, j.number+1), Kind: flink.KindSavepoint, CompletedAt: at}, !s.stops)
	s.Completed, s.Location = true, f.Path
	if s.stops {
		if !j.on || j.records().marker < j.launch.Run.Term {
			j.keep(0)
		}
		j.leaves(footprint{origin: j.footprint().origin})
		j.end(flink.JobFinished, at)
		j.beat(flink.BeatStopped, 0, at)
	}
}

func (j *job) abortSavepoints() {
	for s := j.pending(); s != nil; s = j.pending() {
		s.Completed, s.Failure = true, &flink.Cause{Message: "Not all required tasks are currently running"}
	}
}

// fail has Flink restart the tasks from their last checkpoint.
func (j *job) fail(at time.Time) {
	j.calm = j.longestCalm(at)
	j.tasks.cause = new(j.tasks.failsWith)
	j.tasks.cause.At = at
	if j.place.fault.GivesUp {
		j.end(flink.JobFailed, at)
		return
	}
	if !j.passes(at) {
		return
	}
	j.leaves(footprint{origin: j.footprint().origin})
	j.tasks.restarts++
	if n := len(j.checkpoints); n > 0 {
		j.restored = j.checkpoints[n-1]
	}
	j.abortSavepoints()
	j.deploy(at)
}

func (j *job) end(state string, at time.Time) {
	if j.working() {
		j.beat(flink.BeatEnded, 0, at)
	}
	j.vanish(state, at)
}

// vanish is an end of which the JobManager writes nothing.
func (j *job) vanish(state string, at time.Time) {
	if j.working() {
		j.state = state
		j.abortSavepoints()
		j.emit(Ended, at, File{})
	}
}

func (j *job) observe() *flink.JobObserved {
	spec, t := j.launch.Spec, &j.tasks
	o := &flink.JobObserved{
		ID: j.launch.Run.JobID(), Name: j.launch.Name, State: j.state, TasksTotal: spec.Parallelism + 1,
		Parallelism: spec.Parallelism, Wanted: spec.Parallelism, StartTime: j.submitted, Latest: j.latest.Snapshot, Completed: j.completed,
		CheckpointEvery: spec.CheckpointInterval(), CheckpointTimeout: 10 * time.Minute, Retention: flink.RetentionKept,
		Restarts: t.restarts, Cause: t.cause, WithoutBroker: j.place.fault.Source, StateTold: true, CommitsTold: true,
	}
	if f := j.restored; !f.IsZero() {
		o.Restored = &flink.Restored{Path: f.Path, ID: f.Number, IsSavepoint: f.Run != j.launch.Run, At: t.upAt.Add(-deployTakes)}
	}
	switch now := time.Now(); {
	case !j.working():
	case now.Before(t.upAt) && t.restarts > 0:
		o.State = flink.JobRestarting
	case now.Before(t.upAt):
		o.State = flink.JobInitializing
	default:
		o.State, o.TasksRunning = flink.JobRunning, o.TasksTotal
		if t.seenAt.IsZero() {
			t.seenAt = now
		}
		if !t.settled && j.completed > 0 && now.Sub(t.seenAt) > spec.SettleTime()+settleSlack {
			t.settled = true
			j.emit(Settled, now, File{})
		}
	}
	return o
}

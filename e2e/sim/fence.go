package sim

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/snapshots"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
)

// records are what the fences of one job keep in the state storage.
type records struct {
	marker     int32           // this term and all earlier ones are over
	beats      map[int32]beat  // the last of each term
	probes     map[int32]int32 // by term: the term that watches it
	footprints map[flink.Run]footprint
	// continuedAt is when another job has last begun from the job's state.
	continuedAt time.Time
}

// beat is a heartbeat.
type beat struct {
	at    time.Time
	run   int32
	every time.Duration
	state string
	probe int32

	progress flink.Progress
	limited  bool
}

// footprint is what shows that the job of a run began.
type footprint struct {
	origin   string
	stopping bool // it announced a stop, and has neither saved nor gone on since
}

func (s *Storage) recordsOf(uid string) *records {
	if s.records[uid] == nil {
		s.records[uid] = &records{beats: map[int32]beat{}, probes: map[int32]int32{}, footprints: map[flink.Run]footprint{}}
	}
	return s.records[uid]
}

// Marker is the last term of a job that a failover has ended; 0: none.
func (s *Storage) Marker(uid string) int32 {
	defer s.lock()()
	return s.recordsOf(uid).marker
}

// Stopping reports whether a run of a job has announced a stop whose savepoint is not written yet.
func (s *Storage) Stopping(uid string) bool {
	defer s.lock()()
	for _, t := range s.recordsOf(uid).footprints {
		if t.stopping {
			return true
		}
	}
	return false
}

// fence is that of one job, as agent/launcher has it.
type fence struct {
	on        bool
	beatAt    time.Time // of the next heartbeat
	takenOver bool

	unplacedAt time.Time // since when it has no TaskManager; zero: it has one
}

func (j *job) records() *records { return j.place.Storage.recordsOf(j.launch.Run.UID) }

func (j *job) leaves(t footprint) { j.records().footprints[j.launch.Run] = t }

func (j *job) footprint() footprint { return j.records().footprints[j.launch.Run] }

// continuesFrom leaves a record in the directory of another job, if that has the snapshot.
func (j *job) continuesFrom(f File) {
	if uid := f.Run.UID; uid != "" && uid != j.launch.Run.UID {
		j.place.Storage.recordsOf(uid).continuedAt = time.Now()
	}
}

// passes is a gate. If it is closed, the job has ended: Flink would restart it, and the gate of that restore fails.
func (j *job) passes(at time.Time) bool {
	switch {
	case !j.on:
		return true
	case j.place.Storage.down:
		j.tasks.cause = &flink.Cause{Class: "java.net.SocketTimeoutException", Message: "The state storage did not answer within 30 s", At: at}
	case j.records().marker >= j.launch.Run.Term:
		j.takenOver, j.tasks.cause = true, &flink.Cause{Class: flink.FencedClass, At: at}
	default:
		return true
	}
	j.end(flink.JobFailed, at)
	return false
}

func (j *job) beatEvery() time.Duration {
	return min(max(j.launch.Spec.CheckpointInterval(), 2*time.Second), 10*time.Second)
}

// heartbeat shows that the job lives, or cancels it.
func (j *job) heartbeat(at time.Time) {
	j.beatAt = at.Add(j.beatEvery())
	if !j.unplacedAt.IsZero() && at.Sub(j.unplacedAt) >= resourceWait {
		j.end(flink.JobFailed, at)
		return
	}
	if r, term := j.records(), j.launch.Run.Term; r.marker < term || j.place.Storage.down {
		j.beat(flink.BeatRunning, r.probes[term], at)
		return
	}
	j.takenOver = true
	j.end(flink.JobCanceled, at)
}

func (j *job) beat(state string, probe int32, at time.Time) {
	if run := j.launch.Run; j.on && !j.place.Storage.down {
		j.records().beats[run.Term] = beat{at, run.Run, j.beatEvery(), state, probe, j.progress(at), j.isLimited()}
	}
}

// resourceWait is how long Flink waits for a TaskManager until it gives the job up.
const resourceWait = 5 * time.Minute

func (j *job) progress(at time.Time) flink.Progress {
	if j.place.OlderFences {
		return flink.Progress{}
	}
	p := flink.Progress{Tasks: flink.TasksRunning, SinceCheckpoint: at.Sub(j.submitted), CheckpointEvery: j.launch.Spec.CheckpointInterval()}
	if n := len(j.checkpoints); n > 0 {
		p.SinceCheckpoint = at.Sub(j.checkpoints[n-1].CompletedAt)
	}
	switch {
	case !j.unplacedAt.IsZero():
		p.Tasks, p.TasksFor = flink.TasksUnplaced, at.Sub(j.unplacedAt)
	case at.Before(j.tasks.upAt):
		p.Tasks = flink.TasksStarting
	}
	return p
}

func (j *job) isLimited() bool { return !j.place.OlderFences && len(j.sinks().Sentences()) > 0 }

// sinks is the job's fence with what the launcher finds of its sinks.
func (j *job) sinks() flink.Fence {
	f := flink.Fence{On: true, SinksChecked: !j.place.OlderFences}
	switch class := j.launch.Spec.Jar.EntryClass; {
	case class == Prints:
		f.Repeating = []string{"print"}
	case j.place.OlderFences:
	case class == KeepsFileOpen:
		f.Limits, f.Sinks = []flink.Limit{flink.LimitOpenFile}, []flink.SinkLimit{{Name: "files", Limit: flink.LimitOpenFile}}
	case class == WritesToLake:
		f.Limits, f.Sinks = []flink.Limit{flink.LimitUnknownSink}, []flink.SinkLimit{{Name: "lake", Limit: flink.LimitUnknownSink}}
	}
	return f
}

// tellFence adds what an agent asks of a job's fence.
func (j *job) tellFence(q flink.RESTQuery, o *flink.JobObserved) {
	asked := q.Fence && o.State == flink.JobRunning || q.Canceler && o.State == flink.JobCanceled
	switch {
	case !asked || !j.place.Fences:
	case !j.on:
		o.Fence.Limits = []flink.Limit{flink.LimitOlderRun}
	case j.takenOver:
		o.Cause = &flink.Cause{Class: flink.FencedClass}
	default:
		o.Fence = j.sinks()
	}
}

// Witnesses is a fake Flink whose JobManagers can also watch and fence another term.
type Witnesses struct{ Tools }

var _ snapshots.Witness = Witnesses{}

var errStorageDown = errors.New("the state storage does not answer")

// Witness implements snapshots.Witness.
func (w Witnesses) Witness(_ context.Context, endpoint, directory string, watched, own int32, fence bool) (l failover.Look, err error) {
	err = w.callStorage(endpoint, func(c *cluster) error {
		r := w.place.Storage.recordsOf(path.Base(directory))
		switch {
		case w.place.Replica:
		case !fence:
			r.probes[watched] = own
		case r.marker < own-1:
			r.marker = own - 1
			w.place.Storage.watch(Event{Kind: Fenced, At: time.Now(), Place: w.place, Launch: c.launch})
		}
		l = r.look(watched, own, fence)
		return nil
	})
	return l, err
}

func (r *records) look(watched, own int32, fence bool) failover.Look {
	l := failover.Look{Marked: fence}
	b, beats := r.beats[watched]
	if beats {
		l.Beat, l.BeatRun, l.State, l.Every = fmt.Sprint(b), b.run, b.state, b.every
		l.Progress, l.Limited = b.progress, b.limited
		l.Age, l.Echo = time.Since(b.at), !fence && b.probe == own
	}
	for run, t := range r.footprints {
		if run.Term == watched && run.Run > l.LastRun {
			l.LastRun, l.Origin, l.Stopping = run.Run, t.origin, t.stopping
		}
	}
	l.Continued = fence && !r.continuedAt.IsZero() && !r.continuedAt.Before(b.at)
	ended := b.run > l.LastRun || b.run == l.LastRun && b.state == flink.BeatEnded
	l.Stopping = l.Stopping && fence && !ended
	return l
}

// Finish has the jobs of a uid come to the end of their input.
func (p *Place) Finish(uid string) {
	p.changeJobs(uid, func(j *job) {
		if j.checkpoint(time.Now()); j.working() {
			j.end(flink.JobFinished, time.Now())
			j.beat(flink.BeatFinished, 0, time.Now())
		}
	})
}

// LoseTaskManagers leaves the jobs of a uid with their JobManagers only.
func (p *Place) LoseTaskManagers(uid string) {
	p.changeJobs(uid, func(j *job) {
		j.deploy(time.Now().Add(2 * resourceWait))
		j.unplacedAt = time.Now()
	})
}

// RestartTasks has the tasks of the jobs of a uid start again, with a restore that takes some time.
func (p *Place) RestartTasks(uid string, takes time.Duration) {
	p.changeJobs(uid, func(j *job) {
		j.deploy(time.Now().Add(takes))
		j.unplacedAt = time.Time{}
	})
}

// DelayCheckpoint has the jobs of a uid complete no checkpoint for some time, while their tasks run.
func (p *Place) DelayCheckpoint(uid string, by time.Duration) {
	p.changeJobs(uid, func(j *job) { j.tasks.checkpointAt = time.Now().Add(by) })
}

func (p *Place) changeJobs(uid string, change func(*job)) {
	defer p.Storage.lock()()
	for _, j := range slices.Clone(p.Storage.jobs) {
		if j.place == p && j.launch.Run.UID == uid {
			change(j)
		}
	}
}

package sim

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/act"
	"github.com/waterwheel-io/waterwheel/flink"
)

var _ act.Rescaler = Witnesses{}

// Each job has a source that runs once, and a vertex with the job's parallelism.
const (
	sourceVertex = "source"
	countVertex  = "count"
)

// CheckRescale implements act.Rescaler.
func (w Witnesses) CheckRescale(_ context.Context, endpoint, jobID string, p flink.Program, _ int32) (check flink.RescaleCheck, err error) {
	err = w.callJob(endpoint, jobID, func(j *job) {
		switch {
		case !w.place.Rescales:
			check.Obstacle = flink.RescaleOlderRun
		case j.launch.Spec.Jar.EntryClass == ReadsParallelism:
			check.Obstacle = flink.RescaleOtherCode
		default:
			check.Parallelism = map[string]int32{sourceVertex: 1, countVertex: p.Parallelism}
		}
	})
	return check, err
}

// WarmUpSlots implements act.Rescaler.
func (w Witnesses) WarmUpSlots(context.Context, string, int32, int32) {}

// Rescale implements act.Rescaler, as Flink 2 does it: the tasks restart at the next checkpoint.
func (w Witnesses) Rescale(_ context.Context, endpoint string, r flink.Rescaling) (done bool, err error) {
	err = w.callJob(endpoint, r.JobID, func(j *job) {
		j.asked = cmp.Or(r.Vertices[countVertex], j.asked)
		if done = j.working() && !time.Now().Before(j.tasks.upAt); done {
			j.checkpoint(time.Now())
		}
	})
	if err == nil && !done {
		err = errors.New("not all tasks of the job are running")
	}
	return done, err
}

// rescale restarts the tasks from the checkpoint that was just taken, if another parallelism was asked for. Flink counts that as a
// restart.
func (j *job) rescale(at time.Time) {
	if j.asked == 0 || j.asked == j.launch.Spec.Parallelism {
		return
	}
	j.launch.Spec.Parallelism, j.asked, j.restored = j.asked, 0, j.latest
	j.tasks.restarts++
	j.abortSavepoints()
	j.deploy(at)
}

// tellVertices adds what a rescale in place needs to know of a job.
func (j *job) tellVertices(o *flink.JobObserved) {
	if !j.place.Rescales {
		return
	}
	o.Wanted = cmp.Or(j.asked, o.Wanted)
	o.Vertices = []flink.Vertex{
		{ID: sourceVertex, Name: sourceVertex, Parallelism: 1, Max: 1},
		{ID: countVertex, Name: countVertex, Parallelism: o.Wanted, Max: 128},
	}
}

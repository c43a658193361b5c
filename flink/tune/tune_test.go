package tune_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/tune"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

// job is one that has run well for an hour.
type job struct {
	tune.Case
	t *testing.T
}

func newJob(t *testing.T, change func(*flink.Spec)) *job {
	spec := flink.Default(flink.Spec{FlinkVersion: "2.3", Jar: flink.Jar{EntryClass: "A"}, Parallelism: 2})
	if change != nil {
		change(&spec)
	}
	j := &job{t: t, Order: flink.Order{UID: "j1", Generation: 1, Term: 1, Spec: spec}, Jobs: 1, Now: noon}
	j.runs()
	return j
}

// runs has the job run with what is decided by now.
func (j *job) runs() {
	spec := j.Order.Spec.Tuned(j.Memory.Tuning.Overrides)
	run := flink.Run{UID: "j1", Term: 1, Run: j.Memory.Tuning.Version + 1}
	j.Memory.Current = &plan.RunRecord{
		Run: run, Generation: j.Order.Generation, Tuned: j.Memory.Tuning.Version, Spec: spec, Phase: plan.PhaseProven,
		PhaseSince: j.Now.Add(-time.Hour), RunningAt: j.Now.Add(-time.Hour),
	}
	j.Seen = flink.Observed{At: j.Now, Runs: []flink.RunObserved{{
		Run: run, Launch: &flink.Launch{Run: run, Spec: spec}, JobManager: flink.Process{State: flink.ProcessRunning},
		REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, Job: &flink.JobObserved{
			State: flink.JobRunning, TasksRunning: 2, TasksTotal: 2, CheckpointEvery: 10 * time.Second, Completed: 5,
			Latest: flink.Snapshot{CompletedAt: j.Now.Add(-5 * time.Second)}, StartTime: j.Now.Add(-time.Hour),
		}},
	}}}
}

func (j *job) look() flink.Tuning {
	j.Memory.Tuning = tune.Next(j.Case)
	return j.Memory.Tuning
}

// falls has the job fail each minute with the same cause, until something is decided.
func (j *job) falls(most int, cause flink.Cause) flink.Tuning {
	for range most {
		if len(j.Memory.Tuning.Decisions) > 0 {
			break
		}
		j.Now = j.Now.Add(time.Minute)
		cause.At = j.Now
		o := j.Seen.Runs[0].REST.Job
		o.Restarts++
		o.Cause, o.State, o.TasksRunning = new(cause), flink.JobRestarting, 0
		j.look()
	}
	return j.Memory.Tuning
}

func (j *job) newest() flink.Decision {
	j.t.Helper()
	all := j.Memory.Tuning.Decisions
	if len(all) == 0 {
		j.t.Fatal("nothing was decided")
	}
	return all[len(all)-1]
}

var outOfHeap = flink.Cause{Class: "java.lang.OutOfMemoryError", Message: "Java heap space"}

func TestAJobThatRunsOutOfHeapGetsMoreAndKeepsIt(t *testing.T) {
	j := newJob(t, nil)
	got := j.falls(6, outOfHeap)
	d := j.newest()
	if d.By != flink.ByHealing || d.Outcome != flink.Trying || len(got.Overrides) == 0 || got.Version == 0 {
		t.Fatalf("%+v", got)
	}
	before, _ := flink.ParseMemory(j.Order.Spec.TaskManager.Memory)
	after, _ := flink.ParseMemory(j.Order.Spec.Tuned(got.Overrides).TaskManager.Memory)
	if after <= before || after > j.Order.Spec.MostMemory() {
		t.Errorf("a TaskManager has %d bytes, and had %d", after, before)
	}
	j.runs()
	j.Now = d.ProvenBy.Add(time.Second)
	if j.look(); j.newest().Outcome != flink.Proven || len(j.Memory.Tuning.Overrides) == 0 {
		t.Errorf("%+v", j.Memory.Tuning)
	}
	version := j.Memory.Tuning.Version
	j.Order.Requests = []flink.Request{{ID: "1", Verb: flink.UndoDecision, Target: "1", NotAfter: j.Now.Add(time.Hour)}}
	if got := j.look(); len(got.Overrides) != 0 || j.newest().Outcome != flink.Undone || got.Version == version {
		t.Errorf("undone by a person: %+v", got)
	}
}

func TestADecisionWithWhichTheJobCannotRunIsTakenBack(t *testing.T) {
	j := newJob(t, nil)
	got := j.falls(6, outOfHeap)
	j.Memory.Refused = &plan.RefusedRecord{Generation: 1, Tuned: got.Version, Reason: "NoRoom", Message: "no room"}
	if got := j.look(); len(got.Overrides) != 0 || j.newest().Outcome != flink.Undone || j.newest().Why != "the job did not run with it: no room" {
		t.Errorf("%+v", got)
	}
}

func TestWhatThePersonSaysWins(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*job)
		want   flink.Outcome
	}{
		"another value":  {func(j *job) { j.Order.Spec.TaskManager.Memory = "9Gi" }, flink.Replaced},
		"the same value": {func(j *job) { j.Order.Spec = j.Order.Spec.Tuned(j.Memory.Tuning.Overrides) }, flink.Accepted},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJob(t, nil)
			j.falls(6, outOfHeap)
			j.Order.Generation++
			c.change(j)
			got := j.look()
			field := func(o flink.Override) bool { return o.Field == flink.FieldTaskManagerMemory }
			if j.newest().Outcome != c.want || slices.ContainsFunc(got.Overrides, field) {
				t.Errorf("%+v", got)
			}
		})
	}
}

func TestAJobWhoseTroubleNoSettingCuresIsStoppedWithItsState(t *testing.T) {
	missing := flink.Cause{Class: "java.lang.ClassNotFoundException", Message: "com.example.Missing"}
	j := newJob(t, nil)
	got := j.falls(20, missing)
	if got.Hopeless == nil || got.Hopeless.Run != j.Memory.Current.Run || j.newest().Outcome != flink.Stopped {
		t.Fatalf("%+v", got)
	}
	j.Order.Restart++
	if got := j.look(); got.Hopeless != nil {
		t.Error("a restart does not help")
	}
	advised := newJob(t, func(s *flink.Spec) { s.Healing.Mode = flink.TuningAdvise })
	if got := advised.falls(20, missing); got.Hopeless != nil || advised.newest().Outcome != flink.Advised || !strings.Contains(advised.newest().Why, "Missing") {
		t.Errorf("advise: %+v", got)
	}
	off := newJob(t, func(s *flink.Spec) { s.Healing.Mode = flink.TuningOff })
	if got := off.falls(20, missing); len(got.Decisions) != 0 || len(got.Signs) == 0 {
		t.Errorf("off: %+v", got)
	}
}

func TestAPersonCanHaveTheAgentDecideNothing(t *testing.T) {
	j := newJob(t, nil)
	j.Order.Requests = []flink.Request{{ID: "1", Verb: flink.HoldTuning, NotAfter: j.Now.Add(time.Hour)}}
	if got := j.falls(6, outOfHeap); len(got.Decisions) != 0 {
		t.Errorf("%+v", got.Decisions)
	}
}

// load is what a job did that reads so much, and is busy for such a part of its time.
func load(at time.Time, rate, busy, lag float64) flink.Load {
	return flink.Load{At: at, Over: 10 * time.Second, Heap: 0.3, CPU: 0.3, Vertices: []flink.VertexLoad{
		{ID: "in", Name: "Source: in", Source: true, Parallelism: 2, Rate: rate, Busy: 0.1, MostBusy: 0.1, BackPressure: 0.8, Lag: lag},
		{ID: "work", Name: "work", Parallelism: 2, Rate: rate, Busy: busy, MostBusy: busy, Lag: -1},
	}}
}

func TestAJobThatFallsBehindGetsMoreTasks(t *testing.T) {
	for mode, want := range map[string]flink.Outcome{"": flink.Trying, flink.TuningAdvise: flink.Advised} {
		j := newJob(t, func(s *flink.Spec) { s.Autoscale = flink.Autoscale{Mode: mode, MaxParallelism: 8} })
		for i := range 12 {
			j.Now = j.Now.Add(10 * time.Second)
			j.Window = append(j.Window, load(j.Now, 1000, 1, 10_000*float64(i+1)))
			j.look()
		}
		d, spec := j.newest(), j.Order.Spec.Tuned(j.Memory.Tuning.Overrides)
		if d.By != flink.ByAutoscale || d.Outcome != want || len(d.Changes) != 1 || d.Changes[0].Field != flink.FieldParallelism {
			t.Errorf("mode %q: %+v", mode, d)
		}
		if grows := spec.Parallelism > 2; grows != (want == flink.Trying) {
			t.Errorf("mode %q: the job gets parallelism %d", mode, spec.Parallelism)
		}
		if len(j.Memory.Tuning.Decisions) != 1 {
			t.Errorf("mode %q: %d decisions", mode, len(j.Memory.Tuning.Decisions))
		}
	}
}

func TestAJobThatMovesKeepsWhatWasDecidedInItsLastCluster(t *testing.T) {
	j := newJob(t, nil)
	j.Memory.Current, j.Memory.Tuning = nil, flink.Tuning{}
	j.Order.Term = 2
	j.Order.Overrides = []flink.Override{{Field: flink.FieldParallelism, Spec: "2", Value: "8", Decision: 7}, {Field: flink.FieldTaskManagerMemory, Spec: "1Gi", Value: "2Gi"}}
	got := j.look()
	if spec := j.Order.Spec.Tuned(got.Overrides); spec.Parallelism != 8 || spec.TaskManager.Memory != j.Order.Spec.TaskManager.Memory {
		t.Errorf("it runs with parallelism %d and %s: its spec has another memory than there", spec.Parallelism, spec.TaskManager.Memory)
	}
	if d := j.newest(); d.By != flink.ByMove || got.Overrides[0].Decision != d.ID {
		t.Errorf("%+v", got)
	}
	j.Order.Requests = []flink.Request{{ID: "1", Verb: flink.UndoDecision, Target: "1", NotAfter: j.Now.Add(time.Hour)}}
	if got := j.look(); len(got.Overrides) != 0 {
		t.Errorf("undone, and it has %+v", got.Overrides)
	}
	if got := j.look(); len(got.Overrides) != 0 {
		t.Errorf("undone once, and it is back: %+v", got.Overrides)
	}
}

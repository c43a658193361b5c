package flinkrest_test

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
)

// lacks makes the JobManager one of an older agent.
func (w *world) lacks(tool string) *world {
	return w.says(toolCall, http.StatusInternalServerError, errorsBody("java.lang.ClassNotFoundException: dev.waterwheel.launcher."+tool+"\n"))
}

func TestNoStopIsTriggeredThatTheFenceDoesNotExpect(t *testing.T) {
	w := newWorld(t, "2.3.0").recorded("stop-trigger").says(toolCall, http.StatusServiceUnavailable, "")
	if err := client().Stop(t.Context(), w.URL, job1, trig, "x"); err == nil || w.count("POST /jobs/ID/stop") > 0 {
		t.Errorf("%v after %q", err, w.asked)
	}
	if err := client().Stop(t.Context(), w.lacks("ExpectStop").URL, job1, trig, "x"); err != nil {
		t.Errorf("a run of an older agent: %v", err)
	}
}

func TestAFenceTellsOfItself(t *testing.T) {
	look := func(w *world, state string, q flink.RESTQuery) *flink.JobObserved {
		w.recorded("overview").says("GET /jobs/overview", 200, `{"jobs":[{"jid":"`+job1+`","state":"`+state+`"}]}`)
		q.JobID = job1
		return client().Observe(t.Context(), w.URL, q).Job
	}
	j := look(newWorld(t, "2.3.0").tool(`{"on":true,"limits":["KafkaPrefix"],"repeating":["a"]}`), flink.JobRunning, flink.RESTQuery{Fence: true})
	if !j.Fence.Equal(flink.Fence{On: true, Limits: []flink.Limit{flink.LimitKafkaPrefix}, Repeating: []string{"a"}, Reprocessing: flink.SwitchOlderRun}) {
		t.Errorf("fence %+v", j.Fence)
	}
	for answer, want := range map[string]flink.Fence{
		`{"on":true,"sinks":[],"reprocessing":"AsyncIO"}`:                         {On: true, Reprocessing: "AsyncIO", SinksChecked: true},
		`{"on":true,"sinks":[{"name":"a","limit":"OpenFile"}],"reprocessing":""}`: {On: true, SinksChecked: true, Sinks: []flink.SinkLimit{{Name: "a", Limit: flink.LimitOpenFile}}},

		`{"on":true,"reprocessing":"","outputs":[{"name":"a","writing":"Appends"},{"name":"b","writing":"Other"}]}`: {
			On: true, Outputs: []flink.Output{{Name: "a", Writing: flink.WritingAppends}, {Name: "b"}},
		},
	} {
		if j = look(newWorld(t, "2.3.0").tool(answer), flink.JobRunning, flink.RESTQuery{Fence: true}); !j.Fence.Equal(want) {
			t.Errorf("%s: fence %+v", answer, j.Fence)
		}
	}
	j = look(newWorld(t, "2.3.0").lacks("FenceState"), flink.JobRunning, flink.RESTQuery{Fence: true})
	if j.Fence.On || !slices.Equal(j.Fence.Limits, []flink.Limit{flink.LimitOlderRun}) {
		t.Errorf("fence of an older run: %+v", j.Fence)
	}
	for answer, want := range map[string]bool{`{"on":true,"takenOver":true}`: true, `{"on":true}`: false} {
		if j = look(newWorld(t, "2.3.0").tool(answer), flink.JobCanceled, flink.RESTQuery{Canceler: true}); j.Cause.IsFence() != want {
			t.Errorf("%s: canceled by %v", answer, j.Cause)
		}
	}
}

func TestAWitnessPassesOnOnlyWhatItUnderstands(t *testing.T) {
	for answer, want := range map[string]failover.Look{
		`{"beat":"b","run":2,"every":2000,"state":"running","age":1500,"lastRun":3,"origin":"s3://b/sp","stopping":true}`: {
			Beat: "b", BeatRun: 2, Every: 2 * time.Second, State: flink.BeatRunning, Age: 1500 * time.Millisecond, LastRun: 3, Origin: "s3://b/sp", Stopping: true, Marked: true,
		},
		`{"lastRun":3,"origin":"file:///dev/null"}`: {LastRun: 3, Origin: flink.FromNothing, Marked: true},
		`{"lastRun":3,"origin":"s3://b/../sp"}`:     {LastRun: 3, Marked: true},
		`{"limited":true,"progress":{"tasks":"unplaced","tasksFor":1000,"sinceCheckpoint":3000,"checkpointEvery":2000}}`: {
			Marked: true, Limited: true,
			Progress: flink.Progress{Tasks: flink.TasksUnplaced, TasksFor: time.Second, SinceCheckpoint: 3 * time.Second, CheckpointEvery: 2 * time.Second},
		},
		`{"savedElsewhere":true,"newestElsewhere":"s3://own/a/chk-9"}`: {Marked: true, SavedElsewhere: true, NewestElsewhere: "s3://own/a/chk-9"},
		`{"savedElsewhere":true,"newestElsewhere":"any text"}`:         {Marked: true, SavedElsewhere: true},
		`{"continued":true}`: {Marked: true, Continued: true},
		`{"progress":{"tasks":"any text","tasksFor":1000}}`: {Marked: true},
		`{"state":"any text","origin":"any text"}`:          {Marked: true},
	} {
		if got, err := client().Witness(t.Context(), newWorld(t, "2.3.0").tool(answer).URL, "s3://b/j", 1, 2, true); err != nil || got != want {
			t.Errorf("%s: %+v, %v", answer, got, err)
		}
	}
	if got, err := client().Witness(t.Context(), newWorld(t, "2.3.0").lacks("Witness").URL, "s3://b/j", 1, 2, true); err != nil || got.Marked {
		t.Errorf("a shared Flink of an older agent: %+v, %v", got, err)
	}
}

// Flink lists no job that has ended after its JobManager was elected again, or before it started again.
func TestTheFenceIsAskedAboutAJobFromTheArchive(t *testing.T) {
	const savepoint = "s3://b/savepoints/t1-r1-0/savepoint-1"
	for name, c := range map[string]struct {
		state, fence, cause, latest string
		isTold                      bool
	}{
		"the fence canceled it":       {state: flink.JobCanceled, fence: `"on":true,"takenOver":true`, cause: flink.FencedClass, isTold: true},
		"the fence failed it":         {state: flink.JobFailed, fence: `"on":true,"takenOver":true`, cause: flink.FencedClass, isTold: true},
		"its stop had committed":      {state: flink.JobFailed, fence: `"on":true,"savedAs":"` + savepoint + `"`, cause: flink.SavedClass, latest: savepoint, isTold: true},
		"somebody else canceled it":   {state: flink.JobCanceled, fence: `"on":true`, isTold: true},
		"its JobManager has no fence": {state: flink.JobCanceled, fence: `"limits":["FlinkBuild"]`},
	} {
		r := lookIntoArchive(t, c.state, c.fence)
		if !r.Archived || r.Job.State != c.state {
			t.Fatalf("%s: %+v", name, r)
		}
		cause := cmp.Or(r.Job.Cause, &flink.Cause{})
		if cause.Class != c.cause || r.Job.Latest.Path != c.latest || r.Job.Fence.Known() != c.isTold {
			t.Errorf("%s: job %+v, cause %+v", name, r.Job, cause)
		}
	}
	if r := lookIntoArchive(t, flink.JobFailed, `"on":"no answer"`); r.Job != nil {
		t.Errorf("an end is told without the answer of the fence: %+v", r.Job)
	}
}

// lookIntoArchive gives both tools one answer, which has the fields of both.
func lookIntoArchive(t *testing.T, state, fence string) flink.REST {
	t.Helper()
	overview := strconv.Quote(`{"jobs":[{"jid":"` + job1 + `","state":"` + state + `"}]}`)
	w := newWorld(t, "2.3.0").recorded("overview").says("GET /jobs/overview", http.StatusOK, `{"jobs":[]}`)
	w.tool(`{"archive":[{"path":"/jobs/overview","json":` + overview + `}],` + fence + `}`)
	return client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1, Archive: "s3://b/ended", Canceler: true})
}

package flinkrest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestTheWarmUpGetsTheProgramAsItsStartWill(t *testing.T) {
	w := newWorld(t, "2.3.0").recorded("jars-plan", plan).says(run, 200, `{"jobid":"`+launcher.WarmUpJob+`"}`).
		says("GET /overview", 200, `{"slots-total":6}`).
		says("GET /jobs/overview", 200, `{"jobs":[{"jid":"`+launcher.WarmUpJob+`","state":"FINISHED"}]}`)
	p := flink.Program{EntryClass: flink.SQLRunner, Args: []string{"[]"}, Parallelism: 3, Edit: true, AllowLoss: true, WarmUpFor: job1}
	if _, err := client().Plan(t.Context(), w.URL, p, ""); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{
		"entryClass": "dev.waterwheel.launcher.WarmUp", "programArgsList": []any{flink.SQLRunner, "[]"}, "parallelism": 3.0, "jobId": launcher.WarmUpJob,
		"flinkConfiguration": map[string]any{
			"waterwheel.warm-up.job": job1, "waterwheel.warm-up.slots": "6", "waterwheel.state-change.allow-loss": "true",
		},
	}
	if diff := cmp.Diff(want, w.body(run)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if w.count("GET /jobs/ID/checkpoints") != 1 {
		t.Errorf("the answers about a job are not warmed up: asked %v", w.asked)
	}
}

func TestASwitchWaitsForNoNeedlessAnswer(t *testing.T) {
	finished := func() *world {
		return newWorld(t, "2.3.0").recorded("overview").tool(`{"main":"running"}`).
			says("GET /jobs/overview", 200, `{"jobs":[{"jid":"`+job1+`","state":"FINISHED"}]}`)
	}
	for operation, toolCalls := range map[string]int{`{"location":"file:/s/sp-1"}`: 0, `{"failure-cause":{"stack-trace":"java.io.IOException: no"}}`: 1} {
		w := finished().says("GET /jobs/ID/savepoints/ID", 200, `{"status":{"id":"COMPLETED"},"operation":`+operation+`}`)
		client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1, TriggerID: trig})
		if w.count(toolCall) != toolCalls {
			t.Errorf("after a stop with %s: asked %v", operation, w.asked)
		}
	}

	w := finished()
	r := client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1, Replaced: true})
	if r.Job == nil || r.Job.State != flink.JobFinished || len(w.asked) != 2 {
		t.Errorf("of a replaced run: %+v, asked %v", r.Job, w.asked)
	}
}

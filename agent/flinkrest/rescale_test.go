package flinkrest_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	putRequirements = "PUT /jobs/ID/resource-requirements"
	postCheckpoint  = "POST /jobs/ID/checkpoints"
)

func checkpointing(t *testing.T, operation string) *world {
	t.Helper()
	return newWorld(t, "2.3.0").says(putRequirements, 200, `{}`).says(postCheckpoint, 202, `{}`).
		says("GET /jobs/ID/checkpoints/ID", 200, `{"status":{"id":"COMPLETED"},"operation":`+operation+`}`)
}

func TestTheTasksRestartRightAfterACheckpoint(t *testing.T) {
	for first, begins := range map[bool]string{true: "POST", false: "PUT"} {
		w := checkpointing(t, `{"checkpointId":7}`)
		done, err := client().Rescale(t.Context(), w.URL, flink.Rescaling{JobID: job1, TriggerID: trig, Vertices: map[string]int32{"a": 3}, CheckpointFirst: first})
		if !done || err != nil || len(w.asked) != 3 || !strings.HasPrefix(w.asked[0], begins) {
			t.Errorf("checkpoint first %t: %t, %v after %q", first, done, err, w.asked)
		}
		want := map[string]any{"a": map[string]any{"parallelism": map[string]any{"lowerBound": 1.0, "upperBound": 3.0}}}
		if diff := cmp.Diff(want, w.body(putRequirements)); diff != "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
	}
}

func TestNoTaskRestartsAfterACheckpointThatFailed(t *testing.T) {
	w := checkpointing(t, `{"failure-cause":{"class":"java.io.IOException","stack-trace":"java.io.IOException: no"}}`)
	done, err := client().Rescale(t.Context(), w.URL, flink.Rescaling{JobID: job1, TriggerID: trig, Vertices: map[string]int32{"a": 3}, CheckpointFirst: true})
	if done || err == nil || w.count(putRequirements) > 0 {
		t.Errorf("%t, %v after %q", done, err, w.asked)
	}
}

func TestTheCheckOfARescale(t *testing.T) {
	program := flink.Program{EntryClass: "M", Args: []string{"--x"}, Parallelism: 3}
	w := newWorld(t, "2.3.0").tool(`{"obstacle":"","parallelism":{"a":3}}`)
	check, err := client().CheckRescale(t.Context(), w.URL, job1, program, 2)
	if err != nil || check.Obstacle != "" || check.Parallelism["a"] != 3 {
		t.Errorf("%+v, %v", check, err)
	}
	body := w.body(toolCall)
	if args, _ := body["programArgsList"].([]any); !slices.Equal(args, []any{job1, "2", "M", "--x"}) || body["parallelism"] != 3.0 {
		t.Errorf("asked %v", body)
	}
	for want, w := range map[flink.RescaleObstacle]*world{
		flink.RescaleOlderRun:    newWorld(t, "2.3.0").lacks("CheckRescale"),
		flink.RescaleCheckFailed: newWorld(t, "2.3.0").says(toolCall, http.StatusInternalServerError, errorsBody("java.lang.Error: no\n")),
	} {
		if check, err := client().CheckRescale(t.Context(), w.URL, job1, program, 2); err != nil || check.Obstacle != want {
			t.Errorf("%+v, %v; want %s", check, err, want)
		}
	}
}

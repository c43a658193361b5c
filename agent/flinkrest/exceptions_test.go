package flinkrest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARestartThatASinkAsksForIsNoFailure(t *testing.T) {
	const (
		lost   = "org.apache.flink.util.FlinkException: The TaskManager is lost"
		paimon = "java.lang.RuntimeException: This exception is intentionally thrown after committing the restored checkpoints. By restarting"
	)
	type thrown struct {
		second int
		stack  string
	}
	for _, c := range []struct {
		name, state        string
		restarts, failures int32
		history            []thrown
		cause              string
	}{
		{"after a start from a snapshot", flink.JobRunning, 1, 0, []thrown{{1, paimon}}, ""},
		{"after a lost TaskManager", flink.JobRunning, 2, 1, []thrown{{1, lost}, {9, paimon}}, "is lost"},
		{"before Flink has told its exception", flink.JobRestarting, 2, 1, []thrown{{1, lost}}, "is lost"},
		{"between two failures", flink.JobRestarting, 4, 2, []thrown{{1, lost}, {9, paimon}, {12, lost}, {20, paimon}}, "is lost"},
		{"again after a later rescale", flink.JobRunning, 2, 0, []thrown{{1, paimon}, {300, paimon}}, ""},
		{"but in a loop it is one", flink.JobRunning, 3, 2, []thrown{{1, paimon}, {9, paimon}, {20, paimon}}, "intentionally"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var entries []map[string]any
			for _, e := range slices.Backward(c.history) {
				entries = append(entries, map[string]any{"stacktrace": e.stack, "timestamp": e.second * 1000})
			}
			history, err := json.Marshal(map[string]any{"exceptionHistory": map[string]any{"entries": entries}})
			if err != nil {
				t.Fatal(err)
			}
			w := newWorld(t, "2.3.0").recorded("overview").recorded("job-running").recorded("checkpoints-completed").
				says("GET /jobs/overview", http.StatusOK, fmt.Sprintf(`{"jobs":[{"jid":%q,"state":%q}]}`, job1, c.state)).
				says("GET /jobs/ID/metrics?get=numRestarts", http.StatusOK, fmt.Sprintf(`[{"id":"numRestarts","value":"%d"}]`, c.restarts)).
				says("GET /jobs/ID/exceptions?maxExceptions=8", http.StatusOK, string(history))

			job := client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1}).Job

			if job.Restarts != c.failures {
				t.Errorf("the job has failed %d times, want %d", job.Restarts, c.failures)
			}
			if hasCause := job.Cause != nil; hasCause != (c.cause != "") || hasCause && !strings.Contains(job.Cause.Message, c.cause) {
				t.Errorf("its cause is %v, want %q", job.Cause, c.cause)
			}
		})
	}
}

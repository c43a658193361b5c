package process_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/process"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestNewestFindsTheCheckpointsThatAProgramWroteElsewhere(t *testing.T) {
	run := flink.Run{UID: "u1", Term: 1, Run: 2}
	expected, chosen := t.TempDir(), filepath.Join(t.TempDir(), "my state", run.JobID())
	for _, name := range []string{"chk-8", "chk-9", "chk-10"} {
		put(t, filepath.Join(chosen, name, "_metadata"), whole)
	}
	put(t, filepath.Join(expected, run.JobID(), "_void-9-11"), "")
	newestWith := func(record string) (flink.Snapshot, error) {
		put(t, filepath.Join(expected, run.JobID(), "_elsewhere"), record)
		return process.Snapshots{}.Newest(t.Context(), run, expected)
	}

	if got, err := newestWith("file:" + chosen); err != nil || !flink.SamePath(got.Path, chosen+"/chk-9") {
		t.Errorf("got %q, %v; want the newest that is not void", got.Path, err)
	}
	for record, want := range map[string]string{
		"":                                 "only the checkpoints of this run",
		filepath.Dir(chosen):               "only the checkpoints of this run",
		chosen + "/missing/" + run.JobID(): "no such file",
		"s3://bucket/" + run.JobID():       "only a JobManager can read it",
		strings.Repeat("x", 5000):          "at most 4096 bytes",
	} {
		if got, err := newestWith(record); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: got %q, %v; want an error with %q", record, got.Path, err, want)
		}
	}
}

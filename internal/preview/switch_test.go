package preview_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

func TestAnEditOfALargeStateSaysWhichWayItTakesAndWhatItCopies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*preview.Job, *flink.Spec)
		want   string
	}{
		"proven": {func(*preview.Job, *flink.Spec) {}, "fetches about 2.0 GiB of state while the old one works"},
		"small":  {func(j *preview.Job, _ *flink.Spec) { j.Status.Files = flink.StateFiles{} }, "It stops with a savepoint. "},
		"off": {
			func(_ *preview.Job, s *flink.Spec) { s.Switch = flink.SwitchSavepoint },
			"About 2.0 GiB of state are uploaded and downloaded while it stands still, because spec.switch is savepoint",
		},
		"sinks repeat": {func(j *preview.Job, _ *flink.Spec) { j.Status.Fence.Repeating = []string{"print"} }, "would write rows again"},
		"repeats allowed": {
			func(j *preview.Job, s *flink.Spec) {
				j.Status.Fence.Repeating, s.UpgradeMode = []string{"print"}, flink.UpgradeLastState
			},
			"stops at a checkpoint",
		},
		"rows repeat": {func(*preview.Job, *flink.Spec) {}, "processed again, so functions repeat their calls to other systems. spec.switch: savepoint"},
		"async I/O":   {func(j *preview.Job, _ *flink.Spec) { j.Status.Fence.Reprocessing = "AsyncIO" }, "because its async I/O would repeat calls"},
		"an option without a rule": {
			func(_ *preview.Job, s *flink.Spec) {
				s.FlinkConfiguration = map[string]string{"pipeline.force-avro": "true"}
			},
			"because pipeline.force-avro changes",
		},
		"a small disk": {
			func(j *preview.Job, s *flink.Spec) {
				s.FlinkConfiguration, s.TaskManager.Disk = map[string]string{"state.backend.type": "rocksdb"}, "1Gi"
				j.Spec.FlinkConfiguration = s.FlinkConfiguration
			},
			"needs 2.2 GiB of disk for its share of the state, and would have 1.0 GiB",
		},
		"on the heap":   {func(j *preview.Job, _ *flink.Spec) { j.Status.Files.Obstacle = flink.SwitchOtherBackend }, "rocksdb"},
		"another Flink": {func(j *preview.Job, _ *flink.Spec) { j.Spec.FlinkVersion = "2.2" }, "the version of Flink changes"},
		"in place": {
			func(_ *preview.Job, s *flink.Spec) { s.SQL, s.Parallelism = first.SQL, 2 },
			"first fetch their part of about 2.0 GiB",
		},
	} {
		j, want := job(first, flink.Running), second
		j.Status.Files, j.Status.Fence = flink.StateFiles{Bytes: 2 << 30}, flink.Fence{On: true, SinksChecked: true}
		c.change(j, &want)
		wanted{"Restart NotChecked", c.want}.check(t, name, preview.Edit{Job: j, Want: want, Cluster: eu}.Outcome(preview.Check{}))
	}
}

package config_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/option"
)

const gcsChunk = "gs.outputstream.upload.chunk.size"

// settingOf is what a process reads: its arguments count above the file.
func settingOf(c config.Config, p config.Process, key string) string {
	for _, arg := range p.Args {
		if value, ok := strings.CutPrefix(arg, key+"="); ok {
			return value
		}
	}
	return config.Setting(c.YAML, key)
}

func sizedRun(t *testing.T, where config.Place, jobManager, taskManager string, slots int32, own map[string]string) config.Config {
	t.Helper()
	c, err := config.For(launch(func(s *flink.Spec) {
		s.JobManager.Memory = jobManager
		s.TaskManager.Memory = taskManager
		s.TaskManager.Slots = slots
		s.FlinkConfiguration = own
	}), where)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestTheChunkOfEachProcessFollowsItsOwnHeap(t *testing.T) {
	for _, tc := range []struct {
		jobManager, taskManager     string
		slots                       int32
		ofJobManager, ofTaskManager string
	}{
		{"512Mi", "512Mi", 1, "2097152", "2097152"},
		{"512Mi", "512Mi", 4, "2097152", "1048576"},
		{"512Mi", "8Gi", 2, "2097152", "33554432"},
		{"64Gi", "512Mi", 1, "67108864", "2097152"},
	} {
		for _, where := range []config.Place{place("2.3.0"), pod("2.3.0", nil)} {
			c := sizedRun(t, where, tc.jobManager, tc.taskManager, tc.slots, nil)
			got := []string{settingOf(c, c.JobManager, gcsChunk), settingOf(c, c.TaskManager, gcsChunk)}
			if !slices.Equal(got, []string{tc.ofJobManager, tc.ofTaskManager}) {
				t.Errorf("%+v: the chunks are %q", tc, got)
			}
		}
	}
}

func TestClusterAndSpecChooseABufferInEitherSpelling(t *testing.T) {
	for ours, theirs := range map[string]string{
		gcsChunk: "fs." + gcsChunk, "gs.writer.chunk.size": "gs.writer.chunk.size", "fs.azure.read.request.size": "azure.read.request.size",
	} {
		chosen := map[string]string{theirs: "262144"}
		cluster := pod("2.3.0", func(p *config.Place) { p.Settings = chosen })
		for _, c := range []config.Config{sizedRun(t, cluster, "512Mi", "8Gi", 1, nil), sizedRun(t, place("2.3.0"), "512Mi", "8Gi", 1, chosen)} {
			if got := settingOf(c, c.TaskManager, theirs); got != "262144" {
				t.Errorf("%s is %q", theirs, got)
			}
			if got := settingOf(c, c.TaskManager, ours); ours != theirs && got != "" {
				t.Errorf("%s is %q beside %s", ours, got, theirs)
			}
		}
	}
}

// A run of an older agent has none of these settings, and its checkpoints must count for the next run.
func TestBuffersAreNoOptionsOfState(t *testing.T) {
	var keys []string
	for line := range strings.Lines(sizedRun(t, place("2.3.0"), "512Mi", "512Mi", 1, nil).YAML) {
		if key, _, _ := strings.Cut(line, ":"); strings.HasPrefix(key, "gs.") || strings.HasPrefix(key, "fs.azure.") {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 || slices.ContainsFunc(keys, option.MayChangeFormat) {
		t.Errorf("the settings are %q, want some, and none that changes the format of state", keys)
	}
}

package config_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

func runOf(t *testing.T, spec flink.Spec, ofCluster map[string]string) config.Config {
	t.Helper()
	spec.SQL += "INSERT INTO a SELECT 1"
	spec.TaskManager.Memory = "2Gi"
	launch := flink.Launch{Run: flink.Run{UID: "abc", Term: 1, Run: 1}, Tenant: "default", Spec: flink.Default(spec)}
	c, err := config.For(launch, config.Place{FlinkVersion: "2.3.0", StateRoot: "/state", Settings: ofCluster})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestATaskManagerGetsOneCollectorAndOneFirstHeap(t *testing.T) {
	for want, spec := range map[string]flink.Spec{
		"-XX:+UseParallelGC": {},
		"-XX:+UseG1GC":       {Optimize: flink.OptimizeNever},
		"-XX:+UseZGC":        {JavaOptions: []string{"-XX:+UseZGC"}},
	} {
		isOther := func(flag string) bool { return !strings.HasSuffix(flag, "GC") && !strings.HasPrefix(flag, "-Xms") }
		if got := slices.DeleteFunc(runOf(t, spec, nil).TaskManager.JVM, isOther); len(got) != 2 || !slices.Contains(got, want) {
			t.Errorf("the flags are %q, want %s and one -Xms", got, want)
		}
	}
}

func TestACollectorInAVariableIsTheOnlyOne(t *testing.T) {
	for _, name := range flink.JavaVariables() {
		c := runOf(t, flink.Spec{Env: []flink.Variable{{Name: name, Value: `-Da=b "-XX:+UseG1GC"`}}}, nil)
		if flags := slices.Concat(c.JobManager.JVM, c.TaskManager.JVM); slices.ContainsFunc(flags, func(f string) bool { return strings.HasSuffix(f, "GC") }) {
			t.Errorf("beside G1 in %s, the flags are %q", name, flags)
		}
	}
}

func TestABatchJobIsNotDebloated(t *testing.T) {
	spec := flink.Spec{SQL: "SET 'execution.runtime-mode' = 'batch';", Autoscale: flink.Autoscale{MaxParallelism: 4}}
	if c := runOf(t, spec, nil); strings.Contains(c.YAML, "debloat") {
		t.Errorf("the run has:\n%s", c.YAML)
	}
}

func TestRocksDBOfAClusterLeavesTheJVMItsMargin(t *testing.T) {
	spec := flink.Default(flink.Spec{SQL: "INSERT INTO a SELECT 1", TaskManager: flink.TaskManager{Resources: flink.Resources{Memory: "1Gi"}}})
	launch := flink.Launch{Run: flink.Run{UID: "abc", Term: 1, Run: 1}, Tenant: "default", Spec: spec}
	c, err := config.For(launch, config.Place{FlinkVersion: "2.3.0", StateRoot: "/state", Settings: map[string]string{"state.backend.type": "rocksdb"}})
	if err != nil || !slices.Contains(c.TaskManager.Args, "taskmanager.memory.jvm-overhead.min=192m") || !slices.Contains(c.TaskManager.JVM, "-Xms224m") {
		t.Errorf("the TaskManager is %+v, %v", c.TaskManager, err)
	}
}

func TestClusterSpecAndScriptWinOverTheRulesForSpeed(t *testing.T) {
	const onDisk, bloom = "SET 'state.backend.type' = 'rocksdb';", "state.backend.rocksdb.use-bloom-filter"
	off := map[string]string{bloom: "false"}
	if got := config.Setting(runOf(t, flink.Spec{SQL: onDisk}, nil).YAML, bloom); got != "true" {
		t.Errorf("by default %s is %q", bloom, got)
	}
	for who, c := range map[string]config.Config{
		"cluster": runOf(t, flink.Spec{SQL: onDisk}, off),
		"spec":    runOf(t, flink.Spec{SQL: onDisk, FlinkConfiguration: off}, nil),
		"script":  runOf(t, flink.Spec{SQL: onDisk + "SET '" + bloom + "' = 'false';"}, nil),
	} {
		if config.Setting(c.YAML, bloom) == "true" || strings.Contains(c.YAML, "bloom-filters") {
			t.Errorf("the %s has turned bloom filters off, and the run has:\n%s", who, c.YAML)
		}
	}
}

func TestAProfileOfRocksDBKeepsItsSizes(t *testing.T) {
	const onDisk, firstLevel = "SET 'state.backend.type' = 'rocksdb';", "state.backend.rocksdb.compaction.level.max-size-level-base"
	often := flink.Checkpointing{Interval: "1s"}
	profile := map[string]string{"state.backend.rocksdb.predefined-options": "SPINNING_DISK_OPTIMIZED_HIGH_MEM"}
	without := runOf(t, flink.Spec{SQL: onDisk, Checkpointing: often}, nil).YAML
	with := runOf(t, flink.Spec{SQL: onDisk, Checkpointing: often, FlinkConfiguration: profile}, nil).YAML
	if config.Setting(without, firstLevel) != "32mb" || strings.Contains(with, "compaction.level") || strings.Contains(without, "target-file-size") {
		t.Errorf("without a profile:\n%s\nwith one:\n%s", without, with)
	}
}

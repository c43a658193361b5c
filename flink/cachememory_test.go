package flink_test

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

const anyInsert = "INSERT INTO a SELECT 1"

func withBackend(backend string, more ...string) flink.Spec {
	s := flink.Spec{SQL: anyInsert, FlinkConfiguration: map[string]string{"state.backend.type": backend}}
	for pair := range slices.Chunk(more, 2) {
		s.FlinkConfiguration["taskmanager.memory."+pair[0]] = pair[1]
	}
	return s
}

func changed(s flink.Spec, change func(*flink.Spec)) flink.Spec {
	change(&s)
	return s
}

func TestTheDefaultSizeHasRoomForAFullCache(t *testing.T) {
	onDisk := withBackend("rocksdb")
	for name, c := range map[string]struct {
		spec flink.Spec
		want string
	}{
		"no backend":      {flink.Spec{SQL: anyInsert}, "512Mi"},
		"the heap":        {withBackend("hashmap"), "512Mi"},
		"RocksDB":         {onDisk, "1Gi"},
		"another case":    {withBackend("RocksDB"), "1Gi"},
		"a factory":       {withBackend("org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackendFactory"), "1Gi"},
		"ForSt":           {withBackend("forst"), "1Gi"},
		"a SET":           {flink.Spec{SQL: "SET 'state.backend.type' = 'rocksdb';" + anyInsert}, "1Gi"},
		"an old name":     {flink.Spec{SQL: "SET 'state.backend' = 'rocksdb';" + anyInsert}, "1Gi"},
		"a SET that wins": {changed(onDisk, func(s *flink.Spec) { s.SQL = "SET 'state.backend.type' = 'hashmap';" + anyInsert }), "512Mi"},
		"a variable":      {changed(withBackend("$(B)"), func(s *flink.Spec) { s.Env = []flink.Variable{{Name: "B", Value: "rocksdb"}} }), "1Gi"},
		"a jar":           {changed(onDisk, func(s *flink.Spec) { s.SQL = "" }), "1Gi"},
		"a shared Flink":  {changed(onDisk, func(s *flink.Spec) { s.ShareWith = "small" }), "1Gi"},
		"Python":          {changed(onDisk, func(s *flink.Spec) { s.SQL, s.Python = "", "print()" }), "1536Mi"},
		"its own parts":   {withBackend("rocksdb", "managed.size", "300m", "jvm-metaspace.size", "256m"), "1216Mi"},
	} {
		got := flink.Default(c.spec)
		if got.TaskManager.Memory != c.want || got.MemoryWarnings(flink.Status{}) != nil {
			t.Errorf("%s gets %s with the warnings %q, want %s", name, got.TaskManager.Memory, got.MemoryWarnings(flink.Status{}), c.want)
		}
	}
}

func TestTheDefaultSizeStaysWithinTheLimitForAutoscaling(t *testing.T) {
	s := withBackend("rocksdb")
	s.Autoscale = flink.Autoscale{MaxParallelism: 2, MaxMemory: "768Mi"}
	if s = flink.Default(s); s.TaskManager.Memory != "512Mi" || s.MemoryForCache(flink.Status{}) != "1Gi" {
		t.Errorf("the job gets %s, and needs %q", s.TaskManager.Memory, s.MemoryForCache(flink.Status{}))
	}
}

func TestTheMarginOfTheJVMComesFromWhatAJobCanSpare(t *testing.T) {
	onDisk := withBackend("rocksdb")
	type parts struct{ jvm, classes, managed, heap int64 }
	for name, c := range map[string]struct {
		spec flink.Spec
		mib  int64
		want parts
	}{
		"SQL":             {onDisk, 1024, parts{memory.JVMMargin, 128, 293, 160}},
		"a jar":           {changed(onDisk, func(s *flink.Spec) { s.SQL = "" }), 1024, parts{memory.JVMMargin, 204, 217, 160}},
		"Iceberg":         {changed(onDisk, func(s *flink.Spec) { s.Connectors = []string{"iceberg"} }), 1024, parts{memory.JVMMargin, 204, 217, 160}},
		"a SET":           {flink.Spec{SQL: "SET 'state.backend.type' = 'rocksdb';" + anyInsert}, 1024, parts{memory.JVMMargin, 128, 141, 312}},
		"its own margin":  {withBackend("rocksdb", "jvm-overhead.max", "100m"), 1024, parts{100, 204, 307, 162}},
		"a small one":     {onDisk, 512, parts{51, 124, 131, 81}},
		"a large one":     {onDisk, 2048, parts{204, 256, 614, 548}},
		"state on a heap": {withBackend("hashmap"), 1024, parts{102, 204, 51, 416}},
	} {
		m, faults := c.spec.MemoryJob(nil).DivideTaskManager(c.mib << 20)
		if got := (parts{m.Overhead, m.Metaspace, m.Managed, m.TaskHeap}); got != c.want || m.Sum() != c.mib || faults != nil {
			t.Errorf("%s has %+v of %d MiB with the faults %v, want %+v", name, got, m.Sum(), faults, c.want)
		}
	}
}

func TestAJobThatIsTooSmallIsToldWhatItNeeds(t *testing.T) {
	unnamed := flink.Default(flink.Spec{SQL: anyInsert})
	small := flink.Default(changed(withBackend("rocksdb"), func(s *flink.Spec) { s.TaskManager.Memory = "512Mi" }))
	divided := withBackend("rocksdb", "managed.size", "300m", "jvm-metaspace.size", "256m")
	divided.TaskManager.Memory = "1Gi"
	healed := []flink.Override{{Field: flink.FieldTaskManagerMemory, Spec: "512Mi", Value: "1Gi"}}
	for name, c := range map[string]struct {
		spec flink.Spec
		said flink.Status
		want string
	}{
		"too small":                 {small, flink.Status{}, "1Gi"},
		"too small for its parts":   {divided, flink.Status{}, "1216Mi"},
		"healed":                    {small, flink.Status{Overrides: healed}, ""},
		"RocksDB by its cluster":    {unnamed, flink.Status{Files: flink.LargeFiles(1<<30, "")}, "1Gi"},
		"a large state on the heap": {unnamed, flink.Status{Files: flink.LargeFiles(1<<30, flink.SwitchOtherBackend)}, ""},
	} {
		if got := c.spec.MemoryForCache(c.said); got != c.want {
			t.Errorf("%s needs %q, want %q", name, got, c.want)
		}
	}
}

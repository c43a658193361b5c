package speed_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/option"
	"github.com/waterwheel-io/waterwheel/flink/speed"
)

func sqlOnRocksDB() speed.Facts {
	return speed.Facts{Spec: flink.Spec{SQL: "INSERT INTO a SELECT 1"}, Given: map[string]string{}, MayUseRocksDB: true, DeclaredMiB: 2048, HeapMiB: 600, OverheadMiB: 204}
}

func TestEachRuleAppliesOnlyWhereItsReasonHolds(t *testing.T) {
	const all = "small-buffers huge-pages full-heap collector bloom-filters"
	flag := func(text string) func(*speed.Facts) {
		return func(f *speed.Facts) { f.Spec.JavaOptions = []string{text} }
	}
	variable := func(name, value string) func(*speed.Facts) {
		return func(f *speed.Facts) { f.Spec.Env = []flink.Variable{{Name: name, Value: value}} }
	}
	given := func(key string) func(*speed.Facts) { return func(f *speed.Facts) { f.Given[key] = "false" } }
	for name, c := range map[string]struct {
		change func(*speed.Facts)
		want   string
	}{
		"SQL on RocksDB":       {flag("-Dname=value"), all},
		"state on the heap":    {func(f *speed.Facts) { f.MayUseRocksDB = false }, "small-buffers huge-pages full-heap collector"},
		"a jar":                {func(f *speed.Facts) { f.Spec.SQL = "" }, "small-buffers huge-pages full-heap bloom-filters"},
		"a shared Flink":       {func(f *speed.Facts) { f.Spec.ShareWith = "small" }, "small-buffers huge-pages full-heap bloom-filters"},
		"a large heap":         {func(f *speed.Facts) { f.HeapMiB = 2049 }, "small-buffers huge-pages full-heap bloom-filters"},
		"a small TaskManager":  {func(f *speed.Facts) { f.DeclaredMiB = 512 }, "small-buffers bloom-filters"},
		"no margin":            {func(f *speed.Facts) { f.OverheadMiB = 191 }, "small-buffers collector bloom-filters"},
		"no need of a margin":  {func(f *speed.Facts) { f.OverheadMiB, f.MayUseRocksDB = 102, false }, "small-buffers huge-pages full-heap collector"},
		"a batch job":          {func(f *speed.Facts) { f.Given["execution.runtime-mode"] = "batch" }, "huge-pages full-heap collector bloom-filters"},
		"a hybrid shuffle":     {func(f *speed.Facts) { f.Given["execution.batch-shuffle-mode"] = "ALL_EXCHANGES_HYBRID_FULL" }, "huge-pages full-heap collector bloom-filters"},
		"G1 in a variable":     {variable("JAVA_TOOL_OPTIONS", "-Da=b -XX:+UseG1GC"), "small-buffers huge-pages full-heap bloom-filters"},
		"a heap in a variable": {variable("_JAVA_OPTIONS", "-Xmx300m"), "small-buffers huge-pages collector bloom-filters"},
		"pages in a variable":  {variable("JDK_JAVA_OPTIONS", "-XX:+UseLargePages"), "small-buffers full-heap collector bloom-filters"},
		"another variable":     {variable("OTHER", "-XX:+UseG1GC"), all},
		"G1 is tuned":          {flag("-XX:MaxGCPauseMillis=50"), "small-buffers huge-pages full-heap bloom-filters"},
		"a first heap":         {flag("-Xms64m"), "small-buffers huge-pages collector bloom-filters"},
		"no huge pages":        {flag("-XX:-UseTransparentHugePages"), "small-buffers full-heap collector bloom-filters"},
		"no debloating":        {given("taskmanager.network.memory.buffer-debloat.enabled"), "huge-pages full-heap collector bloom-filters"},
		"no bloom filters":     {given("state.backend.rocksdb.use-bloom-filter"), "small-buffers huge-pages full-heap collector"},
		"a profile":            {given("state.backend.rocksdb.predefined-options"), "small-buffers huge-pages full-heap collector"},
	} {
		facts := sqlOnRocksDB()
		c.change(&facts)
		if got := speed.Choose(facts).Options[speed.Option]; got != c.want || speed.Known(got) != got {
			t.Errorf("%s has the rules %q, want %q", name, got, c.want)
		}
	}
}

func TestOneFieldTurnsAllRulesOff(t *testing.T) {
	facts := sqlOnRocksDB()
	facts.Spec.Optimize = flink.OptimizeNever
	if got := speed.Choose(facts); len(got.Options)+len(got.JVM) > 0 {
		t.Errorf("the job gets %+v", got)
	}
}

func TestTheSlotsShareTheRowsThatWaitForADelay(t *testing.T) {
	facts := sqlOnRocksDB()
	facts.Spec.MaxDelay, facts.Spec.TaskManager.Slots = "1.5s", 2
	got := speed.Choose(facts).Options
	if got["waterwheel.speed.max-delay"] != "1500" || got["waterwheel.speed.held-rows"] != "38400" {
		t.Errorf("the options are %v", got)
	}
}

// A run without these options is then stopped as quickly as any other.
func TestNoChosenOptionChangesTheFormatOfState(t *testing.T) {
	keys := []string{"pipeline.object-reuse", "table.exec.mini-batch.enabled"}
	for key := range speed.Choose(sqlOnRocksDB()).Options {
		keys = append(keys, key)
	}
	for _, key := range keys {
		isMissing := func(version string) bool { return option.Missing(version, key) }
		if option.MayChangeFormat(key) || slices.ContainsFunc(flink.FlinkVersions(), isMissing) {
			t.Errorf("%s may change the format of state, or some Flink lacks it", key)
		}
	}
}

func TestEachAnswerOfTheRunnerHasWords(t *testing.T) {
	source, err := os.ReadFile("../../agent/launcher/sql/java/dev/waterwheel/sql/speed/Speed.java")
	answers := regexp.MustCompile(`"((?:no-)?(?:mini-batch|object-reuse)[a-z:-]*)"`).FindAllStringSubmatch(string(source), -1)
	if err != nil || len(answers) != 15 {
		t.Fatalf("found the answers %q, %v", answers, err)
	}
	for _, answer := range answers {
		if name := answer[1]; speed.Known(name+" hunter2") != name {
			t.Errorf("%s has no words", name)
		}
	}
}

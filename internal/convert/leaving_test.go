package convert_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/flink/version"
)

// No test runs the operator. This one reads the example as `convert` does, and looks for what the operator's validator demands.
func TestTheDeploymentOfAJobThatLeavesIsWhole(t *testing.T) {
	page, err := os.ReadFile("../../docs/leaving.md")
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(page)[1]
	result := converted(t, "leaving.md", string(example))
	if len(result.Faults) > 0 || len(result.Jobs) != 1 {
		t.Fatalf("%d jobs, with the faults %v", len(result.Jobs), result.Faults)
	}
	job := result.Jobs[0].Spec
	releases := version.All()
	newest := releases[len(releases)-1]
	plugin := flink.Variable{Name: plugins.EnvNames, Value: "flink-s3-fs-hadoop-" + newest.Full + ".jar"}
	if job.FlinkVersion != newest.Name() || !slices.Contains(job.Env, plugin) {
		t.Errorf("it has Flink %s and %v, want %s and %v", job.FlinkVersion, job.Env, newest.Name(), plugin)
	}

	var deployment map[string]any
	if err := yaml.Unmarshal(example, &deployment); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{
		"serviceAccount", "flinkConfiguration/state.checkpoints.dir", "flinkConfiguration/state.savepoints.dir",
		"jobManager/resource/memory", "taskManager/resource/memory", "job/parallelism", "job/initialSavepointPath",
	} {
		field := deployment["spec"]
		for name := range strings.SplitSeq(path, "/") {
			parent, _ := field.(map[string]any)
			field = parent[name]
		}
		if field == nil {
			t.Errorf("its spec lacks %s", path)
		}
	}
}

//go:build e2e && !kind

package suite

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
	"github.com/waterwheel-io/waterwheel/internal/launchersource"
)

func TestFlinkVersionCompilesTheLauncher(t *testing.T) {
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	all, err := launchersource.Read("../../agent/launcher")
	framework.Must(t, err)
	for _, sources := range all {
		options := javajar.Options{Javac: jdk.Javac, ClassPath: filepath.Join(flinkLib, "*")}
		framework.Must(t, javajar.Build(t.Context(), options, sources, filepath.Join(t.TempDir(), "out.jar")))
	}
}

// The job takes state in RocksDB from the minor version before, through a refused edit, a rescale, a move and a kill.
func TestFlinkVersionKeepsTheStateOfAJar(t *testing.T) {
	versions := flink.FlinkVersions()
	first := versions[max(slices.Index(versions, flinkVersion)-1, 0)]
	if flink.Newer(flinkVersion, first) {
		first = flinkVersion
	}
	_, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: first})
	framework.Must(t, err)
	env := setup(t)
	job := env.NewJob("life")
	job.Spec.FlinkVersion, job.Spec.Extra = first, "  flinkConfiguration: {state.backend.type: rocksdb}"
	job.Spec.Sizing = "  checkpointing: {interval: 1s}\n  taskManager: {memory: 768Mi, slots: 2}"
	checkFormat := func(native bool) {
		t.Helper()
		metadata, err := os.ReadFile(filepath.Join(env.Path(t, job.Status.Restored.Actual), "_metadata"))
		framework.Must(t, framework.Unless(strings.Contains(string(metadata), "MANIFEST-") == native, err, "want native=%v of %s", native, job.Status.Restored.Actual))
	}
	if job.Start(t); first != flinkVersion {
		job.Spec.FlinkVersion = flinkVersion
		job.Upgrade(t)
		checkFormat(false)
	}
	if v := job.Status.Flink.Version; !strings.HasPrefix(v, flinkVersion+".") {
		t.Fatalf("the job runs on Flink %q, want %s", v, flinkVersion)
	}

	before, good := job.WaitCheckpoint(t), job.Spec
	job.Spec.Args = append(job.Spec.Args, "--uid", "recount")
	job.Apply(t)
	waitRefused(t, job, "--state empty")
	job.CheckUndisturbed(t, before, 0)

	job.Spec = good
	job.Spec.Rescale()
	job.Upgrade(t)
	checkFormat(true)

	job.WaitReportedCheckpoint(t) // the target finds the options of the run by it, and can prove no quicker way without them
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	waitMoved(t, job, env.Clusters[1])
	checkFormat(true)

	before = job.WaitCheckpoint(t)
	job.Kill(t, framework.JobManager, 1)
	job.WaitRecovered(t, before)
	job.CheckLedger(t)
}

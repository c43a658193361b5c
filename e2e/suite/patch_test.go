//go:build e2e && !kind

package suite

import (
	"archive/zip"
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
)

var (
	//go:embed testdata/Links.java
	linksSource []byte
	//go:embed testdata/Statements.java
	statementsSource []byte
)

// All links of the committed jars resolve on this Flink, with each connector of which they declare a member.
func TestFlinkVersionLinks(t *testing.T) {
	t.Parallel()
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	classPath, tool := "../../agent/launcher/launcher.jar:"+filepath.Join(flinkLib, "*"), filepath.Join(t.TempDir(), "links.jar")
	options := javajar.Options{Javac: jdk.Javac, ClassPath: classPath}
	framework.Must(t, javajar.Build(t.Context(), options, fstest.MapFS{"Links.java": {Data: linksSource}}, tool))

	args := []string{"-XX:TieredStopAtLevel=1", "-cp", tool + ":" + classPath, "dev.waterwheel.internals.Links"}
	for _, name := range []string{"kafka", "postgres-cdc", "mysql-cdc", "iceberg", "paimon"} {
		root := repository(t, name)
		for _, compiled := range []bool{false, true} {
			program := []string{"../../agent/launcher/sql/sql.jar"}
			for _, jar := range connector.Jars([]string{name}, flinkVersion, compiled) {
				program = append(program, filepath.Join(root, jar.Path()))
			}
			args = append(args, strings.Join(program, ":"))
		}
	}
	java := exec.CommandContext(t.Context(), jdk.Java, args...)
	java.Stderr = t.Output()
	const ofPyFlink = "unseen: org.apache.flink.client.python.PythonDriver\n" // the scenarios with Python call it
	if out, err := java.Output(); err != nil || string(out) != ofPyFlink {
		t.Fatalf("%v:\n%s", err, out)
	}
}

// It uses what a patch of Flink has broken before: the launcher writes the metadata of snapshots.
func TestFlinkVersionEditsAndExport(t *testing.T) { editAndExport(t, setup(t)) }

func TestPatchWithAnotherNameOfAMethod(t *testing.T) {
	t.Setenv("FLINK_HOME", flink231(t).Home)
	env := host.New(t, bin, "2.3")
	job := editAndExport(t, env)
	described := env.Run(t, "describe", "job", job.Name)
	if !strings.Contains(described, "2.3.1 runs, and the tested patch is 2.3.0") {
		t.Errorf("describe does not name the patch:\n%s", described)
	}
}

func TestPatchThatBreaksTheStartStopsNoJob(t *testing.T) {
	const cause = "Waterwheel's launcher cannot link to Checkpoints.storeCheckpointMetadata on Flink 2.3.1"
	env := envWithout(t, "Checkpoints", "storeCheckpointMetadataWithoutExclusiveDir")
	job := env.NewJob("misfit").Start(t)
	before := job.WaitCheckpoint(t)

	env.RunFails(t, cause, "", "move", job.Name, "--to", env.Clusters[1], timeout)
	job.Spec.Args = append(job.Spec.Args, "--uid", "count")
	job.Apply(t)
	waitRefused(t, job, "launcher does not fit")
	job.CheckUndisturbed(t, before, 0)
	checkSays(t, env.Run(t, "why", job.Name), cause)
	checkSays(t, env.Run(t, "describe", "job", job.Name), "edits and restarts on it are refused")
	env.RunFails(t, "launcher does not fit", "", "cluster", "check", env.Clusters[1], "--flink-version", "2.3")
}

func TestPatchThatBreaksAFeatureTurnsItOff(t *testing.T) {
	env := envWithout(t, "CheckpointProperties", "unclaimed")
	job := sqlJob(env, "lesser", strings.Join(countOf("north"), ";\n"))
	job.Spec.Extra = "  flinkConfiguration: {state.backend.type: rocksdb}"
	job.Start(t).WaitCheckpoint(t)

	job.Spec.SQL = strings.Join(slices.Concat(countOf("south"), countOf("north")), ";\n")
	report, _ := env.Client.Run(framework.Context(t), job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is exit code 1
	checkSays(t, report, "the feature quick-switch is off: Waterwheel's launcher cannot link to CheckpointProperties.unclaimed")
	job.Upgrade(t)
	checkCountGoesOn(t, env, job)
	checkSays(t, env.Run(t, "describe", "job", job.Name), "quick-switch: the launcher does not fit")
}

func checkSays(t *testing.T, output, want string) {
	t.Helper()
	t.Log("\n" + output)
	if !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
		t.Errorf("the output does not say %q", want)
	}
}

// editAndExport gives a jar and a script one more statement. It returns a job that runs from an exported checkpoint of the script.
func editAndExport(t *testing.T, env *framework.Env) *framework.Job {
	t.Helper()
	before, after := countOf("north"), slices.Concat(countOf("south"), countOf("north"))
	program := compile.Program{Name: "statements", Sources: fstest.MapFS{"Statements.java": {Data: statementsSource}}}
	path, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	jar := sqlJob(env, "tables", "")
	jar.Spec.Jar, jar.Spec.SHA256, jar.Spec.Class, jar.Spec.Args = "file://"+path, "", "Statements", before
	jar.Start(t).WaitCheckpoint(t)
	jar.Spec.Args = after
	jar.Upgrade(t)
	checkCountGoesOn(t, env, jar)
	if rewritten := glob(t, env.Path(t, jar.Status.Restored.Actual), "_metadata-*"); len(rewritten) != 1 {
		t.Errorf("the operators have other ids, so the start must write one more file of metadata; got %q", rewritten)
	}
	jar.Delete(t, "cancel")

	script := sqlJob(env, "script", strings.Join(before, ";\n"))
	script.Spec.Extra = "  flinkConfiguration: {state.backend.type: rocksdb, execution.checkpointing.data-inline-threshold: '0'}\n"
	script.Start(t).WaitCheckpoint(t)
	script.Spec.SQL = strings.Join(after, ";\n")
	script.Upgrade(t)
	checkCountGoesOn(t, env, script)

	script.WaitCheckpoint(t)
	env.Run(t, "restart", script.Name, "--no-savepoint") // so a checkpoint stays
	script.WaitNewRun(t)
	run := waitListed(t, env, script, script.Status.Restored.Actual)
	env.Run(t, "snapshot", "export", script.Name, run, "--to", script.Output+"/export", timeout)
	script.Delete(t, "cancel")
	framework.Must(t, os.RemoveAll(filepath.Join(env.Path(t, env.StateRoot), "default", script.Metadata.UID)))

	heir := env.NewJob("heir")
	heir.Spec = script.Spec
	heir.Spec.Extra += fmt.Sprintf("  startFrom: {snapshot: %q}", script.Output+"/export")
	heir.Apply(t)
	heir.WaitReady(t)
	checkCountGoesOn(t, env, heir)
	return heir
}

// waitListed returns the name of a snapshot once the agent has reported it.
func waitListed(t *testing.T, env *framework.Env, job *framework.Job, path string) string {
	t.Helper()
	var list struct{ Items []snapshot }
	isIt := func(s snapshot) bool { return flink.SamePath(s.Path, path) }
	framework.Eventually(t, path+" in the list", func(ctx context.Context) error {
		list.Items = nil
		err := env.Client.JSON(ctx, &list, "snapshot", "list", job.Name)
		return framework.Unless(slices.ContainsFunc(list.Items, isIt), err, "it has %+v", list.Items)
	})
	return list.Items[slices.IndexFunc(list.Items, isIt)].Name
}

// countOf is statements that print the highest of the numbers from 1 on, and how many there were.
func countOf(name string) []string {
	return strings.Split(strings.ReplaceAll(
		"CREATE TABLE NAME (NAME_id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1', 'fields.NAME_id.kind' = 'sequence', "+
			"'fields.NAME_id.start' = '1', 'fields.NAME_id.end' = '9000', 'scan.parallelism' = '1');"+
			"CREATE TABLE NAME_out (highest BIGINT, total BIGINT) WITH ('connector' = 'print', 'print-identifier' = 'NAME');"+
			"INSERT INTO NAME_out SELECT MAX(NAME_id), COUNT(*) FROM NAME", "NAME", name), ";")
}

// checkCountGoesOn reads the first row of north in the current run. With its state, that takes back the last row of the run before.
func checkCountGoesOn(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	first := waitMatchInLog(t, env, job, `north[:\d]*> ([+-]\w)`)
	next := waitMatchInLog(t, env, job, `north[:\d]*> \+U\[(\d+), (\d+)]`)
	if first[0] != "-U" || next[0] != next[1] {
		t.Errorf("%s begins with a row %s, and has counted %s of %s numbers", job.Name, first[0], next[1], next[0])
	}
}

// flink231 has the names of 2.3.0, whose place it takes.
func flink231(t *testing.T) flinkdist.Dist {
	t.Helper()
	home, err := flinkdist.Patched(t.Context(), flinkdist.Options{Version: "2.3.1"})
	framework.Must(t, err)
	return flinkdist.Dist{Version: "2.3.0", Home: home, Lib: filepath.Join(home, "lib")}
}

// envWithout runs a Flink in which a class of the package checkpoint has another name for a member. Flink itself works as before.
func envWithout(t *testing.T, class, member string) *framework.Env {
	t.Helper()
	dist, dir, file := flink231(t), t.TempDir(), "org/apache/flink/runtime/checkpoint/"+class+".class"
	original, err := zip.OpenReader(filepath.Join(dist.Lib, "flink-dist-"+dist.Version+".jar"))
	framework.Must(t, err)
	defer original.Close()
	code, err := fs.ReadFile(original, file)
	framework.Must(t, err)

	var jar bytes.Buffer
	renamed, packer := bytes.ReplaceAll(code, []byte(member), []byte("_"+member[1:])), zip.NewWriter(&jar)
	framework.Must(t, errors.Join(packer.AddFS(fstest.MapFS{file: {Data: renamed}}), packer.Close()))
	framework.Must(t, os.WriteFile(filepath.Join(dir, "renamed.jar"), jar.Bytes(), 0o600))
	framework.Must(t, flinkdist.Overlay(dist, dir, []string{filepath.Join(dir, "renamed.jar")}))
	t.Setenv("FLINK_HOME", dir)
	return host.New(t, bin, "2.3")
}

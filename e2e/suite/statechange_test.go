//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
)

// changelogSink are the options of a table whose changes waitForRow reads.
const changelogSink = `'connector' = 'filesystem', 'format' = 'debezium-json', 'path' = '$(OUT)/totals',
  'sink.rolling-policy.rollover-interval' = '1s'`

// addInput puts a file into the directory $(OUT)/in, at once.
func addInput(t *testing.T, env *framework.Env, job *framework.Job, name, text string) {
	t.Helper()
	dir := env.Path(t, job.Output+"/in")
	framework.Must(t, os.MkdirAll(dir, 0o755))
	framework.Must(t, os.WriteFile(dir+"/.new", []byte(text), 0o644))
	framework.Must(t, os.Rename(dir+"/.new", filepath.Join(dir, name)))
}

func waitForRow(t *testing.T, env *framework.Env, job *framework.Job, row string) {
	t.Helper()
	framework.Eventually(t, "the row "+row, func(context.Context) error {
		files, err := filepath.Glob(env.Path(t, job.Output+"/totals") + "/part-*")
		var all string
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			all += string(text)
		}
		return framework.Unless(strings.Contains(all, `"after":`+row), err, "the output ends with %s", all[max(0, len(all)-500):])
	})
}

func TestSQLChangeThatIsRefusedHasThreeWays(t *testing.T) {
	env := setup(t)
	backlogOf := func(statuses string) string {
		return `CREATE TABLE orders (status STRING, cents BIGINT) WITH (
  'connector' = 'filesystem', 'source.monitor-interval' = '1s', 'format' = 'debezium-json', 'path' = '$(OUT)/in');
CREATE TABLE backlog (orders BIGINT, cents BIGINT) WITH (` + changelogSink + `);
INSERT INTO backlog SELECT COUNT(*), SUM(cents) FROM orders WHERE status IN (` + statuses + `);`
	}
	job := sqlJob(env, "ways", backlogOf("'new'"))
	order := func(status string, cents int) {
		addInput(t, env, job, fmt.Sprint(cents), fmt.Sprintf(`{"op":"c","after":{"status":%q,"cents":%d}}`, status, cents))
	}
	order("new", 100)
	order("held", 5000)
	job.Start(t)
	waitForRow(t, env, job, `{"orders":1,"cents":100}`)
	before := job.WaitCheckpoint(t)

	// Undo.
	job.Spec.SQL = backlogOf("'new', 'held'")
	job.Apply(t)
	waitRefused(t, job, "`waterwheel rollback "+job.Name+"`")
	t.Log(job.Status.Message)
	id := job.Status.RefusedChange.ID
	env.Run(t, "rollback", job.Name, "--wait", timeout)
	job.CheckUndisturbed(t, before, 0)

	// Start empty, by a command. Without a check the start refuses the same change.
	job.Spec.Switch = "cold"
	job.Apply(t)
	waitRefused(t, job, "allow-change "+job.Name+" --id "+id+" --state empty")
	t.Log(job.Status.Message)
	env.Run(t, "allow-change", job.Name, "--id", id, "--state", "empty", "--wait", timeout)
	job.Refresh(t)
	order("held", 20)
	waitForRow(t, env, job, `{"orders":3,"cents":5120}`) // the source starts empty too, and reads its files again
	job.WaitCheckpoint(t)

	// Keep, by the line that a check shows. The consent to the change before has no effect on this one.
	job.Spec.SQL, job.Spec.Switch = backlogOf("'new', 'held', 'late'"), "warm"
	job.Spec.Extra = fmt.Sprintf("  stateChange: {id: %q, state: keep}", id)
	out, err := env.Client.Run(framework.Context(t), job.Manifest(), "diff", "--check", "-f", "-", timeout)
	line := regexp.MustCompile(`stateChange: \{id: "\w+", state: keep}`).FindString(out)
	if t.Log(out, err); line == "" || strings.Contains(line, id) {
		t.Fatalf("the check offers %q", line)
	}
	job.Spec.Extra = "  " + line
	job.Upgrade(t)
	order("late", 3)
	waitForRow(t, env, job, `{"orders":4,"cents":5123}`)
}

// withLargeBuffers lets minutes of rows wait before a slow step. By default a snapshot waits behind only a few.
const withLargeBuffers = "  flinkConfiguration: {taskmanager.network.memory.buffer-debloat.enabled: 'false'}\n"

func TestSQLChangeWaitsForRowsInFlight(t *testing.T) {
	env := setup(t)
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	jar, options := filepath.Join(t.TempDir(), "slow.jar"), javajar.Options{Javac: jdk.Javac, ClassPath: filepath.Join(flinkLib, "*")}
	framework.Must(t, javajar.Build(t.Context(), options, os.DirFS("testdata/slow"), jar))

	job := sqlJob(env, "in-flight", "")
	slow := env.Path(t, job.Output+"/slow")
	job.Spec.Extra = withLargeBuffers + fmt.Sprintf("  jar: {libraries: [{uri: %q}]}", "file://"+jar)
	job.Spec.SQL = `SET 'execution.checkpointing.unaligned.enabled' = 'true';
SET 'execution.checkpointing.timeout' = '20s';
CREATE TEMPORARY FUNCTION slow AS 'Slow';
CREATE TABLE parcels (depot INT, grams BIGINT) WITH (
  'connector' = 'filesystem', 'source.monitor-interval' = '1s', 'format' = 'csv', 'path' = '$(OUT)/in');
CREATE TABLE loads (depot INT, grams BIGINT) WITH (` + changelogSink + `);
CREATE TABLE counts (depot INT, parcels BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO loads SELECT depot, slow(SUM(grams), '` + slow + `') FROM parcels GROUP BY depot;
`
	addInput(t, env, job, "parcels", strings.Repeat("1,1\n", 20_000))
	framework.Must(t, os.WriteFile(slow, nil, 0o644))
	job.Start(t)
	waitForRow(t, env, job, `{"depot":1,"grams":1}`)
	job.WaitCheckpoint(t)
	first := job.Status.Run

	job.Spec.SQL += "INSERT INTO counts SELECT depot, COUNT(*) FROM parcels GROUP BY depot;"
	job.Apply(t)
	waitInFlight := func(why string) {
		t.Helper()
		job.Wait(t, "refused, since "+why, func(o framework.Object) bool {
			return o.Status.Situation == "PreflightRefused" && strings.Contains(o.Status.Message, "The change needs a savepoint, and "+why)
		})
		t.Log(job.Status.Message)
	}
	if waitInFlight("that failed"); job.Status.Run != first {
		t.Fatalf("run %d has replaced run %d", job.Status.Run, first)
	}

	job.Spec.UpgradeMode = "last-state"
	job.Suspend(t)
	job.Spec.State = "running"
	job.Apply(t)
	waitInFlight("the old run ended without one")

	framework.Must(t, os.Remove(slow))
	waitForRow(t, env, job, `{"depot":1,"grams":20000}`)
	job.WaitCheckpoint(t)
	env.Run(t, "restart", job.Name)
	job.WaitNewRun(t)
	addInput(t, env, job, "more", "1,1000000\n")
	waitForRow(t, env, job, `{"depot":1,"grams":1020000}`)
}

//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/ledger"
)

const openFileLimit = "keeps its file open across checkpoints"

func TestFenceWithOpenFilesOfAJar(t *testing.T) {
	env := setup(t)
	job := env.NewJob("rows").WithFlinkDefaults()
	startWithOpenFile(t, env, job)

	heal, thaw := env.Partition(t, env.Clusters[0]), env.Freeze(t, env.Clusters[0])
	job.WaitWhy(t, "the automatic failover waits for a person")
	job.WaitWhy(t, "A file sink "+openFileLimit)
	plan, _ := env.Client.Run(t.Context(), "", "failover", env.Clusters[0], "--witness=false") // fails, since it is not confirmed
	if !strings.Contains(plan, "OnCheckpointRollingPolicy") || strings.Contains(plan, "nothing is written twice") {
		t.Errorf("the plan is: %s", plan)
	}
	thaw()
	heal()
	checkStayed(t, env, job)

	job.SetRolling(framework.RollAtCheckpoints)
	job.Upgrade(t)
	failOverAndThaw(t, env, job)
	job.CheckLedger(t)
}

func TestFenceWithABulkFormat(t *testing.T) {
	env := setup(t)
	job := env.NewJob("bulk")
	job.SetRolling(framework.RollAsBulk)
	job.Spec.Extra = autoFailover
	failOverAndThaw(t, env, job.Start(t))
	job.CheckLedger(t)
}

// ledgerInSQL writes the rows of a ledger in a row format, in a bulk format, and with compaction.
const ledgerInSQL = `CREATE TABLE ticks (x INT, t AS PROCTIME()) WITH ('connector' = 'datagen', 'rows-per-second' = '100');
CREATE TABLE as_json (k BIGINT, c BIGINT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '%[1]s/json', 'format' = 'json'%[2]s);
CREATE TABLE as_csv (k BIGINT, c BIGINT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '%[1]s/csv', 'format' = 'csv');
CREATE TABLE compacted (k BIGINT, c BIGINT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '%[1]s/compacted', 'format' = 'json',
  'auto-compaction' = 'true');
CREATE VIEW numbers AS SELECT MOD(n, 10), n / 10, n FROM (SELECT COUNT(x) OVER (ORDER BY t) - 1 AS n FROM ticks);
INSERT INTO as_json SELECT * FROM numbers;
INSERT INTO compacted SELECT * FROM numbers;
INSERT INTO as_csv SELECT * FROM numbers;`

func TestFenceWithOpenFilesOfSQL(t *testing.T) {
	env := setup(t)
	job := env.NewJob("tables")
	job.Spec.SQL = fmt.Sprintf(ledgerInSQL, job.Output, "")
	job.Spec.Sizing = "  checkpointing: {interval: 2s}"
	startWithOpenFile(t, env, job)

	job.Spec.SQL = fmt.Sprintf(ledgerInSQL, job.Output, ", 'sink.rolling-policy.rollover-interval' = '2s'")
	job.Upgrade(t)
	failOverAndThaw(t, env, job)
	job.WaitCheckpoint(t)
	job.Suspend(t)
	for _, table := range []string{"json", "csv", "compacted"} {
		report, err := ledger.Check(withoutJSON(t, filepath.Join(env.Path(t, job.Output), table)), 10)
		framework.Must(t, err)
		t.Logf("%s: %s", table, report)
		framework.Must(t, report.Err())
	}
}

// withoutJSON copies the files of a directory without the syntax of JSON.
func withoutJSON(t *testing.T, dir string) (copied string) {
	t.Helper()
	copied = t.TempDir()
	files, err := os.ReadDir(dir)
	framework.Must(t, err)
	values := strings.NewReplacer(`{"k":`, "", `"c":`, "", `"n":`, "", "}", "")
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		framework.Must(t, err)
		framework.Must(t, os.WriteFile(filepath.Join(copied, file.Name()), []byte(values.Replace(string(text))), 0o600))
	}
	return copied
}

// startWithOpenFile starts a job with automatic failover, which its default rolling must prevent.
func startWithOpenFile(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	job.WaitWhy(t, "Automatic failover is refused")
	job.WaitWhy(t, "A file sink "+openFileLimit)
	for _, command := range [][]string{{"dr"}, {"describe", "job", job.Name}} {
		report, _ := env.Client.Run(t.Context(), "", command...)
		if !strings.Contains(report, openFileLimit) || strings.Contains(report, "Nothing is written twice") {
			t.Errorf("%s says:\n%s", command[0], report)
		}
	}
	job.WaitCheckpoint(t)
}

// failOverAndThaw lets the tasks of a frozen cluster write again after the next term has committed files.
func failOverAndThaw(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	framework.Eventually(t, "the promise of dr", func(ctx context.Context) error {
		report, _ := env.Client.Run(ctx, "", "dr")
		return framework.Unless(strings.Contains(report, "Nothing is written twice"), nil, "it says: %s", report)
	})
	job.WaitCheckpoint(t)
	heal, thaw := env.Partition(t, env.Clusters[0]), env.Freeze(t, env.Clusters[0])
	waitFailedOver(t, job, env.Clusters[1])
	job.WaitCheckpoint(t)
	thaw()
	waitStoppedByFence(t, env, job, env.Clusters[0])
	heal()
}

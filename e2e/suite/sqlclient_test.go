//go:build e2e

package suite

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The hint sets the first id. Each row is the running count, if that id is 100.
const clientScript = `SET sql-client.execution.result-mode = tableau;
SET execution.checkpointing.interval = 3000;
SET state.backend = rocksdb;
SET state.checkpoints.dir = file:///nowhere;
CREATE TABLE ids (id BIGINT, t AS PROCTIME()) WITH ('connector' = 'datagen', 'rows-per-second' = '2',
  'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '5000');
SHOW TABLES;
CREATE OR REPLACE TABLE nothing WITH ('connector' = 'blackhole') AS SELECT id FROM ids;
CREATE TABLE counts WITH ('connector' = 'filesystem', 'path' = '$(OUT)/counts', 'format' = 'json', 'sink.rolling-policy.rollover-interval' = '1s')
AS SELECT MIN(id) OVER (ORDER BY t) / 100 * COUNT(*) OVER (ORDER BY t) AS id FROM ids /*+ OPTIONS('fields.id.start' = '$(FIRST)') */;
SELECT * FROM counts;
`

func TestSQLOfTheClientRunsAndIgnoresItsLayout(t *testing.T) {
	env := setup(t)
	job := sqlJob(env, "client", clientScript)
	job.Spec.Sizing = strings.NewReplacer("checkpointing: {interval: 3s}", "", "env: [", `env: [{name: FIRST, value: "100"}, `).Replace(job.Spec.Sizing)
	before := job.Start(t).WaitCheckpoint(t)

	job.Spec.SQL = "-- password: none\n" + strings.NewReplacer("= 3000", "= '3 s'", " FROM ids /*", "\n  from ids /*").Replace(clientScript)
	job.Spec.Sizing = strings.ReplaceAll(job.Spec.Sizing, "1Gi", "1024Mi")
	checkEdit(t, env, job, "The job does not restart.", "line 8: SHOW is skipped")
	job.Apply(t)
	job.WaitReady(t)
	job.CheckUndisturbed(t, before, 0)

	job.Spec.SQL = strings.Replace(job.Spec.SQL, "*/;", "*/ WHERE idd > 0;", 1)
	checkEdit(t, env, job, "line 12, column", "'idd' not found")
	job.Spec.SQL = strings.Replace(job.Spec.SQL, "idd", "id", 1)
	job.Upgrade(t)
	written := len(copied(t, env, job, "counts"))
	framework.Eventually(t, "more rows, each once", func(context.Context) error {
		ids := copied(t, env, job, "counts")
		whole := len(ids) > written && ids[0] == 1 && ids[len(ids)-1] == len(ids) && len(slices.Compact(slices.Clone(ids))) == len(ids)
		return framework.Unless(whole, nil, "there are %v", ids)
	})
}

// The rows below a verdict. checkEdit joins them to its line, the first one by a colon.
var (
	firstVerdictRow = regexp.MustCompile(`(?m)^(  \S.*)\n {6}(?:Change|State|Ways): +`)
	laterVerdictRow = regexp.MustCompile(`\n {6}(?:(?:Change|State|Ways): +| {8})`)
)

// checkEdit runs `diff --check`, which must print all texts. It returns the output with each verdict in one line, whatever its length.
func checkEdit(t *testing.T, env *framework.Env, job *framework.Job, want ...string) string {
	t.Helper()
	out, err := env.Client.Run(framework.Context(t), job.Manifest(), "diff", "--check", "-f", "-", timeout)
	out = laterVerdictRow.ReplaceAllString(firstVerdictRow.ReplaceAllString(fmt.Sprint(out, err), "$1: "), "; ")
	for _, text := range want {
		if !strings.Contains(out, text) {
			t.Fatalf("the check does not print %q:\n%s", text, out)
		}
	}
	return out
}

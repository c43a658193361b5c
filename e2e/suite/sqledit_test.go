//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// It runs alone. Its TaskManager answers no heartbeat until it has taken 40 tasks, which takes too long beside other jobs on two cores.
func TestSQLEditsOfEachKindOfQuery(t *testing.T) {
	env := host.New(t, bin, flinkVersion)
	text, err := os.ReadFile("testdata/queries.sql")
	framework.Must(t, err)
	variant := func(n string) string {
		return regexp.MustCompile(`\{([^|}]*)\|([^|}]*)\|([^|}]*)}`).ReplaceAllString(string(text), n)
	}
	changed := strings.Fields("files sums by_key computed counted big windows joined nearby top_two latest so_far merged earliest unnested removed")
	verdicts := func(verdict string, others ...string) []string {
		for _, table := range changed {
			others = append(others, "INSERT INTO "+table+": "+verdict)
		}
		return append(others, "INSERT INTO small: keeps its state")
	}
	job := sqlJob(env, "queries", variant("$1")).Start(t)
	before := job.WaitCheckpoint(t)

	job.Spec.SQL = variant("$3")
	checkEdit(t, env, job, verdicts("cannot keep its state", "exit status 2")...)
	says(t, env.Run(t, "get", "job", job.Name, "-o", "json"), verdicts("state would be lost")...) // the report for older clients
	job.Spec.SQL, job.Spec.Parallelism = variant("$2"), 2
	checkEdit(t, env, job, verdicts("keeps its state", "INSERT INTO added: starts empty", "INSERT INTO merged: keeps its state, as if the new SQL had always run\n",
		`INSERT INTO by_key: keeps its state, and is right only from now on: the filter on orders gets "b > 0"`, "exit status 1")...)
	job.CheckUndisturbed(t, before, 0)

	job.Upgrade(t)
	job.WaitCheckpoint(t)
	job.Spec.SQL, job.Spec.Extra = variant("$3"), "  allowNonRestoredState: true"
	job.Upgrade(t)
	job.WaitCheckpoint(t)
}

// Sources of files remember in their coordinators what they have read. Without that state they would repeat it.
func TestSQLKeepsTheStateOfAReleasedAgent(t *testing.T) {
	env := setup(t)
	job := sqlJob(env, "released", "")
	names := []string{"north", "south"}
	script := func(name string) string {
		return copyOf(name, `'connector' = 'filesystem', 'format' = 'csv', 'source.monitor-interval' = '1s', 'path' = '$(OUT)/in-`+name+`'`)
	}
	sent := map[string][]int{}
	send := func() {
		for i, name := range names {
			id, dir := 100*i+len(sent[name]), env.Path(t, job.Output+"/in-"+name)
			framework.Must(t, os.MkdirAll(dir, 0o755))
			framework.Must(t, os.WriteFile(dir+"/.new", fmt.Appendln(nil, id), 0o644))
			framework.Must(t, os.Rename(dir+"/.new", fmt.Sprint(dir, "/", id)))
			sent[name] = append(sent[name], id)
		}
	}
	eachRowOnce := func(job *framework.Job) {
		t.Helper()
		send()
		job.WaitCheckpoint(t)
		for _, name := range names {
			framework.Eventually(t, "each row of "+name+" once", func(context.Context) error {
				ids := copied(t, env, job, name)
				return framework.Unless(slices.Equal(ids, sent[name]), nil, "sent %v, copied %v", sent[name], ids)
			})
		}
	}
	jar, err := filepath.Abs("testdata/sql-84a7f49.jar")
	framework.Must(t, err)
	job.Spec.Jar, job.Spec.Class = "file://"+jar, flink.SQLRunner
	job.Spec.Args = []string{sql.Parse(script("north") + script("south")).Argument()}
	send()
	eachRowOnce(job.Start(t))
	job.Spec.SQL = script("north") + script("south")
	job.Upgrade(t)
	eachRowOnce(job)

	// Without its plans, the storage is as the released agent leaves it.
	job.Suspend(t)
	plans := filepath.Join(env.Path(t, env.StateRoot), "default", job.Metadata.UID, "plans")
	framework.Must(t, os.Rename(plans, plans+"-removed"))
	job.Spec.SQL, job.Spec.Parallelism = script("south")+script("north"), 2
	job.Resume(t)
	eachRowOnce(job)

	// The operators now have each other's ids, which only the plan in the export explains.
	savepoint := regexp.MustCompile(`savepoints/[^/]+`).FindString(env.Run(t, "snapshot", "create", job.Name))
	env.Run(t, "snapshot", "export", job.Name, savepoint, "--to", job.Output+"/export")
	job.Delete(t, "cancel")
	heir := env.NewJob("heir")
	heir.Spec, heir.Output = job.Spec, job.Output
	heir.Spec.Extra = fmt.Sprintf("  startFrom: {snapshot: %q}", job.Output+"/export")
	heir.Apply(t)
	heir.WaitReady(t)
	eachRowOnce(heir)
}

func TestSQLThatNeedsAnOrderIsRefusedWithItsLine(t *testing.T) {
	env := setup(t)
	const tables = `SET 'execution.runtime-mode' = 'batch';
CREATE TABLE staged (id BIGINT) WITH ('connector' = 'filesystem', 'path' = '$(OUT)/staged', 'format' = 'json');
CREATE TABLE same_files LIKE staged; CREATE VIEW seen AS SELECT id FROM same_files;
CREATE TABLE report WITH ('path' = '$(OUT)/report') LIKE staged;
INSERT INTO staged VALUES (1), (2), (3);
`
	job := sqlJob(env, "ordered", "")
	for statement, refusal := range map[string]string{
		"INSERT INTO report SELECT (SELECT COUNT(*) FROM seen)":                          "reads what the INSERT in line 5 writes",
		"INSERT OVERWRITE staged VALUES (4)":                                             "can replace each other's rows",
		"ALTER TABLE staged SET ('path' = '$(OUT)/next'); INSERT INTO staged VALUES (4)": "Give the second table another name",
	} {
		job.Spec.SQL = tables + statement
		env.RunFails(t, refusal, job.Manifest(), "apply", "-f", "-", "--wait", timeout)
		job.WaitWhy(t, "line 6, column 1")
	}
	job.Spec.SQL = tables + "INSERT INTO report VALUES (4); DROP TABLE staged"
	job.Apply(t)
	job.WaitStopped(t, "Finished")
	if ids := slices.Concat(copied(t, env, job, "staged"), copied(t, env, job, "report")); !slices.Equal(ids, []int{1, 2, 3, 4}) {
		t.Errorf("only the last script may write, and the tables have %v", ids)
	}
}

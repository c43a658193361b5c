//go:build e2e && !kind

package suite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// Plain Flink would merge the two readers, since equal steps follow them. It would also split the total that two tables share.
func TestKafkaStateLeavesAfterAReplay(t *testing.T) {
	const (
		warning = "cannot be exported to plain Flink"
		tea     = `{"k":"tea"}`
	)
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"sales", "totals", "kinds", "copies"}})
	table := func(topic string) keyedTable {
		return keyedTable{client: broker.Client(t, kgo.ConsumeTopics(topic)), rows: map[string]string{}}
	}
	totals, kinds, copies := table("totals"), table("kinds"), table("copies")
	statements := func(column, aggregate string) string {
		return `CREATE TABLE sales (k STRING, v INT, unread INT) WITH (` + sourceOf(broker, "sales") + `);
CREATE TABLE totals (k STRING, t INT` + column + `, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "totals") + `);
CREATE TABLE kinds (k STRING, c BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "kinds") + `);
CREATE TABLE copies (k STRING, c BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "copies") + `);
INSERT INTO totals SELECT k, SUM(v)` + aggregate + ` FROM sales GROUP BY k;
INSERT INTO kinds SELECT k, COUNT(DISTINCT v) FROM sales GROUP BY k;
INSERT INTO copies SELECT k, COUNT(DISTINCT v) FROM sales GROUP BY k;`
	}
	job := jobWithKafka(t, env, "pair", statements("", ""))
	job.Spec.Extra += withDelay
	check := func(sql string) string {
		job.Spec.SQL = sql
		told, _ := env.Client.Run(t.Context(), job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is an exit code
		t.Log(told)
		return told
	}
	broker.Send(t, "sales", `{"k":"tea","v":30}`)
	broker.Send(t, "sales", `{"k":"tea","v":5}`)
	job.Start(t)
	kinds.waitFor(t, map[string]string{tea: `{"k":"tea","c":2}`})
	job.WaitCheckpoint(t)

	// Generated rows cannot get two readers, so plain Flink would have to go on merging.
	edited := statements(", n BIGINT", ", COUNT(*)")
	says(t, check(edited+`
CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen');
CREATE TABLE left_ticks (n INT) WITH ('connector' = 'blackhole');
CREATE TABLE right_ticks (n INT) WITH ('connector' = 'blackhole');
INSERT INTO left_ticks SELECT n FROM ticks;
INSERT INTO right_ticks SELECT n FROM ticks;`), warning)

	job.Spec.SQL = edited
	job.Apply(t)
	waitRefused(t, job, "--state replay")
	if why := env.Run(t, "why", job.Name); strings.Contains(why, warning) {
		t.Errorf("the offer of an ordinary replay warns: %s", why)
	}
	env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "replay", "--wait", timeout)
	totals.waitFor(t, map[string]string{tea: `{"k":"tea","t":35,"n":2}`})
	job.WaitWhy(t, "has caught up")
	waitForRule(t, job, "mini-batch")

	// A refused export advises this hint.
	hinted := strings.Replace(edited, "FROM sales", "FROM sales /*+ OPTIONS('properties.client.id.prefix' = 'replay-1') */", 1)
	says(t, check(hinted), "INSERT INTO totals: keeps its state")

	env.Run(t, "suspend", job.Name, "--wait", timeout)
	env.Run(t, "snapshot", "export", job.Name, "--plain", "--to", job.Output+"/export", timeout)
	export := filepath.Join(env.Path(t, job.Output), "export")
	script, err := os.ReadFile(filepath.Join(export, "job.sql"))
	framework.Must(t, err)
	t.Logf("job.sql:\n%s", script)

	// A total without its state would lack the first rows, and a reader without its position would count them twice.
	broker.Send(t, "sales", `{"k":"tea","v":30}`)
	broker.Send(t, "sales", `{"k":"tea","v":1}`)
	runPlainFlink(t, "", []string{"-s", export, "-c", "Script", jarOfClass(t, "Script", scriptSource), filepath.Join(export, "job.sql")}, kafkaJars(t, true)...)
	totals.waitFor(t, map[string]string{tea: `{"k":"tea","t":66,"n":4}`})
	kinds.waitFor(t, map[string]string{tea: `{"k":"tea","c":3}`})
	copies.waitFor(t, map[string]string{tea: `{"k":"tea","c":3}`})
}

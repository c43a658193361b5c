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
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// watchedFiles declares a table that reads each file that addFile writes for it.
func watchedFiles(name, columns, format string) string {
	return fmt.Sprintf("CREATE TABLE %s (%s) WITH ('connector' = 'filesystem', 'source.monitor-interval' = '1s', 'format' = '%s', 'path' = '$(OUT)/%[1]s');\n",
		name, columns, format)
}

func printedTable(name, columns string) string {
	return fmt.Sprintf("CREATE TABLE %s (%s) WITH ('connector' = 'print', 'print-identifier' = '%[1]s');\n", name, columns)
}

func addFile(t *testing.T, env *framework.Env, job *framework.Job, table string, lines ...string) {
	t.Helper()
	dir := filepath.Join(env.Path(t, job.Output), table)
	framework.Must(t, os.MkdirAll(dir, 0o755))
	earlier, err := os.ReadDir(dir)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(dir+"/.new", []byte(strings.Join(lines, "\n")+"\n"), 0o644))
	framework.Must(t, os.Rename(dir+"/.new", fmt.Sprint(dir, "/", len(earlier))))
}

// waitPrinted waits until the current run has printed these rows, and returns its log.
func waitPrinted(t *testing.T, env *framework.Env, job *framework.Job, rows ...string) (log string) {
	t.Helper()
	for _, row := range rows {
		framework.Eventually(t, "the row "+row, func(ctx context.Context) (err error) {
			log, err = env.Client.Run(ctx, "", "logs", job.Name, "--taskmanager", "1", "--tail", "5000")
			return framework.Unless(strings.Contains(log, row), err, "it has printed %q", regexp.MustCompile(`\w+> .*`).FindAllString(log, -1))
		})
	}
	return log
}

// refusedChange checks the job's spec, which must be refused with these reasons, and returns the id of the change.
func refusedChange(t *testing.T, env *framework.Env, job *framework.Job, reasons ...string) string {
	t.Helper()
	out := checkEdit(t, env, job, append(reasons, "exit status 2")...)
	id := regexp.MustCompile(`id: "?([0-9a-f]{12})`).FindStringSubmatch(out)
	if id == nil {
		t.Fatalf("the check names no change:\n%s", out)
	}
	return id[1]
}

func TestSQLEditsThatWouldGiveWrongResultsAreRefused(t *testing.T) {
	env := setup(t)
	script := func(zone, status, firm string) string {
		return "SET 'table.local-time-zone' = '" + zone + "';\n" +
			watchedFiles("orders", "id INT, shop STRING, status STRING, cents BIGINT", "debezium-json") +
			watchedFiles("people", "firm STRING, id INT, name STRING", "csv") + watchedFiles("payslips", "firm STRING, id INT, cents BIGINT", "csv") +
			watchedFiles("rides", "seconds BIGINT, ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts", "csv") +
			printedTable("backlog", "shop STRING, orders BIGINT, cents BIGINT") + printedTable("letters", "firm STRING, name STRING, cents BIGINT") +
			printedTable("daily", "since TIMESTAMP(3), rides BIGINT") + printedTable("paid", "id INT, cents BIGINT") +
			"INSERT INTO backlog SELECT shop, COUNT(*), SUM(cents) FROM orders WHERE status IN (" + status + ") GROUP BY shop;\n" +
			"INSERT INTO letters SELECT p.firm, p.name, s.cents FROM people p JOIN payslips s ON p.firm = s.firm AND p.id = s.id WHERE p.firm = '" + firm + "';\n" +
			"INSERT INTO daily SELECT window_start, COUNT(*) FROM TABLE(TUMBLE(TABLE rides, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end;\n" +
			"INSERT INTO paid SELECT id, SUM(cents) FROM payslips WHERE firm = '" + firm + "' GROUP BY id;"
	}
	order := func(id int, status string, cents int) string {
		return fmt.Sprintf(`{"id":%d,"shop":"mill","status":%q,"cents":%d}`, id, status, cents)
	}
	job := sqlJob(env, "everyday", script("UTC", "'new'", "mill"))
	addFile(t, env, job, "orders", `{"op":"c","after":`+order(1, "new", 100)+"}", `{"op":"c","after":`+order(2, "new", 200)+"}",
		`{"op":"c","after":`+order(3, "held", 5000)+"}")
	addFile(t, env, job, "people", "mill,1,Ada", "forge,1,Bo")
	addFile(t, env, job, "payslips", "mill,1,100")
	addFile(t, env, job, "rides", "1767261600")
	waitPrinted(t, env, job.Start(t), "backlog> +U[mill, 2, 300]", "letters> +I[mill, Ada, 100]", "paid> +I[1, 100]")
	before := job.WaitCheckpoint(t)

	job.Spec.SQL = script("America/New_York", "'new', 'held'", "forge")
	id := refusedChange(t, env, job,
		`line 10, INSERT INTO backlog: cannot keep its state: the filter on orders "status = 'new'" becomes `,
		`line 11, INSERT INTO letters: cannot keep its state: the filter on people "people.firm = 'mill'" becomes "people.firm = 'forge'", but Flink has moved`,
		"line 12, INSERT INTO daily: cannot keep its state: the setting table.local-time-zone differs",
		"line 13, INSERT INTO paid: keeps its state")
	job.CheckUndisturbed(t, before, 0)

	job.Spec.Extra = fmt.Sprintf("  stateChange: {id: %q, state: empty}", id)
	job.Upgrade(t)
	waitPrinted(t, env, job, "backlog> +U[mill, 3, 5300]")
	addFile(t, env, job, "orders", `{"op":"u","before":`+order(3, "held", 5000)+`,"after":`+order(3, "sent", 5000)+"}")
	addFile(t, env, job, "payslips", "forge,1,999")
	addFile(t, env, job, "people", "forge,1,Cy")
	log := waitPrinted(t, env, job, "backlog> -U[mill, 3, 5300]\nbacklog> +U[mill, 2, 300]", "paid> +U[1, 1099]", "letters> +I[forge, Cy, 999]")
	if strings.Contains(log, "Ada") {
		t.Errorf("a person of one firm has got the payslip of another:\n%s", log)
	}
}

func TestKafkaPositionStaysOnlyInTheSameData(t *testing.T) {
	env := setup(t)
	topics := kafka.Options{Topics: []string{"payments", "test-clicks", "live-clicks"}}
	first, second := kafka.Start(t, topics), kafka.Start(t, topics)
	script := func(payments, clicks, pattern string) string {
		const source = "CREATE TABLE %s (line STRING) WITH ('connector' = 'kafka', 'format' = 'raw', 'scan.startup.mode' = 'earliest-offset', %s, " +
			"'properties.bootstrap.servers' = '%s');\n"
		return fmt.Sprintf(source, "payments", "'topic' = 'payments'", payments) + fmt.Sprintf(source, "clicks", "'topic-pattern' = '"+pattern+"'", clicks) +
			printedTable("booked", "line STRING") + printedTable("seen", "line STRING") +
			"INSERT INTO booked SELECT line FROM payments;\nINSERT INTO seen SELECT line FROM clicks;"
	}
	var others []string
	for n := range 8 {
		first.Send(t, "payments", fmt.Sprint("first-", n))
		second.Send(t, "payments", fmt.Sprint("second-", n))
		others = append(others, fmt.Sprintf("booked> +I[second-%d]", n))
	}
	job := sqlJob(env, "positions", script("$(BROKERS)", first.Plain, "test-.*"))
	sizing := job.Spec.Sizing
	withBrokers := func(address string) {
		job.Spec.Sizing = strings.Replace(sizing, "env: [", fmt.Sprintf("env: [{name: BROKERS, value: %q}, ", address), 1)
	}
	withBrokers(first.Plain)
	job.Spec.Extra = "  connectors: [kafka]\n"
	waitPrinted(t, env, job.Start(t), "booked> +I[first-7]")
	job.WaitCheckpoint(t)

	withBrokers(strings.Replace(first.Plain, "127.0.0.1", "localhost", 1))
	job.Upgrade(t)
	first.Send(t, "payments", "later")
	if log := waitPrinted(t, env, job, "booked> +I[later]"); strings.Contains(log, "+I[first-") {
		t.Fatalf("with another address of the same Kafka the job has read records again:\n%s", log)
	}
	job.WaitCheckpoint(t)

	withBrokers(second.Plain)
	refusedChange(t, env, job, "INSERT INTO booked: cannot keep its state: source payments: its position belongs to another Kafka", "INSERT INTO seen: keeps its state")
	job.Spec.SQL = script("$(BROKERS)", first.Plain, "live-.*")
	id := refusedChange(t, env, job, "INSERT INTO seen: cannot keep its state: the option 'topic-pattern' of table clicks differs")

	job.Spec.Extra += fmt.Sprintf("  stateChange: {id: %q, state: empty}", id)
	job.Upgrade(t)
	first.Send(t, "test-clicks", "test")
	first.Send(t, "live-clicks", "live")
	waitPrinted(t, env, job, append(others, "seen> +I[live]")...)
	job.WaitCheckpoint(t)
	if log := waitPrinted(t, env, job, "seen> "); strings.Contains(log, "seen> +I[test]") {
		t.Errorf("the job still reads a topic that no longer matches:\n%s", log)
	}
	job.Delete(t, "cancel")
}

func TestSQLTakesItsStateFromFlink1ToFlink2(t *testing.T) {
	t.Parallel()
	newest := flinkVersion
	if newest == "1.20" {
		newest = "2.3"
	}
	for _, version := range []string{"1.20", newest} {
		_, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: version})
		framework.Must(t, err)
	}
	env := host.New(t, bin, "1.20")
	script := watchedFiles("levels", "tank INT, litres INT, seen AS PROCTIME()", "csv") +
		printedTable("sums", "tank INT, litres INT") + printedTable("pairs", "a INT, b INT") + printedTable("leaks", "tank INT, litres INT") +
		`INSERT INTO sums SELECT tank, SUM(litres) FROM levels GROUP BY tank;
INSERT INTO pairs SELECT a.litres, b.litres FROM levels a JOIN levels b ON a.tank = b.tank;
INSERT INTO leaks SELECT tank, lowest FROM levels MATCH_RECOGNIZE (PARTITION BY tank ORDER BY seen MEASURES LOW.litres AS lowest
  PATTERN (HIGH LOW) DEFINE LOW AS LOW.litres < HIGH.litres);`
	job := sqlJob(env, "upgraded", script)
	addFile(t, env, job, "levels", "1,50")
	waitPrinted(t, env, job.Start(t), "sums> +I[1, 50]")
	env.Run(t, "restart", job.Name) // from then on, Flink 1.20 saves the state of patterns in a form that Flink 2 cannot read
	job.WaitNewRun(t)
	before := job.WaitCheckpoint(t)

	job.Spec.SQL = "SET 'table.exec.state.ttl' = '7 d'; " + script
	refusedChange(t, env, job, "line 5, INSERT INTO sums: cannot keep its state: the aggregation", "TTL")
	job.Spec.SQL, job.Spec.FlinkVersion, job.Spec.Extra = script, newest, "  allowMajorUpgrade: true\n"
	id := refusedChange(t, env, job, "INSERT INTO sums: keeps its state", "INSERT INTO pairs: keeps its state", "line 7, INSERT INTO leaks: cannot keep its state: the MATCH_RECOGNIZE")
	job.CheckUndisturbed(t, before, 0)

	job.Spec.Extra += fmt.Sprintf("  stateChange: {id: %q, state: empty}", id)
	job.Upgrade(t)
	addFile(t, env, job, "levels", "1,7")
	waitPrinted(t, env, job, "sums> +U[1, 57]", "pairs> +I[50, 7]")
	if !strings.HasPrefix(job.Status.Flink.Version, newest) {
		t.Errorf("the job runs on Flink %s, want %s", job.Status.Flink.Version, newest)
	}
}

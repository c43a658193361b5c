//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

// beforeAndAfter returns a script twice. {A|B} is A before the edit, and B after it.
func beforeAndAfter(script string) (before, after string) {
	change := regexp.MustCompile(`\{([^|}]*)\|([^|}]*)}`)
	return change.ReplaceAllString(script, "$1"), change.ReplaceAllString(script, "$2")
}

func postgresLogin() string {
	return fmt.Sprintf("'username' = '%s', 'password' = '$(%s)'", postgres.User, postgres.PasswordVariable)
}

func jdbcTable(db *postgres.Server, table string) string {
	return fmt.Sprintf("WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://%s:%s/%s', 'table-name' = '%s', %s);\n",
		db.Host, db.Port, postgres.Database, table, postgresLogin())
}

// Each of these edits leaves Flink's operators as they are. The job has no checkpoint yet, so the check has only its plan.
func TestKafkaEditsThatChangeWhatStateMeansAreRefused(t *testing.T) {
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"bills", "customers", "export", "mirror"}})
	db.Run(t, "CREATE TABLE regions (shop TEXT, region TEXT); CREATE TABLE regions2 (LIKE regions);"+
		"CREATE TABLE routes (origin TEXT, target TEXT, trips BIGINT, PRIMARY KEY (origin, target))")
	topic := func(name, format string) string {
		return fmt.Sprintf("WITH ('connector' = 'kafka', 'topic' = '%s', 'format' = '%s', 'scan.startup.mode' = 'earliest-offset', %s);\n", name, format, broker.Connection())
	}
	const lookup = " s JOIN shops FOR SYSTEM_TIME AS OF s.p r ON s.shop = r.shop GROUP BY r.region;\n"
	script := watchedFiles("events", "id INT, shop STRING, kind STRING, cents BIGINT, p AS PROCTIME()", "csv") +
		watchedFiles("sales", "id INT, shop STRING, cents BIGINT, p AS PROCTIME(), PRIMARY KEY (id) NOT ENFORCED", "debezium-json") +
		watchedFiles("visits", "ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'5' SECOND|'10' MINUTE}", "csv") +
		"CREATE TABLE shops (shop STRING, region STRING) " + jdbcTable(db, "regions{|2}") +
		"CREATE TABLE routes (origin STRING, target STRING, trips BIGINT, PRIMARY KEY (origin, target) NOT ENFORCED) " + jdbcTable(db, "routes") +
		"CREATE TABLE bills (shop STRING, {tip BIGINT,|} cents BIGINT) " + topic("bills", "avro") +
		"CREATE TABLE export (shop STRING, id INT) " + topic("export", "debezium-json") +
		"CREATE TABLE customers ({id|customer} INT, shop STRING, PRIMARY KEY ({id|customer}) NOT ENFORCED) WITH (" + keyedSinkOf(broker, "customers") + ");\n" +
		"CREATE TABLE mirror (id INT, {shop|store} STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (" + keyedSinkOf(broker, "mirror") + ");\n" +
		"CREATE VIEW clicks AS SELECT id, shop FROM events WHERE kind = 'click'; CREATE VIEW buys AS SELECT id, shop FROM events WHERE kind = 'buy';\n"
	for table := range strings.FieldsSeq("credited matched changing appended balances takings chosen minutes windows") {
		script += printedTable(table, "k STRING, n BIGINT")
	}
	script += `INSERT INTO credited SELECT CAST(c.id AS STRING), b.id FROM {clicks c JOIN buys b|buys b JOIN clicks c} ON c.shop = b.shop;
INSERT INTO matched SELECT e.kind, COUNT(*) FROM sales s LEFT JOIN events e ON s.shop {=|IS NOT DISTINCT FROM} e.shop GROUP BY e.kind;
INSERT INTO changing SELECT r.region, SUM(cents) FROM sales` + lookup + `INSERT INTO appended SELECT r.region, SUM(cents) FROM events` + lookup +
		`INSERT INTO balances SELECT k, SUM(n) FROM (SELECT shop AS k, {|-}cents AS n FROM events UNION ALL SELECT kind, {-|}cents FROM events) GROUP BY k;
INSERT INTO takings SELECT shop, SUM(cents) FROM bills GROUP BY shop;
INSERT INTO chosen SELECT shop, MAX(cents) FROM events GROUP BY shop HAVING shop IN ('a', 'b'{|, 'c'});
INSERT INTO minutes SELECT 'minute', COUNT(*) FROM visits GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE);
INSERT INTO windows SELECT 'minute', COUNT(*) FROM TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY window_start, window_end;
INSERT INTO routes SELECT {shop, kind|kind, shop}, COUNT(*) FROM events GROUP BY shop, kind;
INSERT INTO customers SELECT id, shop FROM sales;
INSERT INTO mirror SELECT id, shop FROM sales;
INSERT INTO export SELECT '{eu|emea}' AS shop, id FROM sales WHERE shop <> 'us';`
	before, after := beforeAndAfter(script)
	job := sqlJob(env, "meanings", before)
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "interval: 3s", "interval: 1h", 1)
	job.Spec.Extra = "  connectors: [kafka, jdbc, avro]\n  flinkConfiguration: {table.exec.sink.upsert-materialize: none, execution.checkpointing.min-pause: 1h}\n"
	addFile(t, env, job, "events", "1,a,click,5")
	addFile(t, env, job, "sales", `{"op":"c","after":{"id":1,"shop":"a","cents":5}}`)
	addFile(t, env, job, "visits", "2026-01-01 10:00:00")
	waitPrinted(t, env, job.Start(t), "chosen> +I[a, 5]")

	job.Spec.SQL = after
	refusedChange(t, env, job,
		`INTO credited: cannot keep its state: the filter on events "events.kind = 'click'" becomes "events.kind = 'buy'"`,
		`INTO matched: cannot keep its state: the condition of the join "sales.shop = events.shop" becomes`,
		"INTO changing: cannot keep its state: the option 'table-name' of table shops differs",
		"INTO appended: keeps its state, and is right only from now on: the option 'table-name' of table shops differs",
		`INTO balances: cannot keep its state: the list of aggregates "SUM(cents | -cents)" becomes`,
		"INTO takings: cannot keep its state: table bills loses the column tip",
		"INTO chosen: cannot keep its state: the filter after the aggregation",
		"INTO minutes: cannot keep its state: the watermark", "INTO windows: keeps its state, and is right only from now on: the watermark",
		`INTO routes: cannot keep its state: the result "shop, kind, COUNT(*)" becomes "kind, shop, COUNT(*)"`,
		"INTO customers: cannot keep its state: the PRIMARY KEY of table customers", "INTO mirror: keeps its state, and is right only from now on",
		`INTO export: cannot keep its state: the result "`, "a replay is not possible: it would write rows twice. Give it a new table")
	if job.Refresh(t); job.Status.Snapshot.Path != "" {
		t.Errorf("the job has the snapshot %s, so the check did not need its plan", job.Status.Snapshot.Path)
	}
	job.Delete(t, "cancel")
}

func TestKafkaAndChangeCaptureAreReadAgain(t *testing.T) {
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"carts"}})
	db.Run(t, `CREATE TABLE orders (id INT PRIMARY KEY, shop TEXT, cents BIGINT); ALTER TABLE orders REPLICA IDENTITY FULL;
INSERT INTO orders VALUES (1, 'a', 100), (2, 'b', 20); CREATE TABLE totals (k TEXT PRIMARY KEY, cents BIGINT); CREATE TABLE sums (LIKE totals INCLUDING ALL)`)
	for age, cents := range map[time.Duration]int{72 * time.Hour: 1000, time.Hour: 30} {
		record := &kgo.Record{Topic: "carts", Timestamp: time.Now().Add(-age), Value: fmt.Appendf(nil, `{"cents":%d}`, cents)}
		framework.Must(t, broker.Client(t).ProduceSync(t.Context(), record).FirstErr())
	}
	before, after := beforeAndAfter(fmt.Sprintf(`CREATE TABLE orders (id INT, shop STRING, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH (
  'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', %s, 'database-name' = '%s', 'schema-name' = 'public', 'table-name' = 'orders',
  'slot.name' = 'orders', 'decoding.plugin.name' = 'pgoutput', 'scan.incremental.snapshot.enabled' = 'true');
CREATE TABLE carts (cents BIGINT) WITH ('connector' = 'kafka', 'topic' = 'carts', 'format' = 'json', 'scan.startup.mode' = 'latest-offset', %s);
CREATE TABLE totals (k STRING, cents BIGINT, PRIMARY KEY (k) NOT ENFORCED) %sCREATE TABLE sums (k STRING, cents BIGINT, PRIMARY KEY (k) NOT ENFORCED) %s
INSERT INTO totals SELECT 'all', SUM(cents) FROM orders WHERE shop {= 'a'|<> 'c'};
INSERT INTO sums SELECT 'all', SUM(cents {|* 2}) FROM carts;`,
		db.Host, db.Port, postgresLogin(), postgres.Database, broker.Connection(), jdbcTable(db, "totals"), jdbcTable(db, "sums")))
	waitForTotal := func(table, want string) {
		t.Helper()
		framework.Eventually(t, "the total "+want+" in "+table, func(ctx context.Context) error {
			got, err := db.Query(ctx, "SELECT cents FROM "+table)
			return framework.Unless(strings.TrimSpace(got) == want, err, "it is %q", got)
		})
	}
	job := sqlJob(env, "again", before)
	job.Spec.Extra = "  connectors: [kafka, jdbc, postgres-cdc]\n  flinkConfiguration: {table.exec.sink.upsert-materialize: none}\n"
	job.Start(t)
	waitForTotal("totals", "100")
	job.WaitCheckpoint(t)
	broker.Send(t, "carts", `{"cents":4}`)
	waitForTotal("sums", "4")

	job.Spec.SQL = after
	refusedChange(t, env, job, "deletions in source orders that the job has not read yet", "Source carts reaches back to", "has about 3 records to read")
	job.Apply(t)
	waitRefused(t, job, "--state replay --lose-history totals")
	env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "replay", "--since", "24h", "--lose-history", "totals", "--wait", timeout)

	waitForTotal("totals", "120")
	waitForTotal("sums", "68")
	db.Run(t, "DELETE FROM orders WHERE id = 2")
	broker.Send(t, "carts", `{"cents":1}`)
	waitForTotal("totals", "100")
	waitForTotal("sums", "70")
	job.WaitWhy(t, "has caught up")
	job.Delete(t, "cancel")
}

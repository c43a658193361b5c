//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
)

// slowOrders is a table of PostgreSQL that takes at most 500 rows a second.
const slowOrders = `CREATE TABLE orders_copy (id BIGINT PRIMARY KEY);
CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(0.002); RETURN NEW; END$$;
CREATE TRIGGER slow BEFORE INSERT ON orders_copy FOR EACH ROW EXECUTE FUNCTION slow();`

// waitWhyMatches returns the first match of a pattern in what `why` says.
func waitWhyMatches(t *testing.T, env *framework.Env, job *framework.Job, pattern string) (match string) {
	t.Helper()
	var why string
	framework.Eventually(t, fmt.Sprintf("%q in `why %s`", pattern, job.Name), func(ctx context.Context) (err error) {
		why, err = env.Client.Run(ctx, "", "why", job.Name)
		match = regexp.MustCompile(pattern).FindString(why)
		return framework.Unless(match != "", err, "it says: %s", why)
	})
	t.Log(why)
	return match
}

// The source's login may only read its tables and the log. The test runs the statements that the status gives.
func TestCopyTellsWhatItDoesToPostgreSQL(t *testing.T) {
	env := setup(t)
	db := postgres.Start(t)
	db.Run(t, slowOrders+fmt.Sprintf(`CREATE ROLE reader LOGIN REPLICATION PASSWORD '%s';
CREATE TABLE orders (id BIGINT PRIMARY KEY); CREATE TABLE refunds (LIKE orders INCLUDING ALL); CREATE TABLE refunds_copy (LIKE orders INCLUDING ALL);
ALTER TABLE orders REPLICA IDENTITY FULL; ALTER TABLE refunds REPLICA IDENTITY FULL; GRANT SELECT ON orders, refunds TO reader;
INSERT INTO orders SELECT generate_series(1, 15000); INSERT INTO refunds VALUES (1); ANALYZE orders;
CREATE PUBLICATION dbz_publication FOR TABLE orders, refunds`, postgres.Password))
	copying := func(table string, incremental bool) string {
		return fmt.Sprintf(`CREATE TABLE %[1]s (id BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'postgres-cdc', 'hostname' = '%[2]s',
  'port' = '%[3]s', 'username' = 'reader', 'password' = '$(%[4]s)', 'database-name' = '%[5]s', 'schema-name' = 'public', 'table-name' = '%[1]s',
  'slot.name' = 'copy_%[1]s', 'decoding.plugin.name' = 'pgoutput', 'scan.incremental.snapshot.enabled' = '%[6]t');
CREATE TABLE %[1]s_copy (id BIGINT, PRIMARY KEY (id) NOT ENFORCED) %[7]sINSERT INTO %[1]s_copy SELECT * FROM %[1]s;
`, table, db.Host, db.Port, postgres.PasswordVariable, postgres.Database, incremental, jdbcTable(db, table+"_copy"))
	}
	job := sqlJob(env, "copy", copying("orders", false)+copying("refunds", true))
	job.Spec.Extra = "  connectors: [jdbc, postgres-cdc]\n"

	blocked := make(chan error, 1)
	go func() {
		_, err := db.Query(t.Context(), "SELECT txid_current(), pg_sleep(600)")
		blocked <- err
	}()
	job.Apply(t)
	db.Run(t, waitWhyMatches(t, env, job, `SELECT pg_terminate_backend\(\d+\);`))
	if err := <-blocked; err == nil {
		t.Fatal("the statement has not ended the open transaction")
	}

	waitWhyMatches(t, env, job, `[1-9]\d* of about 15000 rows`)
	says(t, env.Run(t, "suspend", job.Name), "Replication slot copy_orders stays", "Replication slot copy_refunds stays")
	waitWhyMatches(t, env, job, "The stop waits for the end of that read")
	waitWhyMatches(t, env, job, `(?s)slot copy_\w+ rests.*slot copy_\w+ rests`)
	says(t, env.Run(t, "describe", "job", job.Name), "SELECT pg_drop_replication_slot('copy_orders');")

	env.Run(t, "resume", job.Name, "--wait", timeout)
	db.Run(t, "INSERT INTO orders SELECT generate_series(20000, 90000); ALTER PUBLICATION dbz_publication DROP TABLE refunds")
	waitWhyMatches(t, env, job, `The job is at least \d+m\d+s behind`)
	t.Log(env.Run(t, "top", "jobs"))
	db.Run(t, "DROP TRIGGER slow ON orders_copy")
	db.Run(t, waitWhyMatches(t, env, job, `ALTER PUBLICATION dbz_publication ADD TABLE public.refunds;`))
	waitStatusHas(t, env, job, "behind its sources", false)

	job.Spec.SQL = copying("orders", false)
	says(t, env.RunWith(t, job.Manifest(), "apply", "-f", "-"), "does not read replication slot copy_refunds")
	consent := waitWhyMatches(t, env, job, `allow-change \S+ --id \w+ --state empty`)
	why := env.Run(t, "why", job.Name)
	if says(t, why, "pg_drop_replication_slot('copy_refunds')"); strings.Contains(why, "copy_orders'") {
		t.Errorf("the refusal advises to drop the slot that stays in use:\n%s", why)
	}
	says(t, env.Run(t, append(strings.Fields(consent), "--wait", timeout)...), "pg_drop_replication_slot('copy_refunds')")
	waitWhyMatches(t, env, job, "slot copy_refunds is left behind")

	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	waitWhyMatches(t, env, job, "slot copy_refunds is left behind")
	env.Run(t, "delete", "job", job.Name, "--policy", "cancel", "--wait", timeout)
	listed := env.Run(t, "get", "jobs", "--deleted")
	t.Log(listed)
	for _, statement := range regexp.MustCompile(`SELECT pg_drop\S+;`).FindAllString(listed, -1) {
		framework.Eventually(t, statement, func(ctx context.Context) error {
			_, err := db.Query(ctx, statement)
			return err
		})
	}
	if left := db.Run(t, "SELECT slot_name FROM pg_replication_slots"); left != "" {
		t.Errorf("these slots were not named: %s", left)
	}
	says(t, env.Run(t, "acknowledge", job.Name), "slot copy_orders is acknowledged", "slot copy_refunds is acknowledged")
}

func TestCopyTellsOfMySQLAndOfExpiredSnapshots(t *testing.T) {
	env := setup(t)
	db, source := postgres.Start(t), mysql.Start(t)
	db.Run(t, slowOrders)
	insert := func(first, last int) {
		source.Run(t, fmt.Sprintf(`SET cte_max_recursion_depth = 100000;
INSERT INTO orders WITH RECURSIVE n (id) AS (SELECT %d UNION ALL SELECT id + 1 FROM n WHERE id < %d) SELECT id FROM n; ANALYZE TABLE orders`, first, last))
	}
	source.Run(t, "CREATE TABLE orders (id BIGINT PRIMARY KEY)")
	insert(1, 12000)
	catalog := fmt.Sprintf("CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = '%s/lake');\n", env.Output)
	writer := sqlJob(env, "writer", catalog+fmt.Sprintf(`CREATE TABLE orders (id BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'mysql-cdc',
  'hostname' = '%s', 'port' = '%s', 'username' = '%s', 'password' = '$(%s)', 'database-name' = '%s', 'table-name' = 'orders',
  'server-time-zone' = 'UTC', 'scan.incremental.snapshot.chunk.size' = '1000');
CREATE TABLE orders_copy (id BIGINT, PRIMARY KEY (id) NOT ENFORCED) %sINSERT INTO orders_copy SELECT * FROM orders;
CREATE TABLE tickets (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '2');
CREATE TABLE IF NOT EXISTS lake.`+"`default`"+`.sold (id BIGINT) WITH ('file.format' = 'avro',
  'snapshot.num-retained.min' = '4', 'snapshot.num-retained.max' = '8');
INSERT INTO lake.`+"`default`"+`.sold SELECT id FROM tickets;`,
		source.Host, source.Port, mysql.User, postgres.PasswordVariable, mysql.Database, jdbcTable(db, "orders_copy")))
	writer.Spec.Extra = "  connectors: [jdbc, mysql-cdc, paimon]\n"
	writer.Start(t)
	waitWhyMatches(t, env, writer, `[1-9]\d* of about \d{5} rows`)

	reader := sqlJob(env, "reader", catalog+`CREATE TABLE shown (id BIGINT) WITH ('connector' = 'print');
INSERT INTO shown SELECT id FROM lake.`+"`default`"+`.sold /*+ OPTIONS('continuous.discovery-interval' = '500 ms') */;`)
	reader.Spec.Extra = "  connectors: [paimon]\n"
	reader.Start(t)
	reader.WaitCheckpoint(t)
	waitStatusHas(t, env, reader, "mostSnapshots", true)
	says(t, env.Run(t, "suspend", reader.Name, "--wait", timeout), "Table sold keeps snapshots for 60 minutes, and at most 8 of them")

	waitStatusHas(t, env, writer, "FirstRead", false)
	insert(20000, 60000)
	waitWhyMatches(t, env, writer, `The job is at least \d+m\d+s behind`)
	db.Run(t, "DROP TRIGGER slow ON orders_copy")
	waitStatusHas(t, env, writer, "behind its sources", false)

	env.Run(t, "resume", reader.Name)
	waitWhyMatches(t, env, reader, `(?s)no longer has the snapshot.*restart \S+ --empty`)
	env.Run(t, "restart", reader.Name, "--empty", "--wait", timeout)
	waitPrinted(t, env, reader, "+I[")
}

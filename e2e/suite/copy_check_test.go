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
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

var ownersStatements = regexp.MustCompile(`owner must run[^:]*: (.*;)`)

// statementsIn returns what a refusal asks the database's owner to run.
func statementsIn(t *testing.T, refusal string) string {
	t.Helper()
	t.Log(refusal)
	found := ownersStatements.FindStringSubmatch(refusal)
	if found == nil {
		t.Fatal("the refusal has no statement")
	}
	return found[1]
}

// printing is SQL that prints a captured table.
func printing(name, options string) string {
	return fmt.Sprintf(`CREATE TABLE %[1]s (id INT, cents INT, PRIMARY KEY (id) NOT ENFORCED) WITH (%[2]s, 'password' = '$(%[3]s)');
CREATE TABLE %[1]s_copy (id INT, cents INT) WITH ('connector' = 'print', 'print-identifier' = '%[1]s');
INSERT INTO %[1]s_copy SELECT * FROM %[1]s;
`, name, options, postgres.PasswordVariable)
}

// startRefused applies a new job that is refused, runs the statements that `why` shows, and restarts the job as `why` advises.
func startRefused(t *testing.T, env *framework.Env, job *framework.Job, run func(*testing.T, string) string, reasons ...string) {
	t.Helper()
	job.Apply(t)
	job.WaitWhy(t, reasons[0])
	job.WaitWhy(t, "waterwheel restart JOB") // It is advised when the processes of the refused run have ended.
	why := env.Run(t, "why", job.Name)
	says(t, why, reasons...)
	run(t, statementsIn(t, why))
	env.Run(t, "restart", job.Name, "--wait", timeout)
}

func TestCopyOfPostgresIsCheckedAndTried(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "postgres-cdc"))
	db := postgres.Start(t)
	db.Run(t, fmt.Sprintf(`CREATE ROLE "Reader" LOGIN PASSWORD '%s'; CREATE SCHEMA "Shop";
CREATE TABLE "Shop"."order" (id INT PRIMARY KEY, cents INT); INSERT INTO "Shop"."order" VALUES (1, 250);
CREATE TABLE "Shop".refunds (id INT PRIMARY KEY, cents INT); ALTER TABLE "Shop".refunds REPLICA IDENTITY FULL;
INSERT INTO "Shop".refunds SELECT n, 7 FROM generate_series(1, 300000) n; GRANT SELECT ON "Shop".refunds TO "Reader"`, postgres.Password))
	const pgoutput = ", 'decoding.plugin.name' = 'pgoutput'"
	captured := func(name, table, slot, more string) string {
		return printing(name, fmt.Sprintf(`'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = 'Reader',
  'database-name' = '%s', 'schema-name' = 'Shop', 'table-name' = '%s', 'slot.name' = '%s'%s`, db.Host, db.Port, postgres.Database, table, slot, more))
	}
	orders := captured("orders", "order", "copy", pgoutput)
	job := sqlJob(env, "checked", orders)
	job.Spec.Extra = "  connectors: [postgres-cdc]\n"
	startRefused(t, env, job, db.Run, `CREATE PUBLICATION dbz_publication FOR TABLE "Shop"."order"`, "REPLICA IDENTITY FULL", `ALTER ROLE "Reader" REPLICATION`)
	waitPrinted(t, env, job, "orders> +I[1, 250]")
	db.Run(t, `UPDATE "Shop"."order" SET cents = 251`)
	waitPrinted(t, env, job, "orders> +U[1, 251]")
	job.Refresh(t)
	running := job.WaitCheckpoint(t)

	job.Spec.SQL = orders + captured("refunds", "refunds", "$(SLOT)", pgoutput)
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "env: [", "env: [{name: SLOT, value: copy}, ", 1)
	job.Apply(t)
	job.WaitWhy(t, `ALTER PUBLICATION dbz_publication ADD TABLE "Shop".refunds;`)
	db.Run(t, statementsIn(t, env.Run(t, "why", job.Name)))
	env.Run(t, "restart", job.Name)
	job.WaitWhy(t, "the tables orders and refunds, have the same 'slot.name'")
	t.Log(env.Run(t, "why", job.Name))

	lake := filepath.Join(t.TempDir(), "lake")
	job.Spec.SQL += fmt.Sprintf(`CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 'file://%s');
CREATE DATABASE IF NOT EXISTS lake.shop;
CREATE TABLE IF NOT EXISTS lake.shop.totals (id INT, twice INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('bucket' = '2');
INSERT INTO lake.shop.totals SELECT id, 2 * cents FROM orders;`, lake)
	says(t, env.RunWith(t, job.Manifest(), "try", "-f", "-", "--rows", "1", "--for", "2m"), "251", "502", "refunds_copy")
	if _, err := os.Stat(lake); err == nil {
		t.Error("the try has created the warehouse")
	}
	framework.Eventually(t, "the end of the try's transactions", func(ctx context.Context) error {
		open, err := db.Query(ctx, `SELECT query FROM pg_stat_activity WHERE usename = 'Reader' AND xact_start IS NOT NULL AND query LIKE '%refunds%'`)
		return framework.Unless(open == "", err, "these are open: %s", open)
	})
	if slots := db.Run(t, "SELECT slot_name, active FROM pg_replication_slots"); strings.TrimSpace(slots) != "copy,t" {
		t.Errorf("after a check and a try, the slots are %s", slots)
	}

	db.Run(t, `UPDATE "Shop"."order" SET cents = 252`)
	waitPrinted(t, env, job, "orders> +U[1, 252]")
	job.CheckUndisturbed(t, running, 0)
}

func TestCopyOfMySQLIsCheckedAndTried(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "mysql-cdc"))
	db := mysql.Start(t, "--binlog-row-image=MINIMAL")
	db.Run(t, fmt.Sprintf("CREATE USER bare IDENTIFIED BY '%s'; CREATE TABLE `order` (id INT PRIMARY KEY, cents INT); INSERT INTO `order` VALUES (1, 250)", postgres.Password))
	captured := func(name, ids string) string {
		return printing(name, fmt.Sprintf(`'connector' = 'mysql-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = 'bare',
  'database-name' = '%s', 'table-name' = 'order', 'server-time-zone' = 'UTC', 'server-id' = '%s'`, db.Host, db.Port, mysql.Database, ids))
	}
	job := sqlJob(env, "checked", captured("orders", "5400-5404"))
	job.Spec.Extra = "  connectors: [mysql-cdc]\n"
	startRefused(t, env, job, db.Run, "binlog_row_image = 'FULL'", "GRANT REPLICATION SLAVE", "GRANT SELECT ON `shop`.`order` TO `bare`@`%`")
	waitPrinted(t, env, job, "orders> +I[1, 250]")
	db.Run(t, "UPDATE `order` SET cents = 251")
	waitPrinted(t, env, job, "orders> +U[1, 251]")
	job.Refresh(t)
	running := job.WaitCheckpoint(t)

	says(t, env.RunWith(t, job.Manifest(), "try", "-f", "-"), "251")

	// The hint makes a second source of the table.
	twice := sqlJob(env, "twice", captured("orders", "6000")+"INSERT INTO orders_copy SELECT * FROM orders /*+ OPTIONS('connect.timeout' = '9s') */;")
	twice.Spec.Extra = job.Spec.Extra
	twice.Apply(t)
	twice.WaitWhy(t, "which both read the table orders, have the same 'server-id'")
	t.Log(env.Run(t, "why", twice.Name))

	db.Run(t, "UPDATE `order` SET cents = 252")
	waitPrinted(t, env, job, "orders> +U[1, 252]")
	job.CheckUndisturbed(t, running, 0)
}

// No catalog tells whether a server has wal2json, so the job starts, and fails.
func TestCopyTakesAnotherDecoderBeforeItsFirstRow(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "postgres-cdc"))
	db := postgres.Start(t)
	db.Run(t, "CREATE TABLE orders (id INT PRIMARY KEY, cents INT); ALTER TABLE orders REPLICA IDENTITY FULL; INSERT INTO orders VALUES (1, 250)")
	job := sqlJob(env, "decoder", printing("orders", fmt.Sprintf(`'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = '%s',
  'database-name' = '%s', 'schema-name' = 'public', 'table-name' = 'orders', 'slot.name' = 'copy', 'decoding.plugin.name' = 'wal2json'`,
		db.Host, db.Port, postgres.User, postgres.Database)))
	job.Spec.Extra = "  connectors: [postgres-cdc]\n"
	job.Apply(t)
	job.WaitWhy(t, "set 'decoding.plugin.name' = 'pgoutput'")
	t.Log(env.Run(t, "why", job.Name))

	job.Spec.SQL = strings.Replace(job.Spec.SQL, "wal2json", "pgoutput", 1)
	job.Apply(t)
	waitPrinted(t, env, job, "orders> +I[1, 250]")
}

// The program has the source of a pipeline in YAML. The jars that read the YAML are not a part of this test.
func TestCopyTakesAnAddedTableOnlyWithItsOption(t *testing.T) {
	env := setup(t)
	root := repository(t, "mysql-cdc")
	useMirror(t, env, "file://"+root)
	var libraries []string
	for _, jar := range connector.Jars([]string{"mysql-cdc"}, flinkVersion, true) {
		libraries = append(libraries, filepath.Join(root, jar.Path()))
	}
	db := mysql.Start(t)
	db.Run(t, `CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (11);
CREATE TABLE refunds (id INT PRIMARY KEY); INSERT INTO refunds VALUES (21)`)
	job := writingJob(t, env, "file://"+compiledProgram(t, "captured", libraries...), "captured.Captured", "  connectors: [mysql-cdc]\n")
	env.RunWith(t, mysql.Password, "secret", "set", "database")
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "env: [", "env: [{name: PASSWORD, sealed: database}, ", 1)
	job.Spec.Args = []string{db.Port, mysql.User, "shop.orders", "false"}
	job.Start(t)
	waitPrinted(t, env, job, `"after":{"id":11}`)
	job.WaitCheckpoint(t)

	job.Spec.Args[2] += ",shop.refunds"
	t.Log(checkEdit(t, env, job, "now names shop.refunds", "set scan.newly-added-table.enabled to true", "exit status 2"))
	job.Spec.Args[3] = "true"
	job.Apply(t)
	job.WaitNewRun(t)
	waitPrinted(t, env, job, `"after":{"id":21}`)
	db.Run(t, "INSERT INTO refunds VALUES (22)")
	waitPrinted(t, env, job, `"after":{"id":22}`)
}

//go:build e2e && !kind

package suite

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
)

func TestCopySecondJobWithTheSameSlotOrServerIDIsRefused(t *testing.T) {
	env := setup(t)
	pg, my := postgres.Start(t), mysql.Start(t)
	pg.Run(t, "CREATE TABLE orders (id INT PRIMARY KEY); ALTER TABLE orders REPLICA IDENTITY FULL; INSERT INTO orders VALUES (1)")
	my.Run(t, "CREATE TABLE refunds (id INT PRIMARY KEY); INSERT INTO refunds VALUES (1)")
	env.RunWith(t, "copy_orders", "secret", "set", "slot")
	env.RunWith(t, postgres.Password, "secret", "set", "database")
	printed := func(table, options string) string {
		return fmt.Sprintf(`CREATE TABLE %[1]s (id INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('table-name' = '%[1]s', 'password' = '$(PASSWORD)', %[2]s);
CREATE TABLE %[1]s_seen (id INT) WITH ('connector' = 'print', 'print-identifier' = '%[1]s');
INSERT INTO %[1]s_seen SELECT id FROM %[1]s;
`, table, options)
	}
	orders := func(host, slot string) string {
		return printed("orders", fmt.Sprintf(`'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = '%s', 'database-name' = '%s',
  'schema-name' = 'public', 'slot.name' = '%s', 'decoding.plugin.name' = 'pgoutput'`, host, pg.Port, postgres.User, postgres.Database, slot))
	}
	refunds := func(host, ids string) string {
		return printed("refunds", fmt.Sprintf(`'connector' = 'mysql-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = '%s', 'database-name' = '%s',
  'server-id' = '%s', 'server-time-zone' = 'UTC'`, host, my.Port, mysql.User, mysql.Database, ids))
	}
	newJob := func(name, statements string) *framework.Job {
		job := sqlJob(env, name, statements)
		job.Spec.Sizing, _, _ = strings.Cut(job.Spec.Sizing, "  env:")
		job.Spec.Extra = "  connectors: [postgres-cdc, mysql-cdc]\n  env: [{name: SLOT, sealed: slot}, {name: PASSWORD, sealed: database}]\n"
		return job
	}
	first := newJob("first", orders(pg.Host, "$(SLOT)")+refunds(my.Host, "5400-5403")).Start(t)
	waitPrinted(t, env, first, "orders> +I[1]", "refunds> +I[1]")
	isRefused := func(job *framework.Job, option string) {
		t.Helper()
		job.Apply(t)
		job.WaitWhy(t, fmt.Sprintf("job %s already uses this '%s' on the same server", first.Name, option))
		t.Log(env.Run(t, "why", job.Name))
	}

	// The second job is in another cluster, and spells each server in another way.
	second := newJob("second", refunds("localhost", "5403-5406"))
	second.Spec.Cluster = env.Clusters[1]
	isRefused(second, "server-id")

	first.WaitCheckpoint(t)
	env.Run(t, "suspend", first.Name, "--wait", timeout)
	pg.Run(t, "INSERT INTO orders VALUES (2)")
	second.Spec.SQL = orders("localhost", "copy_orders")
	isRefused(second, "slot.name")

	second.Spec.SQL = refunds("localhost", "5404-5406")
	second.Start(t)
	before := second.WaitCheckpoint(t)
	second.Spec.SQL = refunds("localhost", "5404-5406") + orders("localhost", "copy_orders")
	isRefused(second, "slot.name")
	second.CheckUndisturbed(t, before, 0)
	saysNoneOf(t, env.Run(t, "delete", "job", second.Name, "--policy", "cancel"), "pg_drop_replication_slot")

	env.Run(t, "resume", first.Name, "--wait", timeout)
	waitPrinted(t, env, first, "orders> +I[2]")
	saysNoneOf(t, env.Run(t, "get", "job", first.Name, "-o", "json"), "copy_orders", "SourceShared")
}

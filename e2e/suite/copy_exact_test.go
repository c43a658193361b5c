//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

// The job has a table with each source of postgres-cdc. Its files show each change that is lost or repeated.
func TestCopyHasEachChangeOnceOrSaysWhyNot(t *testing.T) {
	env := setup(t)
	db := postgres.Start(t)
	isIncremental := map[string]bool{"orders": false, "refunds": true}
	var script strings.Builder
	for _, table := range []string{"orders", "refunds"} {
		db.Run(t, fmt.Sprintf("CREATE TABLE %s (id INT PRIMARY KEY); ALTER TABLE %[1]s REPLICA IDENTITY FULL", table))
		fmt.Fprintf(&script, `CREATE TABLE %[1]s (id INT, PRIMARY KEY (id) NOT ENFORCED) WITH (
  'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', %s, 'database-name' = '%s', 'schema-name' = 'public', 'table-name' = '%[1]s',
  'slot.name' = '%[1]s', 'decoding.plugin.name' = 'pgoutput', 'scan.incremental.snapshot.enabled' = '%[6]t',
  'debezium.heartbeat.interval.ms' = '1000');
CREATE TABLE %[1]s_copy (id INT) WITH ('connector' = 'filesystem', 'path' = '$(OUT)/%[1]s', 'format' = 'debezium-json',
  'sink.rolling-policy.rollover-interval' = '1s');
INSERT INTO %[1]s_copy SELECT * FROM %[1]s;
`, table, db.Host, db.Port, postgresLogin(), postgres.Database, isIncremental[table])
	}
	db.Run(t, "CREATE PUBLICATION dbz_publication FOR ALL TABLES")
	job := sqlJob(env, "exact", script.String())
	job.Spec.Extra = "  connectors: [postgres-cdc]\n"
	want := map[string]int{}
	insert := func() {
		id := strconv.Itoa(len(want))
		db.Run(t, "INSERT INTO refunds VALUES ("+id+"); INSERT INTO orders VALUES ("+id+")")
		want[`{"id":`+id+`}`] = 1
	}
	waitExact := func() {
		t.Helper()
		for table := range isIncremental {
			framework.Eventually(t, "the copy of "+table, func(context.Context) error {
				got, _, err := framework.TableOfChanges(os.DirFS(filepath.Join(env.Path(t, job.Output), table)))
				return framework.Unless(maps.Equal(got, want), err, "it has %v, not %v", got, want)
			})
		}
	}
	insert()
	job.Start(t)
	waitExact()
	insert()
	waitExact()

	insert() // no checkpoint has it at the stop
	env.Run(t, "suspend", job.Name, "--wait", timeout)
	insert() // it begins where the last commit ends
	env.Run(t, "resume", job.Name, "--wait", timeout)
	waitExact()
	waitStatusHas(t, env, job, "Skipped", false)

	db.Run(t, "TRUNCATE orders")
	job.WaitWhy(t, "a TRUNCATE had emptied a table that is read through replication slot orders")
	t.Log(env.Run(t, "why", job.Name))
	env.Run(t, "acknowledge", job.Name)
	waitStatusHas(t, env, job, "Skipped", false)

	env.Run(t, "suspend", job.Name, "--wait", timeout)
	db.Run(t, "INSERT INTO refunds VALUES (-1)")
	db.Run(t, "SELECT pg_replication_slot_advance('refunds', pg_current_wal_lsn())")
	env.Run(t, "resume", job.Name, "--wait", timeout)
	job.WaitWhy(t, "replication slot refunds had been moved past the saved position")
	why := env.Run(t, "why", job.Name)
	if strings.Contains(why, "slot orders had been moved") || strings.Contains(why, "TRUNCATE") {
		t.Errorf("the table orders has no new gap:\n%s", why)
	}
}

//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

func says(t *testing.T, output string, all ...string) {
	t.Helper()
	for _, want := range all {
		if !strings.Contains(output, want) {
			t.Errorf("want %q in:\n%s", want, output)
		}
	}
}

// waitStatusHas waits until the job's object has a text, or no longer has it.
func waitStatusHas(t *testing.T, env *framework.Env, job *framework.Job, text string, want bool) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("%q in the status: %t", text, want), func(ctx context.Context) error {
		object, err := env.Client.Run(ctx, "", "get", "job", job.Name, "-o", "json")
		return framework.Unless(strings.Contains(object, text) == want, err, "it is %s", object)
	})
}

func TestKafkaRecordsThatRetentionDeletedAreNamed(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{})
	_, err := broker.Admin.CreateTopic(t.Context(), 1, 1, nil, "tickets")
	framework.Must(t, err)
	send := func(ids ...int) {
		for _, id := range ids {
			broker.Send(t, "tickets", fmt.Sprintf(`{"id":%d}`, id))
		}
	}
	job := jobWithKafka(t, env, "tickets", "CREATE TABLE tickets (id INT) WITH ("+strings.Replace(sourceOf(broker, "tickets"), "earliest", "latest", 1)+");\n"+
		printedTable("seen", "id INT")+"INSERT INTO seen SELECT * FROM tickets;")
	job.Start(t)
	waitStatusHas(t, env, job, "retentionSeconds", true)
	framework.Eventually(t, "a row behind the end that the source has found", func(ctx context.Context) error {
		send(1)
		logs, err := env.Client.Run(ctx, "", "logs", job.Name, "--taskmanager", "1", "--tail", "5000")
		return framework.Unless(strings.Contains(logs, "seen> +I[1]"), err, "it is not written")
	})
	ends, err := broker.Admin.ListEndOffsets(t.Context(), "tickets")
	framework.Must(t, err)
	send(7)
	waitPrinted(t, env, job, "seen> +I[7]")

	says(t, env.Run(t, "suspend", job.Name, "--wait", timeout), "Topic tickets keeps records for 7 days")
	send(2, 3, 4)
	_, err = broker.Admin.DeleteRecords(t.Context(), kadm.Offsets{"tickets": {0: {Topic: "tickets", At: ends["tickets"][0].Offset + 4}}})
	framework.Must(t, err)
	send(5, 6)
	env.Run(t, "resume", job.Name, "--wait", timeout)
	job.WaitWhy(t, "Kafka had deleted 3 unread records of topic tickets")
	why := env.Run(t, "why", job.Name)
	t.Log(why)
	says(t, env.Run(t, "get", "jobs"), "Running (RowsSkipped)")
	says(t, why, "line 1, table tickets", "at least 2 more", "--state replay", "waterwheel acknowledge")

	send(8) // until then, the partition keeps its old position
	waitPrinted(t, env, job, "seen> +I[8]")
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	job.WaitWhy(t, "Kafka had deleted 3 unread records")
	says(t, env.Run(t, "acknowledge", job.Name), "the skipped rows of tickets are acknowledged")
	waitStatusHas(t, env, job, "RowsSkipped", false)
	says(t, env.Run(t, "acknowledge", job.Name), "has no skipped rows")
}

func TestKafkaChangeCaptureIsLookedAfter(t *testing.T) { testChangeCapture(t, false) }

func TestKafkaIncrementalChangeCaptureIsLookedAfter(t *testing.T) { testChangeCapture(t, true) }

func testChangeCapture(t *testing.T, incremental bool) {
	env := setup(t)
	db := postgres.Start(t)
	db.Run(t, `CREATE TABLE payments (id INT PRIMARY KEY, cents BIGINT); INSERT INTO payments VALUES (1, 100);
CREATE TABLE paid (k TEXT PRIMARY KEY, cents BIGINT)`)
	waitPaid := func(want string) {
		t.Helper()
		framework.Eventually(t, "the total "+want, func(ctx context.Context) error {
			got, err := db.Query(ctx, "SELECT cents FROM paid")
			return framework.Unless(strings.TrimSpace(got) == want, err, "it is %q", got)
		})
	}
	job := sqlJob(env, "paid", fmt.Sprintf(`CREATE TABLE payments (id INT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH (
  'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', %s, 'database-name' = '%s', 'schema-name' = 'public', 'table-name' = 'payments',
  'slot.name' = 'payments', 'decoding.plugin.name' = 'pgoutput', 'scan.incremental.snapshot.enabled' = '%t');
CREATE TABLE paid (k STRING, cents BIGINT, PRIMARY KEY (k) NOT ENFORCED) %sINSERT INTO paid SELECT 'all', SUM(cents) FROM payments;`,
		db.Host, db.Port, postgresLogin(), postgres.Database, incremental, jdbcTable(db, "paid")))
	job.Spec.Extra = "  connectors: [jdbc, postgres-cdc]\n"
	replay := func() {
		env.Run(t, "allow-change", job.Name, "--state", "replay", "--lose-history", "paid", "--wait", timeout)
	}
	if !incremental {
		env.RunFails(t, "REPLICA IDENTITY FULL", job.Manifest(), "diff", "--check", "-f", "-")
	}
	db.Run(t, "ALTER TABLE payments REPLICA IDENTITY FULL")
	job.Start(t)
	waitPaid("100")
	job.WaitCheckpoint(t)
	if !incremental {
		db.Run(t, "ALTER TABLE payments REPLICA IDENTITY DEFAULT")
	}
	db.Run(t, "UPDATE payments SET cents = 200")
	if !incremental {
		job.WaitWhy(t, "--state replay")
		t.Log(env.Run(t, "why", job.Name))
		db.Run(t, "ALTER TABLE payments REPLICA IDENTITY FULL")
		replay()
	}
	waitPaid("200")

	db.Run(t, "INSERT INTO payments VALUES (2, 10)")
	waitPaid("210")
	earlier := strings.TrimSpace(env.Run(t, "snapshot", "create", job.Name, timeout))
	db.Run(t, "INSERT INTO payments VALUES (3, 1)")
	waitPaid("211")
	env.Run(t, "restart", job.Name, "--wait", timeout)
	job.Refresh(t)
	job.WaitCheckpoint(t)
	waitStatusHas(t, env, job, "RowsSkipped", false)
	if !incremental { // the other kind of source confirms its position some checkpoints later
		says(t, env.Run(t, "restart", job.Name, "--from", earlier, "--wait", timeout), "Replication slot payments cannot go back")
		job.WaitWhy(t, "replication slot payments had moved past the snapshot")
		env.Run(t, "acknowledge", job.Name)

		env.Run(t, "suspend", job.Name, "--wait", timeout)
		db.Run(t, "CREATE TABLE unread (id INT)")
		db.Run(t, "SELECT pg_replication_slot_advance('payments', pg_current_wal_lsn()); CHECKPOINT")
		db.Stop(t)() // the crash leaves the slot without statistics
		env.Run(t, "resume", job.Name, "--wait", timeout)
		job.WaitWhy(t, "replication slot payments had been moved past the saved position")
		says(t, env.Run(t, "get", "jobs"), "Running (RowsSkipped)")
		env.Run(t, "acknowledge", job.Name)
		waitStatusHas(t, env, job, "RowsSkipped", false)
	}

	says(t, env.Run(t, "suspend", job.Name, "--wait", timeout), "Replication slot payments stays")
	db.Run(t, "INSERT INTO payments VALUES (4, 1000); SELECT pg_drop_replication_slot('payments')")
	env.Run(t, "resume", job.Name)
	job.WaitWhy(t, "replication slot payments was lost")
	t.Log(env.Run(t, "why", job.Name))
	replay()
	waitPaid("1211")
	waitStatusHas(t, env, job, "RowsSkipped", false)
	says(t, env.Run(t, "delete", "job", job.Name, "--policy", "cancel"), "Replication slot payments stays")
}

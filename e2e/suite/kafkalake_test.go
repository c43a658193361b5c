//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// One job captures the changes of a table into a topic, and another applies them to a lake. Both are edited and moved.
func TestKafkaFromPostgresToPaimon(t *testing.T) {
	captureVersion := flinkVersion
	if cdc, _ := connector.Find("postgres-cdc"); !slices.Contains(cdc.Versions(), flinkVersion) {
		captureVersion = slices.Max(cdc.Versions())
		_, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: captureVersion})
		framework.Must(t, err)
	}
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"changes"}})
	db.Run(t, `CREATE TABLE accounts (id BIGINT PRIMARY KEY, balance BIGINT); ALTER TABLE accounts REPLICA IDENTITY FULL;
INSERT INTO accounts SELECT n, n FROM generate_series(1, 100) n`)
	const columns = "(id BIGINT, balance BIGINT, PRIMARY KEY (id) NOT ENFORCED)"
	topic := fmt.Sprintf(`CREATE TABLE changes %s WITH ('connector' = 'kafka', 'topic' = 'changes', %s,
  'key.format' = 'json', 'key.fields' = 'id', 'value.format' = 'debezium-json',
  'properties.group.id' = 'lake', 'properties.isolation.level' = 'read_committed', 'scan.startup.mode' = 'earliest-offset',
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'capture', 'properties.transaction.timeout.ms' = '900000');
`, columns, broker.Connection())
	catalog := fmt.Sprintf("CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = '%s/lake');\n", env.Output)

	capture := sqlJob(env, "capture", topic+fmt.Sprintf(`CREATE TABLE accounts %s WITH ('connector' = 'postgres-cdc',
  'hostname' = '%s', 'port' = '%s', 'username' = '%s', 'password' = '$(%s)',
  'database-name' = '%s', 'schema-name' = 'public', 'table-name' = 'accounts',
  'slot.name' = 'capture', 'decoding.plugin.name' = 'pgoutput', 'scan.incremental.snapshot.enabled' = 'true');
INSERT INTO changes SELECT * FROM accounts WHERE id > -1;`, columns, db.Host, db.Port, postgres.User, postgres.PasswordVariable, postgres.Database))
	capture.Spec.FlinkVersion, capture.Spec.Extra = captureVersion, "  connectors: [postgres-cdc, kafka]"
	load := sqlJob(env, "load", topic+catalog+`CREATE DATABASE IF NOT EXISTS lake.bank;
CREATE TABLE IF NOT EXISTS lake.bank.accounts `+columns+` WITH ('bucket' = '1');
INSERT INTO lake.bank.accounts SELECT * FROM changes WHERE id > -1;`)
	load.Spec.Extra = "  connectors: [kafka, paimon]"

	changes, stopChanges := broker.Consume(t, "changes"), changeAccounts(t, db)
	marker := 1_000_000
	catchUp := func() {
		t.Helper()
		marker++
		db.Run(t, fmt.Sprintf("INSERT INTO accounts VALUES (%d, 0)", marker))
		framework.Eventually(t, "the newest change in the topic", func(context.Context) error {
			found := slices.ContainsFunc(changes.Rows(), func(r kafka.Row) bool { return strings.Contains(string(r.Value), fmt.Sprint(marker)) })
			return framework.Unless(found, nil, "it has %d others", len(changes.Rows()))
		})
		load.WaitCheckpoint(t)
	}
	jobs := []*framework.Job{capture.Start(t), load.Start(t)}
	catchUp()
	for _, job := range jobs {
		job.Spec.SQL = strings.Replace(job.Spec.SQL, "id > -1", "id > 0", 1)
		job.Apply(t)
		waitRefused(t, job, "these rows can change") // only the owner knows that no account has the id 0
		env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "keep", "--wait", timeout)
		job.WaitNewRun(t)
		job.CheckFromSavepoint(t)
		catchUp()
		env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
		waitMoved(t, job, env.Clusters[1])
		catchUp()
	}
	stopChanges()
	catchUp()
	framework.Eventually(t, "the end of the topic", func(context.Context) error {
		lag := broker.Lag(t, "lake", "changes") // the end of a transaction has an offset too
		return framework.Unless(lag <= kafka.Partitions, nil, "the lag is %d", lag)
	})
	for _, job := range jobs {
		job.WaitCheckpoint(t)
		if job.Refresh(t); job.Status.Has("PossibleLoss") {
			t.Errorf("false alarm: %s", job.Status.Message)
		}
		job.Suspend(t)
	}

	got, want := readLake(t, env, catalog), strings.Fields(db.Run(t, "TABLE accounts"))
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-PostgreSQL +Paimon:\n%s", diff)
	}
	t.Logf("after %d changes PostgreSQL has %d rows and Paimon %d", len(changes.Rows()), len(want), len(got))
}

// changeAccounts inserts, updates and deletes until stop. Each kind is the last change of some rows, so no loss is covered up.
func changeAccounts(t *testing.T, db *postgres.Server) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	done.Go(func() {
		tick := time.Tick(time.Second)
		for id := 1; ctx.Err() == nil; id += 3 {
			if _, err := db.Query(context.WithoutCancel(ctx), fmt.Sprintf(`INSERT INTO accounts SELECT n, n FROM generate_series(%[1]d + 100, %[1]d + 102) n;
UPDATE accounts SET balance = -balance WHERE id = %[1]d; DELETE FROM accounts WHERE id = %[1]d + 1`, id)); err != nil {
				t.Error(err)
				return
			}
			<-tick
		}
	})
	return framework.Undo(t, func() { cancel(); done.Wait() })
}

// readLake returns the lake's accounts as lines of CSV.
func readLake(t *testing.T, env *framework.Env, catalog string) (rows []string) {
	t.Helper()
	job := sqlJob(env, "read", catalog+`CREATE TABLE files (id BIGINT, balance BIGINT) WITH ('connector' = 'filesystem', 'path' = '$(OUT)', 'format' = 'csv');
INSERT INTO files SELECT * FROM lake.bank.accounts;`)
	job.Spec.UpgradeMode, job.Spec.Extra = "stateless", "  connectors: [paimon]\n  flinkConfiguration: {execution.runtime-mode: BATCH}"
	job.Apply(t)
	job.WaitStopped(t, "Finished")
	files, err := filepath.Glob(filepath.Join(env.Path(t, job.Output), "part-*"))
	framework.Must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		framework.Must(t, err)
		rows = append(rows, strings.Fields(string(text))...)
	}
	return rows
}

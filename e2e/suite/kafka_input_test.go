//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// Two clusters have a topic of one name. Each digit of the total belongs to one group of records.
func TestKafkaAJobRemembersWhatEachSourceHasSkipped(t *testing.T) {
	env := setup(t)
	eu, us := startKafka(t, env, kafka.Options{Topics: []string{"pay", "totals"}}), startKafka(t, env, kafka.Options{Topics: []string{"pay"}})
	totals := keyedTable{client: eu.Client(t, kgo.ConsumeTopics("totals")), rows: map[string]string{}}
	pay := func(broker *kafka.Broker, count, value int) {
		for range count {
			broker.Send(t, "pay", fmt.Sprintf(`{"k":"a","v":%d}`, value))
		}
	}
	expect := func(columns string) {
		t.Helper()
		totals.waitFor(t, map[string]string{`{"k":"a"}`: `{"k":"a",` + columns + `}`})
	}
	statements := func(europe, column, aggregate string) string {
		return `CREATE TABLE ` + europe + ` (k STRING, v INT) WITH (` + sourceOf(eu, "pay") + `);
CREATE TABLE us (k STRING, v INT) WITH (` + sourceOf(us, "pay") + `);
CREATE TABLE totals (k STRING, t INT` + column + `, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(eu, "totals") + `);
INSERT INTO totals SELECT k, SUM(v)` + aggregate + ` FROM (SELECT * FROM ` + europe + ` UNION ALL SELECT * FROM us) GROUP BY k;`
	}
	job := jobWithKafka(t, env, "regions", statements("eu", "", ""))
	pay(eu, 3, 1)
	pay(us, 2, 10)
	job.Start(t)
	expect(`"t":23`)
	job.WaitReportedCheckpoint(t)

	eu.Send(t, "pay", "{not json")
	pay(eu, 1, 1)
	command, why := nextSkip(t, env, job, "")
	says(t, why, "--skip eu/pay:0:3")
	env.RunFails(t, "write eu/pay:0:3 or us/pay:0:3", "", "seek", job.Name, "--skip", "pay:0:3")
	says(t, env.Run(t, command...), "Source eu, topic pay, partition 0: the record at offset 3 is skipped")
	pay(us, 2, 10)
	expect(`"t":44`)

	env.Run(t, "suspend", job.Name, "--wait", timeout)
	pay(us, 3, 1000)
	says(t, env.Run(t, "seek", job.Name, "--source", "us", "--to", "newest"), "3 records skipped", "records that come later count")
	pay(us, 2, 100)
	says(t, env.Run(t, "snapshot", "export", job.Name, "--plain", "--to", job.Output+"/export", timeout), "Plain Flink knows no skips")
	script, err := os.ReadFile(filepath.Join(env.Path(t, job.Output), "export", "job.sql"))
	framework.Must(t, err)
	says(t, string(script), "-- Source eu leaves these records out. Without this state, plain Flink reads them: pay:0:3\n")
	env.Run(t, "resume", job.Name, "--wait", timeout)
	expect(`"t":244`)
	job.Spec.Cluster = env.Clusters[1]
	env.Run(t, "move", job.Name, "--to", job.Spec.Cluster, timeout)
	waitDescribed(t, env, job, "1 record skipped, also in a replay: eu/pay:0:3", "3 records skipped, also in a replay: us/pay:0:4-6")

	job.Spec.SQL = statements("europe", ", largest INT", ", MAX(v)")
	verdict := checked(t, env, job)
	says(t, verdict, "1 record of source europe that a seek has skipped (europe/pay:0:3)", "3 records of source us that a seek has skipped (us/pay:0:4-6)")
	saysNoneOf(t, verdict, "is exact", "created again")
	job.Apply(t)
	waitRefused(t, job, "--state replay")
	job.Spec.Extra += fmt.Sprintf("  stateChange: {id: %q, state: replay}\n", job.Status.RefusedChange.ID)
	job.Apply(t)
	expect(`"t":244,"largest":100`)
	job.WaitWhy(t, "has caught up")

	env.Run(t, "restart", job.Name, "--empty", "--wait", timeout)
	pay(eu, 1, 1)
	expect(`"t":245,"largest":100`)
}

func waitDescribed(t *testing.T, env *framework.Env, job *framework.Job, facts ...string) {
	t.Helper()
	for _, fact := range facts {
		framework.Eventually(t, fmt.Sprintf("%q in describe", fact), func(ctx context.Context) error {
			sheet, err := env.Client.Run(ctx, "", "describe", "job", job.Name)
			return framework.Unless(strings.Contains(sheet, fact), err, "it says %s", sheet)
		})
	}
}

// The table's own start has Flink jump to the end. Its options make it read about one record a second.
func TestKafkaASourceThatWasMovedBackContinuesAtTheOldestRecord(t *testing.T) {
	const records, kept = 600, 5
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"ticks"}})
	producer := broker.Client(t)
	for n := range records {
		framework.Must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "ticks", Value: fmt.Appendf(nil, `{"n":%d}`, n)}).FirstErr())
	}
	job := jobWithKafka(t, env, "ticks", `CREATE TABLE ticks (n INT) WITH (`+strings.Replace(sourceOf(broker, "ticks"), "earliest", "latest", 1)+`,
  'properties.max.partition.fetch.bytes' = '1', 'properties.fetch.min.bytes' = '1000000', 'properties.fetch.max.wait.ms' = '1000');
`+printedTable("seen", "n INT")+"INSERT INTO seen SELECT n FROM ticks")
	job.Start(t)
	job.WaitReportedCheckpoint(t)
	broker.Send(t, "ticks", `{"n":-1}`)
	waitPrinted(t, env, job, "+I[-1]")
	env.Run(t, "seek", job.Name, "--to", "oldest", "--show=false", timeout)
	env.Run(t, "restart", job.Name, "--wait", timeout)
	waitPrinted(t, env, job, "+I[")
	waitDescribed(t, env, job, "It began where its options say", "It was moved back by 601 records")

	deleteBefore(t, broker, "ticks", records-kept)
	waitPrinted(t, env, job, fmt.Sprintf("+I[%d]", records-kept), fmt.Sprintf("+I[%d]", records-1))
	waitStatusHas(t, env, job, `"RowsSkipped"`, true)
	t.Log(env.Run(t, "why", job.Name))
}

func TestKafkaATopicIsKnownToAJobThatStopsAtOnce(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{})
	_, err := broker.Admin.CreateTopic(t.Context(), 1, 1, nil, "notes")
	framework.Must(t, err)
	broker.Send(t, "notes", `{"n":1}`)
	broker.Send(t, "notes", `{"n":2}`)
	deleteBefore(t, broker, "notes", 1)
	job := jobWithKafka(t, env, "notes", "CREATE TABLE notes (n INT) WITH ("+sourceOf(broker, "notes")+");\n"+
		printedTable("seen", "n INT")+"INSERT INTO seen SELECT n FROM notes")
	job.Start(t)
	waitPrinted(t, env, job, "+I[2]")
	env.Run(t, "suspend", job.Name, "--wait", timeout)
	createTopicAgain(t, broker, "notes", `{"n":3}`)
	env.Run(t, "resume", job.Name, "--wait", timeout)
	job.WaitWhy(t, "topic notes had been deleted and created again")
	waitDescribed(t, env, job, "It began midway")
}

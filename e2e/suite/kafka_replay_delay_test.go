//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// Batches would count the rows that are taken back, although the job has never seen them.
func TestKafkaDelayKeepsTheValuesOfChangesThatBeginMidway(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"stock", "totals"}})
	totals := keyedTable{client: broker.Client(t, kgo.ConsumeTopics("totals")), rows: map[string]string{}}
	job := jobWithKafka(t, env, "stock", `CREATE TABLE stock (id INT, k STRING, v INT) WITH (`+changesOf(broker, "stock")+`);
CREATE TABLE totals (k STRING, c BIGINT, t INT, PRIMARY KEY (k) NOT ENFORCED) WITH (`+keyedSinkOf(broker, "totals")+`);
INSERT INTO totals SELECT k, COUNT(*), SUM(v) FROM stock GROUP BY k;`)
	job.Spec.Extra += withDelay
	broker.Send(t, "stock", `{"op":"d","before":{"id":2,"k":"cake","v":7}}`)
	broker.Send(t, "stock", `{"op":"u","before":{"id":1,"k":"tea","v":10},"after":{"id":1,"k":"tea","v":30}}`)
	job.Start(t)
	totals.waitFor(t, map[string]string{`{"k":"tea"}`: `{"k":"tea","c":1,"t":30}`})
	waitForRule(t, job, "no-mini-batch:midway")
	says(t, env.Run(t, "describe", "job", job.Name), "A stream of changes can begin midway")
}

func changesOf(b *kafka.Broker, topic string) string {
	return strings.Replace(sourceOf(b, topic), "'json'", "'debezium-json'", 1)
}

// A batch that has both the insert and the deletion of a row writes neither. The key of the earlier run would then stay.
func TestKafkaReplayWithADelayDeletesKeys(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"stock", "totals"}})
	totals := keyedTable{client: broker.Client(t, kgo.ConsumeTopics("totals")), rows: map[string]string{}}
	statements := func(column, aggregate string) string {
		return `SET 'table.exec.source.cdc-events-duplicate' = 'true';
CREATE TABLE stock (id INT, k STRING, v INT, PRIMARY KEY (id) NOT ENFORCED) WITH (` + changesOf(broker, "stock") + `);
CREATE TABLE totals (k STRING, c BIGINT, t INT` + column + `, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "totals") + `,
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'totals-$(WATERWHEEL_TERM)-tx',
  'properties.transaction.timeout.ms' = '600000');
INSERT INTO totals SELECT k, COUNT(*), SUM(v)` + aggregate + ` FROM stock GROUP BY k;`
	}
	job := jobWithKafka(t, env, "stock", statements("", ""))
	job.Spec.Extra += withDelay
	broker.Send(t, "stock", `{"op":"c","after":{"id":1,"k":"tea","v":30}}`)
	broker.Send(t, "stock", `{"op":"c","after":{"id":2,"k":"cake","v":7}}`)
	broker.Send(t, "stock", `{"op":"d","before":{"id":9,"k":"jam","v":1}}`) // The job has never seen this row.
	job.Start(t)
	waitForRule(t, job, "mini-batch")
	totals.waitFor(t, map[string]string{`{"k":"tea"}`: `{"k":"tea","c":1,"t":30}`, `{"k":"cake"}`: `{"k":"cake","c":1,"t":7}`})
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements(", largest INT", ", MAX(v)")
	told, _ := env.Client.Run(t.Context(), job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is an exit code
	if t.Log(told); !strings.Contains(told, "a replay is exact") {
		t.Error("diff does not call the replay exact")
	}
	job.Apply(t)
	waitRefused(t, job, "--state replay")
	job.Spec.Extra += fmt.Sprintf("  stateChange: {id: %q, state: replay}\n", job.Status.RefusedChange.ID)

	// Only the replay reads this deletion.
	env.Run(t, "suspend", job.Name, "--wait", timeout)
	broker.Send(t, "stock", `{"op":"d","before":{"id":2,"k":"cake","v":7}}`)
	job.Apply(t)
	env.Run(t, "resume", job.Name, "--wait", timeout)
	job.WaitWhy(t, "has caught up")
	totals.waitFor(t, map[string]string{`{"k":"tea"}`: `{"k":"tea","c":1,"t":30,"largest":30}`})
	waitForRule(t, job, "no-mini-batch:replay")

	env.Run(t, "restart", job.Name, "--wait", timeout)
	waitForRule(t, job, "mini-batch")
	broker.Send(t, "stock", `{"op":"c","after":{"id":3,"k":"tea","v":5}}`)
	totals.waitFor(t, map[string]string{`{"k":"tea"}`: `{"k":"tea","c":2,"t":35,"largest":30}`})
}

func waitForRule(t *testing.T, job *framework.Job, rule string) {
	t.Helper()
	framework.Eventually(t, "a run with "+rule, func(ctx context.Context) error {
		_, rules, err := job.Speed(ctx)
		return framework.Unless(slices.Contains(rules, rule), err, "it has %v", rules)
	})
}

// keyedTable has the last value of each key of a topic. A record without a value deletes its key.
type keyedTable struct {
	client *kgo.Client
	rows   map[string]string
}

func (k keyedTable) waitFor(t *testing.T, want map[string]string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprint("the table ", want), func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		for _, record := range k.client.PollFetches(ctx).Records() {
			if record.Value == nil {
				delete(k.rows, string(record.Key))
			} else {
				k.rows[string(record.Key)] = string(record.Value)
			}
		}
		return framework.Unless(maps.Equal(k.rows, want), nil, "it has %v", k.rows)
	})
}

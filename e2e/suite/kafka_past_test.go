//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

func deleteBefore(t *testing.T, broker *kafka.Broker, topic string, offset int64) {
	t.Helper()
	deleted, err := broker.Admin.DeleteRecords(t.Context(), kadm.Offsets{topic: {0: {Topic: topic, At: offset}}})
	framework.Must(t, errors.Join(err, deleted.Error()))
}

// checked is all that `diff --check` prints, also for a change that it refuses.
func checked(t *testing.T, env *framework.Env, job *framework.Job) string {
	t.Helper()
	said := fmt.Sprint(env.Client.Run(framework.Context(t), job.Manifest(), "diff", "--check", "-f", "-", timeout))
	t.Log(said)
	return said
}

func TestKafkaReplayOfATopicWithoutItsHead(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"paid", "balances", "largest"}})
	balances, largest := broker.Consume(t, "balances"), broker.Consume(t, "largest")
	statements := func(key, count string) string {
		return `CREATE TABLE paid (k STRING, v INT) WITH (` + sourceOf(broker, "paid") + `);
CREATE TABLE balances (k STRING, v INT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "balances") + `);
CREATE TABLE largest (k STRING, v INT, n BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "largest") + `);
INSERT INTO balances SELECT k, SUM(v) FROM paid GROUP BY k;
INSERT INTO largest SELECT ` + key + `, MAX(v), ` + count + ` FROM paid GROUP BY ` + key
	}
	pay := func(cents int) { broker.Send(t, "paid", fmt.Sprintf(`{"k":"Ann","v":%d}`, cents)) }
	job := jobWithKafka(t, env, "totals", statements("k", "0"))
	pay(1000)
	pay(500)
	pay(7)
	job.Start(t)
	waitForLastRow(t, balances, `{"k":"Ann","v":1507}`)
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements("LOWER(k)", "0")
	says(t, checked(t, env, job), "a replay is not possible: old keys would stay", "Give it a new table")

	// Retention strikes between the offer and the consent.
	job.Spec.SQL = statements("k", "COUNT(*)")
	job.Apply(t)
	waitRefused(t, job, "It is exact")
	deleteBefore(t, broker, "paid", 2)
	allow := func(more ...string) []string {
		return append([]string{"allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "replay"}, more...)
	}
	env.Run(t, allow()...)
	job.WaitWhy(t, "--lose-history largest")
	job.Refresh(t)
	why := env.Run(t, "why", job.Name)
	if t.Log(why); strings.Index(why, "--state replay") < strings.Index(why, "waterwheel rollback") {
		t.Error("a replay that loses history is the first way")
	}
	env.RunFails(t, "--lose-history largest", "", allow()...)
	env.Run(t, allow("--lose-history", "largest", "--wait", timeout)...)
	waitForLastRow(t, largest, `{"k":"Ann","v":7,"n":1}`)
	job.WaitWhy(t, "Records read: 1, skipped: 0, late: 0")
	t.Log(env.Run(t, "why", job.Name))

	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	pay(3)
	waitForLastRow(t, largest, `{"k":"Ann","v":7,"n":2}`)
	waitForLastRow(t, balances, `{"k":"Ann","v":1510}`)
	if rows := balances.Rows(); len(rows) != 4 {
		t.Errorf("the statement that nobody edited has written %d rows, want 4", len(rows))
	}
	waitStatusHas(t, env, job, "largest lacks", true)
	says(t, env.Run(t, "describe", "job", job.Name), "largest was replayed without what came before")
}

func TestKafkaReplayOfFilesHasEachWindow(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"hours"}})
	hours := broker.Consume(t, "hours")
	statements := func(count string) string {
		return `SET 'table.exec.sink.require-on-conflict' = 'false';
CREATE TABLE sold (ts TIMESTAMP(3), v INT, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND) WITH (
  'connector' = 'filesystem', 'path' = '$(OUT)/in', 'format' = 'csv', 'source.monitor-interval' = '1s');
CREATE TABLE hourly (h TIMESTAMP(3), v INT, n BIGINT, PRIMARY KEY (h) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "hours") + `);
INSERT INTO hourly SELECT window_start, SUM(v), ` + count + `
FROM TABLE(TUMBLE(TABLE sold, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end`
	}
	job := jobWithKafka(t, env, "hourly", statements("0"))
	var want []string
	for _, h := range []int{8, 3, 1, 6, 2, 7, 5, 4} { // neither names nor times give the order of the rows
		addInput(t, env, job, strconv.Itoa(len(want)), fmt.Sprintf("2026-01-01 0%d:40:00,1\n2026-01-01 0%d:10:00,1", h, h+1))
		want = append(want, fmt.Sprintf(`{"h":"2026-01-01 0%d:00:00","v":%d,"n":%[2]d}`, h, min(h, 2)))
	}
	job.Start(t)
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements("COUNT(*)")
	job.Apply(t)
	waitRefused(t, job, "It is exact")
	env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "replay", "--wait", timeout)
	job.WaitWhy(t, "Records read: 16, skipped: 0, late: 0")
	var written strings.Builder
	for _, row := range hours.Rows() {
		written.Write(row.Value)
	}
	says(t, written.String(), want...)
}

func TestKafkaReplayThatRetentionOvertakes(t *testing.T) {
	const records, deleted = 20_000, 10_000
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"clicks", "counts"}})
	counts := broker.Consume(t, "counts")
	var clicks []*kgo.Record
	for n := range records {
		clicks = append(clicks, &kgo.Record{Topic: "clicks", Value: fmt.Appendf(nil, `{"n":%d,"page":"%0100d"}`, n, n)})
	}
	producer := broker.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(4096), kgo.ProducerBatchCompression(kgo.NoCompression()))
	framework.Must(t, producer.ProduceSync(t.Context(), clicks...).FirstErr())
	limitReads := func(bytesPerSecond float64) {
		quota := kadm.AlterClientQuotaEntry{Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("slow-0")}}, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: bytesPerSecond}}}
		_, err := broker.Admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{quota})
		framework.Must(t, err)
	}
	job := jobWithKafka(t, env, "counted", `CREATE TABLE clicks (n INT) WITH (`+strings.Replace(sourceOf(broker, "clicks"), "earliest", "latest", 1)+`,
  'properties.client.id.prefix' = 'slow', 'properties.max.partition.fetch.bytes' = '4096');
CREATE TABLE counts (k INT, n BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH (`+keyedSinkOf(broker, "counts")+`);
INSERT INTO counts SELECT n / 100000, COUNT(*) FROM clicks GROUP BY n / 100000`)
	job.Start(t)
	job.WaitCheckpoint(t)

	limitReads(4096)
	env.Run(t, "allow-change", job.Name, "--state", "replay", "--wait", timeout)
	framework.Eventually(t, "the first counts", func(context.Context) error { return framework.Unless(len(counts.Rows()) > 0, nil, "none is written") })
	deleteBefore(t, broker, "clicks", deleted)
	job.WaitWhy(t, "before the replay came to them")
	env.Run(t, "restart", job.Name, "--wait", timeout) // the account is a part of the state
	limitReads(1 << 30)

	job.WaitWhy(t, "has lost records")
	why, read := env.Run(t, "why", job.Name), len(counts.Rows())
	if t.Log(why); read < records-deleted || strings.Contains(why, "has caught up") {
		t.Errorf("the replay has counted %d of the %d records that Kafka still has, or is said to have caught up", read, records-deleted)
	}
	job.WaitWhy(t, fmt.Sprintf("Records read: %d, skipped: %d, late: 0", read, records-read))
	says(t, env.Run(t, "get", "jobs"), "Running (RowsSkipped)")
}

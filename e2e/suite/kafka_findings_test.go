//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// Each topic has two partitions. One job has all faults, since each takes minutes to be named.
func TestKafkaStatusNamesRowsThatDoNotFlow(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"beats", "clocks", "accounts", "quiet"}})
	client := broker.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	send := func(topic string, partition int32, times ...string) {
		for _, at := range times {
			record := &kgo.Record{Topic: topic, Partition: partition, Value: fmt.Appendf(nil, `{"ts":"%s:10"}`, at)}
			framework.Must(t, client.ProduceSync(t.Context(), record).FirstErr())
		}
	}
	windowsOf := func(topic, watermark string) string {
		return fmt.Sprintf("CREATE TABLE %[1]s (ts TIMESTAMP(3), WATERMARK FOR ts AS %[2]s) WITH (%[3]s);\n%[4]s"+
			"INSERT INTO of_%[1]s SELECT window_start, COUNT(*) FROM TABLE(TUMBLE(TABLE %[1]s, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY window_start, window_end;\n",
			topic, watermark, sourceOf(broker, topic), printedTable("of_"+topic, "starts TIMESTAMP(3), n BIGINT"))
	}
	accounts := "CREATE TABLE accounts (ts STRING) WITH (" + strings.Replace(sourceOf(broker, "accounts"), "'json'", "'debezium-json', 'debezium-json.ignore-parse-errors' = 'true'", 1) +
		");\n" + printedTable("opened", "ts STRING") + "INSERT INTO opened SELECT * FROM accounts;\n"
	job := jobWithKafka(t, env, "unwell", windowsOf("beats", "ts")+windowsOf("clocks", "ts")+windowsOf("quiet", "ts")+accounts)
	job.Spec.Parallelism = 1
	send("beats", 0, "2026-01-01 10:00", "2026-01-01 10:01")
	send("accounts", 0, "2026-01-01 10:00")
	for partition := range int32(2) {
		send("clocks", partition, "2026-01-01 10:00", "2062-01-01 10:01")
	}
	job.Start(t)
	waitPrinted(t, env, job, "of_clocks> +I[2026-01-01T10:00, 2]")
	send("clocks", 0, "2026-01-01 10:02")
	job.WaitWhy(t, "a row has moved the watermark to 2062-01-01")

	waitStatusHas(t, env, job, "taskLimit", true)
	job.Spec.Parallelism = 3
	env.RunFails(t, "must be at most 2", job.Manifest(), "apply", "-f", "-")
	job.Spec.Parallelism = 1

	job.WaitWhy(t, "line 1, table beats, Source: ")
	job.WaitWhy(t, "no record comes from beats-1")
	job.WaitWhy(t, "line 10, table accounts, Source: ")
	why := env.Run(t, "why", job.Name)
	if t.Log(why, env.Run(t, "get", "jobs")); strings.Contains(why, "quiet") {
		t.Error("an idle topic is a finding")
	}

	const guarded = "CASE WHEN ts < CURRENT_TIMESTAMP + INTERVAL '1' DAY THEN ts END"
	job.Spec.SQL = "SET 'table.exec.source.idle-timeout' = '1 min'; " + windowsOf("beats", "ts") + windowsOf("clocks", guarded) + windowsOf("quiet", "ts") + accounts
	job.Apply(t)
	job.WaitReady(t)
	env.Run(t, "allow-change", job.Name, "--state", "replay", "--wait", timeout)
	for partition := range int32(2) {
		send("clocks", partition, "2026-01-01 10:05")
	}
	waitPrinted(t, env, job, "of_clocks> +I[2026-01-01T10:02, 1]")
	minute := 2
	framework.Eventually(t, "a window of the topic with a silent partition", func(ctx context.Context) error {
		minute++
		send("beats", 0, fmt.Sprintf("2026-01-01 %02d:%02d", 10+minute/60, minute%60))
		logs, err := env.Client.Run(ctx, "", "logs", job.Name, "--taskmanager", "1", "--tail", "5000")
		return framework.Unless(strings.Contains(logs, "of_beats> +I[2026-01-01T10:00, 1]"), err, "it is not written")
	})
	if why := env.Run(t, "why", job.Name); strings.Contains(why, "Event time stands") || strings.Contains(why, "dropped as late") {
		t.Errorf("after the remedies: %s", why)
	}
}

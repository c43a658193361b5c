//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

// keepSending writes some records each second to both partitions of a topic, until the test ends.
func keepSending(t *testing.T, broker *kafka.Broker, topic string, each int, timeOf func(second int) time.Time) {
	t.Helper()
	client := broker.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	go func() {
		for second, tick := 0, time.Tick(time.Second); t.Context().Err() == nil; second++ {
			for n := range int32(2 * each) {
				value := fmt.Appendf(nil, `{"id":%d,"ts":%q}`, n, timeOf(second).UTC().Format(time.DateTime))
				client.Produce(t.Context(), &kgo.Record{Topic: topic, Partition: n % 2, Value: value}, nil)
			}
			<-tick
		}
	}()
}

func theClock(int) time.Time { return time.Now() }

func timedTable(broker *kafka.Broker, topic string) string {
	return fmt.Sprintf("CREATE TABLE %s (id INT, ts TIMESTAMP(3), p AS PROCTIME(), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND) WITH (%s);\n",
		topic, sourceOf(broker, topic))
}

// A view that sleeps makes a step slow without taking the machine's time.
func TestKafkaStatusNamesSlowStepsAndSinksWithoutRows(t *testing.T) {
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"visits", "orders", "clicks"}})
	db.Run(t, "CREATE VIEW slow AS SELECT id FROM generate_series(0, 99) id, (SELECT pg_sleep(0.2)) s")
	keepSending(t, broker, "visits", 1, theClock)
	keepSending(t, broker, "orders", 20, theClock)
	keepSending(t, broker, "clicks", 20, theClock)
	statements := func(condition string, isSlow bool) string {
		text := timedTable(broker, "visits") + printedTable("seen", "id INT") + "INSERT INTO seen SELECT id FROM visits WHERE " + condition + ";\n"
		if !isSlow {
			return text
		}
		return text + timedTable(broker, "orders") + timedTable(broker, "clicks") + "CREATE TABLE slow (id INT) " + jdbcTable(db, "slow") +
			"CREATE TABLE spread (id INT) WITH ('connector' = 'blackhole');\nCREATE TABLE hot (n BIGINT) WITH ('connector' = 'blackhole');\n" +
			"INSERT INTO spread SELECT s.id FROM orders o JOIN slow FOR SYSTEM_TIME AS OF o.p s ON s.id = o.id;\n" +
			"INSERT INTO hot SELECT n FROM (SELECT *, PROCTIME() q FROM (SELECT id / 1000 k, COUNT(*) n FROM clicks GROUP BY id / 1000)) c " +
			"JOIN slow FOR SYSTEM_TIME AS OF c.q s ON s.id = c.k;"
	}
	job := jobWithKafka(t, env, "slow", statements("id >= 0", false))
	job.Spec.Extra, job.Spec.Parallelism = "  connectors: [kafka, jdbc]\n"+withLargeBuffers, 2
	job.Start(t)
	waitFindings(t, env, job, 90*time.Second)

	job.Spec.SQL = statements("id < 0", true)
	job.Apply(t)
	job.WaitNewRun(t)
	waitFindings(t, env, job, 5*time.Minute, "NoOutput", "CheckpointsStall", "Skew", "SlowStep")
	why := env.Run(t, "why", job.Name)
	t.Log(why)
	says(t, why, "line 3, table seen", "table hot", "table spread")

	db.Run(t, "CREATE OR REPLACE VIEW slow AS SELECT id FROM generate_series(0, 99) id")
	waitStatusHas(t, env, job, "CheckpointsStall", false)
	waitStatusHas(t, env, job, "SlowStep", false)
	waitStatusHas(t, env, job, "Skew", false)
	job.Spec.SQL = statements("id >= 0", true)
	job.Apply(t)
	job.WaitNewRun(t)
	waitStatusHas(t, env, job, `"findings"`, false)
}

// waitFindings waits until a job has all these kinds. Without any, it watches for the whole time that the job has none.
func waitFindings(t *testing.T, env *framework.Env, job *framework.Job, limit time.Duration, kinds ...string) {
	t.Helper()
	began := time.Now()
	framework.Must(t, framework.Poll(t.Context(), limit+time.Minute, func(ctx context.Context) error {
		object, err := env.Client.Run(ctx, "", "get", "job", job.Name, "-o", "json")
		if len(kinds) == 0 && strings.Contains(object, `"findings"`) {
			t.Fatalf("a false alarm: %s", env.Run(t, "why", job.Name))
		}
		isDone := len(kinds) > 0 || time.Since(began) >= limit
		for _, kind := range kinds {
			isDone = isDone && strings.Contains(object, `"`+kind+`"`)
		}
		if !isDone && time.Since(began) >= limit {
			t.Fatalf("want %v within %s: %s", kinds, limit, env.Run(t, "why", job.Name))
		}
		if !isDone {
			<-time.After(5 * time.Second)
		}
		return framework.Unless(isDone, err, "it is too early")
	}))
	t.Logf("findings %v after %.0f s", kinds, time.Since(began).Seconds())
}

func TestKafkaStatusOfHealthyJobsHasNoFindings(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"idle", "history", "days", "plain"}})
	keepSending(t, broker, "history", 50, func(second int) time.Time { return time.Unix(1_600_000_000+int64(second)*60, 0) })
	keepSending(t, broker, "days", 1, theClock)
	keepSending(t, broker, "plain", 1, theClock)
	var windows strings.Builder
	for topic, size := range map[string]string{"idle": "MINUTE", "history": "HOUR", "days": "DAY"} {
		fmt.Fprintf(&windows, "%s%sINSERT INTO of_%s SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE %[3]s, DESCRIPTOR(ts), INTERVAL '1' %s)) GROUP BY window_start, window_end;\n",
			timedTable(broker, topic), printedTable("of_"+topic, "n BIGINT"), topic, size)
	}
	plain := "CREATE TABLE plain (id INT) WITH (" + sourceOf(broker, "plain") + ");\n" + printedTable("counts", "n BIGINT") + "INSERT INTO counts SELECT COUNT(*) FROM plain"
	job := jobWithKafka(t, env, "healthy", windows.String()+plain+";")
	job.Spec.Parallelism = 2
	job.Start(t)
	waitFindings(t, env, job, 5*time.Minute)
	job.Spec.SQL = windows.String() + plain + " WHERE id > 0;"
	job.Apply(t)
	job.WaitNewRun(t)
	waitFindings(t, env, job, 5*time.Minute)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	waitFindings(t, env, job, 5*time.Minute)
}

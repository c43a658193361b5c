//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

// sendNumbered writes the records with the numbers from first to last. Each gets the further fields that fieldsOf returns.
func sendNumbered(t *testing.T, broker *kafka.Broker, topic string, first, last int, fieldsOf func(n int) string) {
	t.Helper()
	var all []*kgo.Record
	for n := first; n <= last; n++ {
		all = append(all, &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, `{"n":%d%s}`, n, fieldsOf(n))})
	}
	framework.Must(t, broker.Client(t).ProduceSync(t.Context(), all...).FirstErr())
}

func onlyAt(bad int, fields string) func(int) string {
	return func(n int) string { return map[int]string{bad: fields}[n] }
}

var failureCount = regexp.MustCompile(`^Failing since .*?, (\d+) times`)

// watchFailures reads why until the job has failed so often and a range is named, and fails if it ever offers to skip a record.
func watchFailures(t *testing.T, env *framework.Env, job *framework.Job, failures int) (why string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprint(failures, " failures, and the range of records"), func(ctx context.Context) (err error) {
		why, err = env.Client.Run(ctx, "", "why", job.Name)
		if strings.Contains(why, "--skip") {
			t.Fatalf("a record is offered that is not proven to be the cause:\n%s", why)
		}
		count := 0
		if m := failureCount.FindStringSubmatch(why); m != nil {
			count, _ = strconv.Atoi(m[1])
		}
		return framework.Unless(count >= failures && strings.Contains(why, "No single record is proven"), err, "after %d it says %s", count, why)
	})
	t.Log(why)
	return why
}

var namedRange = regexp.MustCompile(`partition 0, offsets (\d+) to (\d+)`)

// checkRange leaves the beginning open: a checkpoint can complete at any offset before the bad record.
func checkRange(t *testing.T, why string, bad, last int) {
	t.Helper()
	m := namedRange.FindStringSubmatch(why)
	if m == nil {
		t.Fatalf("no range is named in:\n%s", why)
	}
	if first, _ := strconv.Atoi(m[1]); first > bad || m[2] != strconv.Itoa(last) {
		t.Errorf("the range is %s, want one with offset %d that ends at %d", m[0], bad, last)
	}
}

// waitNumbers waits until a topic has so many different numbers, apart from some.
func waitNumbers(t *testing.T, topic *kafka.Consumer, want int, apart ...int64) {
	t.Helper()
	framework.Eventually(t, fmt.Sprint(want, " different rows"), func(context.Context) error {
		numbers := map[int64]bool{}
		for _, row := range topic.Rows() {
			numbers[row.N] = true
		}
		for _, n := range apart {
			delete(numbers, n)
		}
		return framework.Unless(len(numbers) == want, nil, "there are %d", len(numbers))
	})
}

func TestKafkaSinksThatFailLaterBlameNoRecord(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"buys"}})
	_, err := broker.Admin.CreateTopics(t.Context(), 1, 1, map[string]*string{"max.message.bytes": new("20000")}, "copy", "latest")
	framework.Must(t, err)
	copies, latest := broker.Consume(t, "copy"), broker.Consume(t, "latest")
	job := jobWithKafka(t, env, "buys", `SET 'table.exec.sink.require-on-conflict' = 'false';
SET 'table.exec.sink.upsert-materialize' = 'NONE'; -- so both sinks are in the task of the source
CREATE TABLE buys (n BIGINT, note STRING, memo STRING) WITH (`+sourceOf(broker, "buys")+`);
CREATE TABLE copy (n BIGINT, note STRING) WITH ('connector' = 'kafka', 'topic' = 'copy', 'format' = 'json', `+broker.Connection()+`,
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'copy-$(WATERWHEEL_TERM)', 'properties.transaction.timeout.ms' = '900000');
CREATE TABLE latest (n BIGINT, memo STRING, PRIMARY KEY (n) NOT ENFORCED) WITH (`+keyedSinkOf(broker, "latest")+`,
  'sink.buffer-flush.max-rows' = '50', 'sink.buffer-flush.interval' = '1s');
INSERT INTO copy SELECT n, note FROM buys;
INSERT INTO latest SELECT n, memo FROM buys`)
	long := strings.Repeat("x", 30_000)
	sendNumbered(t, broker, "buys", 0, 99, onlyAt(-1, ""))
	job.Start(t)
	waitNumbers(t, copies, 100)

	sendNumbered(t, broker, "buys", 100, 5999, onlyAt(223, `,"note":"`+long+`"`))
	why := watchFailures(t, env, job, 4)
	says(t, why, "RecordTooLargeException")
	checkRange(t, why, 223, 5999)
	t.Log(env.Run(t, "seek", job.Name, "--skip", "buys:0:223", "--show=false", timeout))
	waitNumbers(t, copies, 5999)

	sendNumbered(t, broker, "buys", 6000, 6499, onlyAt(6007, `,"memo":"`+long+`"`))
	checkRange(t, watchFailures(t, env, job, 4), 6007, 6499)
	t.Log(env.Run(t, "seek", job.Name, "--skip", "buys:0:6007", "--show=false", timeout))
	waitNumbers(t, copies, 6498)
	waitNumbers(t, latest, 6498, 223) // without transactions, it may have written that one before the skip
}

func TestKafkaRowThatTheDatabaseRefusesShowsItsError(t *testing.T) {
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"people"}})
	db.Run(t, "CREATE TABLE people (n int, name varchar(10))")
	job := jobWithKafka(t, env, "people", "CREATE TABLE people (n INT, name STRING) WITH ("+sourceOf(broker, "people")+");\n"+
		"CREATE TABLE db (n INT, name STRING) "+jdbcTable(db, "people")+"INSERT INTO db SELECT * FROM people")
	job.Spec.Extra = "  connectors: [kafka, jdbc]\n"
	job.Start(t)

	sendNumbered(t, broker, "people", 0, 499, onlyAt(250, `,"name":"twenty-three characters"`))
	why := watchFailures(t, env, job, 3)
	says(t, why, "Cause, in table db", "value too long for type character varying(10)")
	checkRange(t, why, 250, 499)
	saysNoneOf(t, why, "TaskExecutor is shutting down", "it will be replaced")

	says(t, env.Run(t, "seek", job.Name, "--skip", "people:0:250", "--show=false", timeout), "has passed")
	framework.Eventually(t, "each good row", func(ctx context.Context) error {
		rows, err := db.Query(ctx, "SELECT count(DISTINCT n) FROM people")
		return framework.Unless(strings.TrimSpace(rows) == "499", err, "the table has %s", rows)
	})
}

//go:build e2e && !kind

package suite

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

var skipCommand = regexp.MustCompile("`waterwheel (seek \\S+ --skip [^`]+)`")

// nextSkip waits until why offers to skip another record than those before, and returns all that it prints.
func nextSkip(t *testing.T, env *framework.Env, job *framework.Job, before string) (command []string, why string) {
	t.Helper()
	framework.Eventually(t, "an offer to skip a record", func(ctx context.Context) (err error) {
		why, err = env.Client.Run(ctx, "", "why", job.Name)
		return framework.Unless(!strings.Contains(before, skipCommand.FindString(why)), err, "it says %s", why)
	})
	t.Log(why)
	return append(strings.Fields(skipCommand.FindStringSubmatch(why)[1]), timeout), why
}

func TestKafkaSeekSkipsJustTheBadRecords(t *testing.T) {
	const records, partitions = 100_000, 3
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"owed"}})
	_, err := broker.Admin.CreateTopic(t.Context(), partitions, 1, nil, "fees")
	framework.Must(t, err)
	owed, producer := broker.Consume(t, "owed"), broker.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	bad, sent := map[int]string{30_001: `{"n":"n/a"}`, 70_001: `{"n":`}, 0
	send := func(count int) {
		var all []*kgo.Record
		for end := sent + count; sent < end; sent++ {
			all = append(all, &kgo.Record{Topic: "fees", Partition: int32(sent % partitions), Value: []byte(cmp.Or(bad[sent], fmt.Sprintf(`{"n":"%d"}`, sent)))})
		}
		framework.Must(t, producer.ProduceSync(t.Context(), all...).FirstErr())
	}
	expect := func(good int) {
		framework.Eventually(t, "each good record once, and in the total", func(context.Context) error {
			rows, numbers, total := owed.Rows(), map[int64]bool{}, int64(0)
			for _, row := range rows {
				numbers[row.N], total = true, max(total, row.Count)
			}
			got := []int{len(rows), len(numbers), int(total)}
			return framework.Unless(slices.Equal(got, []int{good, good, good}), nil, "rows, distinct rows and the total are %v, want %d", got, good)
		})
	}
	job := jobWithKafka(t, env, "fees", `CREATE TABLE fees (n STRING, t AS PROCTIME()) WITH (`+sourceOf(broker, "fees")+`);
CREATE TABLE owed (n BIGINT, c BIGINT) WITH ('connector' = 'kafka', 'topic' = 'owed', 'format' = 'json', `+broker.Connection()+`,
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'owed-$(WATERWHEEL_TERM)', 'properties.transaction.timeout.ms' = '900000');
INSERT INTO owed SELECT n, COUNT(n) OVER (ORDER BY t) FROM (SELECT CAST(n AS BIGINT) AS n, t FROM fees)`)
	send(20_000)
	job.Start(t)
	expect(sent)
	send(records - sent)

	command, first := nextSkip(t, env, job, "")
	t.Log(env.Client.Run(framework.Context(t), "", command...)) // it may have to say that the job fails again
	command, second := nextSkip(t, env, job, first)
	says(t, first+second, "topic fees, partition 1, offset 10000; spec.sql, line 4", "topic fees, partition 2, offset 23333; spec.sql, table fees in line 1")
	says(t, env.Run(t, append(command, "--wait=false")...), "is skipped, and all others count")
	job.Refresh(t)
	failing := job.Status.Run
	job.WaitAgent(t, "in the run of the seek", func(s framework.Status) bool { return s.Run > failing })
	env.KillAgent(t, job.Spec.Cluster)
	expect(records - len(bad))

	job.Spec.SQL = strings.Replace(job.Spec.SQL, "earliest-offset", "latest-offset", 1)
	says(t, checked(t, env, job), "'scan.startup.mode' has no effect", "waterwheel seek")
	job.Apply(t)
	job.WaitReady(t)
	send(10)
	env.Run(t, "rollback", job.Name, "--wait", timeout)
	send(10)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	send(10)
	expect(sent - len(bad))
}

func TestKafkaSeekMovesTheSourceOfAJar(t *testing.T) { seekTakings(t, "") }

func TestKafkaSeekMovesTheSourceOfAJarInASharedFlink(t *testing.T) {
	seekTakings(t, "  shareWith: small\n")
}

func seekTakings(t *testing.T, extra string) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"sales"}})
	job := newTakings(t, env, broker, "sales").Job
	job.Spec.Extra += extra
	for _, sale := range []string{"ann,a,100", "ann,b,10", "ann,c,1"} {
		broker.Send(t, "sales", sale)
	}
	job.Start(t)
	waitPrinted(t, env, job, "(ann,c,111)")
	job.WaitReportedCheckpoint(t)

	env.RunFails(t, "has no offset 9. It has the offsets 0 to 2", "", "seek", job.Name, "--to", "0:9")
	out := env.Run(t, "seek", job.Name, "--to", "0:1", timeout)
	t.Log(out)
	says(t, out, "partition 0: from offset 3 to 1, 2 records counted again")
	waitPrinted(t, env, job, "(ann,c,122)")

	env.Run(t, "suspend", job.Name, "--wait", timeout)
	broker.Send(t, "sales", "ann,d,1000")
	between := time.Now().Add(time.Millisecond)
	framework.Must(t, broker.Client(t).ProduceSync(t.Context(), &kgo.Record{Topic: "sales", Value: []byte("ann,e,5"), Timestamp: between}).FirstErr())
	says(t, env.Run(t, "seek", job.Name, "--to", between.Format(time.RFC3339Nano)), "1 record skipped", "when it is resumed")
	env.Run(t, "resume", job.Name, "--wait", timeout)
	waitPrinted(t, env, job, "(ann,e,127)")

	_, back, _ := strings.Cut(out, "from before the seek: `waterwheel ")
	env.Run(t, append(strings.Fields(strings.TrimRight(back, "`\n")), "--wait", timeout)...)
	waitPrinted(t, env, job, ",1116)")
	broker.Send(t, "sales", "no sale")
	_, why := nextSkip(t, env, job, "")
	says(t, why, "The record: topic sales, partition 0")
}

func TestKafkaSeekNamesTheRangeOfAFailureBehindAShuffle(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"fees"}})
	job := jobWithKafka(t, env, "shares", "CREATE TABLE fees (who STRING, cents INT) WITH ("+sourceOf(broker, "fees")+");\n"+
		printedTable("shares", "who STRING, part INT")+"INSERT INTO shares SELECT who, 100 / SUM(cents) FROM fees GROUP BY who")
	broker.Send(t, "fees", `{"who":"ann","cents":10}`)
	job.Start(t)
	waitPrinted(t, env, job, "+I[ann, 10]")
	job.Refresh(t)
	job.WaitCheckpoint(t)
	broker.Send(t, "fees", `{"who":"ann","cents":-10}`)
	job.WaitWhy(t, "topic fees, partition 0, offsets 1 to 1")
	why := env.Run(t, "why", job.Name)
	if t.Log(why); skipCommand.MatchString(why) || !strings.Contains(why, "No single record is proven") {
		t.Error("a record is offered that is not proven to be the cause")
	}
	t.Log(env.Run(t, "seek", job.Name, "--to", "newest", timeout))
	broker.Send(t, "fees", `{"who":"ann","cents":15}`)
	waitPrinted(t, env, job, "+U[ann, 4]")
}

func TestKafkaSeekMovesTheSourceOfSQLInASharedFlink(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"buys", "bought"}})
	bought := broker.Consume(t, "bought")
	job := jobWithKafka(t, env, "buys", `CREATE TABLE buys (n BIGINT, t AS PROCTIME()) WITH (`+sourceOf(broker, "buys")+`);
CREATE TABLE bought (n BIGINT, c BIGINT) WITH ('connector' = 'kafka', 'topic' = 'bought', 'format' = 'json', `+broker.Connection()+`);
INSERT INTO bought SELECT n, COUNT(n) OVER (ORDER BY t) FROM buys`)
	job.Spec.Extra += "  shareWith: small\n"
	expect := func(want ...int64) {
		framework.Eventually(t, "the rows, each with its count", func(context.Context) error {
			var got []int64
			for i, row := range bought.Rows() {
				if row.Count != int64(i+1) {
					return fmt.Errorf("row %d has the count %d", i+1, row.Count)
				}
				got = append(got, row.N)
			}
			return framework.Unless(slices.Equal(got, want), nil, "the rows are %v, want %v", got, want)
		})
	}
	for _, buy := range []string{`{"n":1}`, `{"n":2}`, `{"n":3}`} {
		broker.Send(t, "buys", buy)
	}
	job.Start(t)
	expect(1, 2, 3)
	job.WaitReportedCheckpoint(t)

	says(t, env.Run(t, "seek", job.Name, "--to", "0:1", timeout), "partition 0: from offset 3 to 1, 2 records counted again")
	expect(1, 2, 3, 2, 3)
}

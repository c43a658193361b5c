//go:build e2e && !kind

package suite

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

var offeredSeek = regexp.MustCompile("`waterwheel (seek [^`]+)`")

// firstSeek waits until why offers a seek, with another first one than before.
func firstSeek(t *testing.T, env *framework.Env, job *framework.Job, before string) (command []string, why string) {
	t.Helper()
	framework.Eventually(t, "an offer to seek", func(ctx context.Context) (err error) {
		why, err = env.Client.Run(ctx, "", "why", job.Name)
		offer := offeredSeek.FindString(why)
		return framework.Unless(offer != "" && offer != offeredSeek.FindString(before), err, "it says %s", why)
	})
	t.Log(why)
	return append(strings.Fields(offeredSeek.FindStringSubmatch(why)[1]), timeout), why
}

func TestKafkaTenBadRecordsTakeTwoCommands(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"buys", "totals", "copy"}})
	totals, copies := broker.Consume(t, "totals"), broker.Consume(t, "copy")
	job := jobWithKafka(t, env, "buys", `CREATE TABLE buys (n BIGINT, v STRING, t TIMESTAMP_LTZ(3) METADATA FROM 'timestamp', WATERMARK FOR t AS t) WITH (`+sourceOf(broker, "buys")+`);
CREATE TABLE totals (n BIGINT, c BIGINT, PRIMARY KEY (n) NOT ENFORCED) WITH (`+keyedSinkOf(broker, "totals")+`);
CREATE TABLE copy (n BIGINT) WITH ('connector' = 'kafka', 'topic' = 'copy', 'format' = 'json', `+broker.Connection()+`);
INSERT INTO totals SELECT n / 1000, SUM(CAST(v AS BIGINT)) FROM buys GROUP BY n / 1000;
INSERT INTO copy SELECT n FROM buys WHERE v = '1'`)
	valueOf := func(n int) string {
		switch {
		case n < 10 || n >= 30 || n%2 == 1:
			return `,"v":"1"`
		case n < 26:
			return `,"v":"1,5"`
		}
		return `,"v":`
	}
	sendNumbered(t, broker, "buys", 0, 9, valueOf)
	job.Start(t)
	waitNumbers(t, copies, 10)
	job.Refresh(t)
	job.WaitCheckpoint(t)
	sendNumbered(t, broker, "buys", 10, 99, valueOf)

	command, why := firstSeek(t, env, job, "")
	says(t, why, "--skip buys:0:10", "spec.sql, line 4", "TRY_CAST")
	env.RunFails(t, "fails again", "", append(command, "--show=false")...)

	command, why = firstSeek(t, env, job, why)
	says(t, strings.Join(command, " "), "--skip-failing --at-most 100")
	says(t, why, "partition 0, offset 12")
	out := env.Run(t, command...)
	t.Log(out)
	says(t, out, "NumberFormatException in line 4 of spec.sql", "12+14+16+18+20+22+24+26+28", "the format of table buys. The first is buys:0:26", "has passed")
	waitNumbers(t, copies, 90)
	framework.Eventually(t, "each good record in the total", func(context.Context) error {
		rows := totals.Rows()
		return framework.Unless(len(rows) > 0 && rows[len(rows)-1].Count == 90, nil, "the totals are %v", rows)
	})
}

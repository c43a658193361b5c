//go:build e2e && !kind

package suite

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// waitForLastRow waits until the newest row of a topic has a value.
func waitForLastRow(t *testing.T, out *kafka.Consumer, want string) {
	t.Helper()
	framework.Eventually(t, "the last row "+want, func(context.Context) error {
		var last string
		if rows := out.Rows(); len(rows) > 0 {
			last = string(rows[len(rows)-1].Value)
		}
		return framework.Unless(last == want, nil, "it is %s", last)
	})
}

// jobWithKafka is a job of SQL that has the connector.
func jobWithKafka(t *testing.T, env *framework.Env, name, statements string) *framework.Job {
	t.Helper()
	job := sqlJob(env, name, statements)
	job.Spec.Extra = "  connectors: [kafka]\n"
	t.Cleanup(func() { // before the broker ends: without it, the sink takes a minute to close
		if !t.Failed() {
			job.Delete(t, "cancel")
		}
	})
	return job
}

func sourceOf(b *kafka.Broker, topic string) string {
	return fmt.Sprintf(`'connector' = 'kafka', 'topic' = '%s', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset', %s`, topic, b.Connection())
}

func keyedSinkOf(b *kafka.Broker, topic string) string {
	return fmt.Sprintf(`'connector' = 'upsert-kafka', 'topic' = '%s', 'key.format' = 'json', 'value.format' = 'json', %s`, topic, b.Connection())
}

func TestKafkaReplayOfARefusedChange(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"carts", "sums", "visits", "copies"}})
	sums, copies := broker.Consume(t, "sums"), broker.Consume(t, "copies")
	statements := func(column, aggregate string) string {
		return `CREATE TABLE carts (shop STRING, cents INT) WITH (` + sourceOf(broker, "carts") + `);
CREATE TABLE sums (shop STRING, carts BIGINT, cents BIGINT` + column + `, PRIMARY KEY (shop) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "sums") + `);
CREATE TABLE visits (n BIGINT) WITH (` + sourceOf(broker, "visits") + `);
CREATE TABLE copies (n BIGINT) WITH ('connector' = 'kafka', 'topic' = 'copies', 'format' = 'json', ` + broker.Connection() + `);
INSERT INTO sums SELECT shop, COUNT(*), SUM(cents)` + aggregate + ` FROM carts GROUP BY shop;
INSERT INTO copies SELECT n FROM visits;`
	}
	job := jobWithKafka(t, env, "totals", statements("", ""))
	broker.Send(t, "carts", `{"shop":"s1","cents":100}`)
	broker.Send(t, "visits", `{"n":1}`)
	job.Start(t)
	waitForLastRow(t, sums, `{"shop":"s1","carts":1,"cents":100}`)
	waitForLastRow(t, copies, `{"n":1}`)
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements(", largest INT", ", MAX(cents)")
	job.Apply(t)
	waitRefused(t, job, "--state replay")
	why := env.Run(t, "why", job.Name)
	t.Log(why)
	if replay := strings.Index(why, "--state replay"); replay > strings.Index(why, "waterwheel rollback") || !strings.Contains(why, "reaches back") {
		t.Error("a replay is not the first way, or it is not said how far it reaches")
	}

	// The owner removes the field at once, and the JobManager dies before the replay has caught up.
	env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "replay", "--wait", timeout)
	job.Apply(t)
	job.WaitReady(t)
	job.WaitWhy(t, "is under way")
	job.Kill(t, framework.JobManager, 1)
	job.WaitNewRun(t)

	broker.Send(t, "carts", `{"shop":"s1","cents":7}`)
	broker.Send(t, "visits", `{"n":2}`)
	waitForLastRow(t, sums, `{"shop":"s1","carts":2,"cents":107,"largest":100}`)
	waitForLastRow(t, copies, `{"n":2}`)
	if rows := copies.Rows(); len(rows) != 2 {
		t.Errorf("the other statement has written %d rows, want 2", len(rows))
	}
	job.WaitWhy(t, "has caught up")
}

func TestKafkaReplayOnRequest(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"mirror"}})
	mirror := broker.Consume(t, "mirror")
	statements := func(email string) string {
		return `CREATE TABLE members (id INT, email STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (
  'connector' = 'filesystem', 'path' = '$(OUT)/in', 'format' = 'debezium-json', 'source.monitor-interval' = '1s');
CREATE TABLE mirror (id INT, email STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "mirror") + `);
INSERT INTO mirror SELECT id, ` + email + ` FROM members;`
	}
	job := jobWithKafka(t, env, "masked", statements("email"))
	addInput(t, env, job, "1", `{"op":"c","after":{"id":1,"email":"m1"}}`)
	job.Start(t)
	waitForLastRow(t, mirror, `{"id":1,"email":"m1"}`)
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements("SHA256(email)")
	for _, command := range [][]string{{"diff", "--check"}, {"apply", "--wait"}} {
		out, err := env.Client.Run(framework.Context(t), job.Manifest(), append(command, "-f", "-", timeout)...)
		said := fmt.Sprint(out, err)
		if t.Log(said); !strings.Contains(said, "only from now on") || !strings.Contains(said, "allow-change "+job.Name+" --state replay") {
			t.Errorf("%s does not say that the edit is right only from now on, or offers no replay", command[0])
		}
	}

	env.Run(t, "allow-change", job.Name, "--state", "replay", "--wait", timeout)
	waitForLastRow(t, mirror, fmt.Sprintf(`{"id":1,"email":"%x"}`, sha256.Sum256([]byte("m1"))))
	job.WaitWhy(t, "has caught up")
	if why := env.Run(t, "why", job.Name); strings.Contains(why, "from now on") {
		t.Errorf("after the replay: %s", why)
	}

	job.Refresh(t)
	before := job.WaitCheckpoint(t)
	job.Apply(t) // without the field
	job.WaitReady(t)
	job.CheckUndisturbed(t, before, 0)
}

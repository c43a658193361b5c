package kafka

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Connection is the options with which a table in SQL reaches the broker.
func (b *Broker) Connection() string {
	if !b.options.Login {
		return fmt.Sprintf("'properties.bootstrap.servers' = '%s'", b.Plain)
	}
	return fmt.Sprintf(`'properties.bootstrap.servers' = '%s',
  'properties.security.protocol' = 'SASL_PLAINTEXT', 'properties.sasl.mechanism' = 'PLAIN',
  'properties.sasl.jaas.config' = 'org.apache.flink.kafka.shaded.org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="$(%s)";'`,
		b.SASL, User, PasswordVariable)
}

// Tables declares src for the rows of a Producer, and dst with exactly-once for those of a Consumer. The name is the
// consumer group and begins the prefix of transactions.
func (b *Broker) Tables(name, in, out string) string {
	return fmt.Sprintf(`CREATE TABLE src (n BIGINT, k INT, t AS PROCTIME()) WITH (
  'connector' = 'kafka', 'topic' = '%[2]s', 'format' = 'json',
  'scan.startup.mode' = 'earliest-offset', 'properties.group.id' = '%[1]s',
  %[4]s);
CREATE TABLE dst (n BIGINT, c BIGINT) WITH (
  'connector' = 'kafka', 'topic' = '%[3]s', 'format' = 'json',
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '%[1]s-$(WATERWHEEL_TERM)-tx',
  'properties.transaction.timeout.ms' = '900000',
  %[4]s);
`, name, in, out, b.Connection())
}

// NewJob returns a job that copies rows and adds the running count of each key. It is not applied yet.
func (b *Broker) NewJob(t *testing.T, env *framework.Env, in, out string) *framework.Job {
	t.Helper()
	job := env.NewJob("counts")
	job.Spec.SQL = b.Tables(job.Name, in, out) + "INSERT INTO dst SELECT n, COUNT(*) OVER (PARTITION BY k ORDER BY t) FROM src WHERE n >= 0;"
	job.Spec.Sizing = `  checkpointing: {interval: 2s}
  jobManager: {cpu: "0.05"}
  taskManager: {cpu: "0.05", slots: 2}`
	job.Spec.Extra = "  connectors: [kafka]\n"
	if b.options.Secret != "" {
		job.Spec.Extra += fmt.Sprintf("  env: [{name: %s, secret: {name: %s, key: password}}]\n", PasswordVariable, b.options.Secret)
	}
	t.Cleanup(func() { // before the broker ends: without it, the sink takes a minute to close
		if _, err := env.Client.Job(framework.Context(t), job.Name); err == nil && !t.Failed() {
			job.Delete(t, "cancel")
		}
	})
	return job
}

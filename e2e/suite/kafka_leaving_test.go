//go:build e2e && !kind

package suite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// The job leaves as docs/leaving.md says. Plain Flink starts only when the broker has forgotten the last transactions.
func TestKafkaSinkLeavesForPlainFlink(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}, Login: true, Properties: []string{
		"transactional.id.expiration.ms=10000", "transaction.remove.expired.transaction.cleanup.interval.ms=500",
	}})
	job := broker.NewJob(t, env, "in", "out")
	p := &kafkaPipeline{env: env, broker: broker, job: job, in: broker.Produce(t, "in", 400), out: broker.Consume(t, "out")}
	job.Spec.Parallelism = 2
	job.Start(t)
	p.out.WaitFor(t, p.in)
	job.Suspend(t)
	env.Run(t, "snapshot", "export", job.Name, "--plain", "--to", job.Output+"/export", timeout)
	p.waitUntilForgotten(t)

	export := filepath.Join(env.Path(t, job.Output), "export")
	script, err := os.ReadFile(filepath.Join(export, "job.sql"))
	framework.Must(t, err)
	password := strings.NewReplacer(`'`, `''`, `\`, `\\`, `"`, `\"`).Replace(kafka.Password)
	text := strings.NewReplacer("${"+kafka.PasswordVariable+"}", password, "org.apache.flink.kafka.shaded.", "").Replace(string(script))
	filled := filepath.Join(t.TempDir(), "job.sql")
	framework.Must(t, os.WriteFile(filled, []byte(text), 0o600))
	runPlainFlink(t, "", []string{"-s", export, "-c", "Script", jarOfClass(t, "Script", scriptSource), filled}, kafkaJars(t, true)...)
	p.out.WaitFor(t, p.in)
	t.Log(p.out.Check(t, p.in))
}

// kafkaJars are the paths of Kafka's connector: for a compiled program, which are never shaded, or else for SQL.
func kafkaJars(t *testing.T, compiled bool) []string {
	t.Helper()
	return connectorJars(t, compiled, "kafka")
}

func connectorJars(t *testing.T, compiled bool, names ...string) (paths []string) {
	t.Helper()
	root := repository(t, names...)
	for _, jar := range connector.Jars(names, flinkVersion, compiled) {
		paths = append(paths, filepath.Join(root, jar.Path()))
	}
	return paths
}

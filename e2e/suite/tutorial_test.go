//go:build e2e

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// tutorialPage is a page of the manual, for the Flink under test.
func tutorialPage(t *testing.T, name string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("../../docs", name))
	framework.Must(t, err)
	text := strings.ReplaceAll(string(page), `"2.3"`, `"`+flinkVersion+`"`)
	if flinkVersion == "1.20" {
		text = strings.NewReplacer("2.3.0", "1.20.5", "5.0.0-2.2", "3.4.0-1.20").Replace(text)
	}
	return text
}

// tutorialSteps are the first commands below each heading of the second tutorial.
func tutorialSteps(t *testing.T) map[string]string {
	t.Helper()
	text := tutorialPage(t, "tutorial-jar.md")
	steps := map[string]string{}
	for _, m := range regexp.MustCompile("(?s)\n## ([^\n]+)\n.*?```sh\n(.*?)```").FindAllStringSubmatch(text, -1) {
		steps[m[1]] = m[2]
	}
	return steps
}

// The second tutorial in a cluster and on a Kafka of the reader's own. The reader has a tenant's token, and no kubeconfig.
func TestKafkaTutorial(t *testing.T) {
	env := setup(t)
	cluster, dir, config := env.Clusters[0], t.TempDir(), filepath.Join(t.TempDir(), "customer.yaml")
	broker := startKafka(t, env, kafka.Options{Topics: []string{"words", "counts"}, Login: true})
	env.Run(t, "cluster", "tenants", cluster, "--add", "default")
	env.Run(t, "token", "create", "reader", "--tenant", "default", "--role", "operator", "--out", config)
	t.Cleanup(func() {
		_, _ = env.Client.Run(framework.Context(t), "", "delete", "job", "words", "--policy", "cancel", "--wait") // it may not exist
		env.Run(t, "token", "revoke", "reader", "--tenant", "default")
		env.Run(t, "cluster", "tenants", cluster, "--open")
	})
	steps, counts := tutorialSteps(t), broker.Consume(t, "counts")
	follow := func(heading string) {
		cmd := run.Command(t.Context(), "bash", "-ec", steps[heading])
		cmd.Dir, cmd.Stdin = dir, strings.NewReader(kafka.Password+"\n")
		cmd.Env = append(os.Environ(), "KUBECONFIG=/dev/null", "WATERWHEEL_CONFIG="+config, "PATH="+env.Client.Bin+":"+os.Getenv("PATH"),
			"CLUSTER="+cluster, "KAFKA="+broker.SASL, "KAFKA_USER="+kafka.User, "KAFKA_PROTOCOL=SASL_PLAINTEXT")
		out, err := cmd.CombinedOutput()
		if t.Logf("%s:\n%s", heading, out); err != nil || steps[heading] == "" {
			t.Fatalf("%s: %v", heading, err)
		}
	}
	redGives := func(want string) {
		broker.Send(t, "words", "red")
		framework.Eventually(t, want, func(context.Context) error {
			if rows := counts.Rows(); !slices.ContainsFunc(rows, func(r kafka.Row) bool { return string(r.Value) == want }) {
				return fmt.Errorf("counts has %d other rows", len(rows))
			}
			return nil
		})
	}

	follow("Build the program")
	follow("Save the password")
	follow("Run it")
	redGives(`{"word":"red","n":1}`)
	follow("Edit it")
	redGives(`{"word":"RED","n":2}`)
	follow("Roll it back")
	redGives(`{"word":"red","n":3}`)

	job, err := env.Client.Job(t.Context(), "words")
	framework.Must(t, err)
	heal := env.Partition(t, cluster)
	if n := env.KillFlink(t, cluster, job.Metadata.UID, framework.JobManager); n == 0 {
		t.Fatal("no JobManager was killed")
	}
	env.KillFlink(t, cluster, job.Metadata.UID, framework.TaskManager) // else it could count the next word before it notices
	redGives(`{"word":"red","n":4}`)
	view, err := env.AgentView(t.Context(), cluster)
	framework.Must(t, err)
	if now := view.Job(job.Metadata.UID).Run; env.HighAvailability && now != job.Status.Run {
		t.Errorf("run %d has replaced run %d, whose JobManager should have brought the job back", now, job.Status.Run)
	}
	heal()
}

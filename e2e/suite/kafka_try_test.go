//go:build e2e

package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// The job's source asks for automatic commits, and its password is a secret.
func TestKafkaTry(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}, Login: true})
	for n := range 6 {
		broker.Send(t, "in", fmt.Sprintf(`{"n": %d, "k": %d}`, n, n%2))
	}
	_, err := env.Client.Run(framework.Context(t), kafka.Password+"\n", "secret", "set", "tried")
	framework.Must(t, err)
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.Extra = "  connectors: [kafka]\n  env: [{name: " + kafka.PasswordVariable + ", sealed: tried}]\n"
	job.Spec.SQL = "SET 'execution.checkpointing.min-pause' = '0s';\n" + strings.Replace(job.Spec.SQL, "'topic' = 'in',",
		"'topic' = 'in', 'properties.enable.auto.commit' = 'true', 'properties.auto.commit.interval.ms' = '10',", 1)
	shows := func(want string, args ...string) {
		t.Helper()
		if out := env.RunWith(t, job.Manifest(), slices.Concat([]string{"try", "-f", "-"}, args)...); !strings.Contains(out, want) {
			t.Errorf("try %q prints\n%s\nwant %q in it", args, out, want)
		}
	}

	shows("INSERT INTO dst: 6 rows", "--rows", "6")
	shows("\n1,9\n", "SELECT k, SUM(n) FROM src GROUP BY k", "--for", "5s", "-o", "csv")
	shows("The source src has given 6 rows.\n  The filter (n > 9) has dropped all of 6 rows.", "SELECT n FROM src WHERE n > 9", "--for", "5s")
	shows("\n***\n", "SELECT '$("+kafka.PasswordVariable+")'", "-o", "csv")
	inputs := t.TempDir()
	shows("src.jsonl has 6 rows", "--save", inputs, "--rows", "6")
	saved, err := os.ReadFile(filepath.Join(inputs, "src.jsonl"))
	if err != nil || !strings.Contains(string(saved), `{"n":5,"k":1}`) {
		t.Errorf("the saved input is %s (%v)", saved, err)
	}
	env.RunFails(t, "query: line 1, column 8: Column 'nope' not found", job.Manifest(), "try", "-f", "-", "SELECT nope FROM src")
	tries := 15
	if testing.Short() {
		tries = 3
	}
	var took []time.Duration
	for n := range tries {
		began := time.Now()
		shows(fmt.Sprintf("sum\n%d\n", 5+n), fmt.Sprintf("SELECT n + %d AS `sum` FROM src WHERE n = 5", n), "--rows", "1", "-o", "csv")
		took = append(took, time.Since(began).Round(100*time.Millisecond))
	}
	t.Logf("from the command to its row: %v", slices.Sorted(slices.Values(took)))

	groups, err := broker.Admin.ListGroups(t.Context())
	framework.Must(t, err)
	written, err := broker.Admin.ListEndOffsets(t.Context())
	framework.Must(t, err)
	if len(groups) > 0 || len(written) != 2 || written["out"][0].Offset+written["out"][1].Offset > 0 {
		t.Errorf("the tries have changed Kafka: it has the groups %v, and the offsets %v", groups.Groups(), written.KOffsets())
	}
}

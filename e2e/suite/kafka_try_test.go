//go:build e2e

package suite

import (
	"fmt"
	"net"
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
	// These two end by the clock. They have the default time, since a busy Kafka takes seconds to let a new consumer in.
	shows("\n1,9\n", "SELECT k, SUM(n) FROM src GROUP BY k", "-o", "csv")
	shows("The source src has given 6 rows.\n  The filter (n > 9) has dropped all of 6 rows.", "SELECT n FROM src WHERE n > 9")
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

// Each row of the table backwards is an hour older than the one before.
func TestKafkaTryGivesTrueReasons(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	framework.Must(t, err)
	defer silent.Close()
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.SQL += `
CREATE TABLE backwards (n BIGINT, t AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(1000000000 - n * 3600, 0), WATERMARK FOR ts AS ts) WITH (
  'connector' = 'datagen', 'rows-per-second' = '5', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '9999');
SELECT n FROM src /*+ OPTIONS('scan.startup.mode' = 'latest-offset') */;
SELECT n FROM src /*+ OPTIONS('properties.bootstrap.servers' = '` + silent.Addr().String() + `') */;
SELECT COUNT(*) FROM backwards HAVING COUNT(*) = 1;
SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE backwards, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end;
SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE backwards, DESCRIPTOR(t), INTERVAL '99' DAY)) GROUP BY window_start, window_end;`

	out := env.RunWith(t, job.Manifest(), "try", "-f", "-", "--for", "20s", "-o", "json")
	t.Log(out)
	for _, once := range []string{"'earliest-offset'", "It starts at 'latest-offset'", "It waits for Kafka", "have deleted each", "waits for the clock"} {
		if strings.Count(out, once) != 1 {
			t.Errorf("want one table with the reason %q", once)
		}
	}
	if !strings.Contains(out, "rows as late") {
		t.Error("the try does not tell of its late rows")
	}
}

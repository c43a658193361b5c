//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/apiserver"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// teamRepository is a copy of docs/examples/team, beside a development environment with Kafka.
type teamRepository struct {
	env       *framework.Env
	dir, path string
}

// shell returns what the commands print, and their exit code.
func (r teamRepository) shell(t *testing.T, commands string) (string, int) {
	t.Helper()
	const dev = `dev() { waterwheel dev "$@" --dir "$(dirname "$WATERWHEEL_CONFIG")"; }` + "\n"
	cmd := run.Command(t.Context(), "bash", "-ec", dev+commands)
	cmd.Dir, cmd.Env = r.dir, append(os.Environ(), "WATERWHEEL_CONFIG="+r.env.Client.Config, "PATH="+r.path)
	out, err := cmd.CombinedOutput()
	t.Logf("$ %s\n%s", commands, out)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return string(out), exit.ExitCode()
	}
	framework.Must(t, err)
	return string(out), 0
}

func (r teamRepository) ends(t *testing.T, code int, commands string, wanted ...string) string {
	t.Helper()
	out, got := r.shell(t, commands)
	if got != code {
		t.Fatalf("%s exits with %d, want %d", commands, got, code)
	}
	says(t, out, wanted...)
	return out
}

// pullRequest checks an edit with the example's script, and takes it back.
func (r teamRepository) pullRequest(t *testing.T, code int, edit string, inComment ...string) {
	t.Helper()
	r.ends(t, code, edit+"\ntrap 'cat comment.md; git checkout -q .' EXIT; ./ci.sh check staging", inComment...)
}

func (r teamRepository) comesToHave(t *testing.T, topic, row string) {
	t.Helper()
	framework.Eventually(t, row, func(ctx context.Context) error {
		rows, err := r.env.Client.Run(ctx, "", "dev", "kafka", "read", topic, "--dir", filepath.Dir(r.env.Client.Config))
		return framework.Unless(strings.Contains(rows, row), err, "%s has %s", topic, rows)
	})
}

// The example's manifests name Flink 2.3.
func TestKafkaTeamExample(t *testing.T) {
	r := teamRepository{env: setup(t), dir: t.TempDir()}
	kubernetes, err := apiserver.KubectlDir(t.Context())
	framework.Must(t, err)
	r.path = strings.Join([]string{bin, kubernetes, os.Getenv("PATH")}, ":")
	framework.Must(t, os.CopyFS(r.dir, os.DirFS("../../docs/examples/team")))
	r.ends(t, 0, "dev up --kafka --clusters 2 --flink 2.3; dev kafka write orders < orders.jsonl; git init -q; git add .")

	declared, err := os.ReadFile(filepath.Join(r.dir, "tables/orders.sql"))
	framework.Must(t, err)
	withoutColumns := "CREATE TABLE orders " + regexp.MustCompile(`(?s)WITH \(.*`).FindString(string(declared))
	framework.Must(t, os.WriteFile(filepath.Join(r.dir, "tables/orders.sql"), []byte(withoutColumns), 0o600))
	r.ends(t, 0, "waterwheel discover orders -f jobs/revenue.yaml > orders.sql; mv orders.sql tables; git diff --exit-code")
	r.ends(t, 0, "./ci.sh test", "revenue/first (3 rows)", "customers/first (3 rows)", "nightly/first (2 rows)")
	r.ends(t, 0, "./ci.sh deploy staging; waterwheel wait job/nightly-staging --for state=Finished --timeout 5m")
	r.comesToHave(t, "revenue-staging", `{"country":"FR","utc_hour":"2030-01-31 23:00","total":7.25}`)
	r.comesToHave(t, "customers-staging", `{"order_id":2,"email":"b***@example.org"}`)
	r.ends(t, 0, "kubectl kustomize environments/production", "cluster: dev-2", "value: production")
	r.ends(t, 0, "waterwheel get job revenue-staging -o yaml", "-- sqlFiles: ../tables/outputs.sql", "CREATE TABLE daily")

	const otherSum = "sed -i 's/SUM(total)/MAX(total)/' jobs/revenue.sql"
	r.pullRequest(t, 0, "sed -i 's/^FROM orders/& WHERE total > 0/' jobs/revenue.sql", "| `default/revenue-staging` | keeps its state | yes |", "revenue.sql:3, INSERT INTO revenue")
	r.pullRequest(t, 0, "sed -i 's/customers-/clients-/' tables/outputs.sql",
		"| `default/revenue-staging` | keeps its state | no |", "| `default/customers-staging` | keeps its state | yes |")
	r.pullRequest(t, 2, otherSum, "**refused**", "state: replay")
	r.pullRequest(t, 2, otherSum+"; echo '  upgradeMode: stateless' >> jobs/revenue.yaml", "**loses state**")
	r.pullRequest(t, 2, otherSum+"; echo '  allowNonRestoredState: true' >> jobs/revenue.yaml", "**loses state**")
	r.pullRequest(t, 2, "sed -i 's/SUM(total)/SUM(totl)/' jobs/revenue.sql", "revenue.sql:4:79: Column 'totl' not found")
	r.pullRequest(t, 1, "rm jobs/revenue.yaml")

	before := r.ends(t, 0, "waterwheel top jobs -o json; waterwheel get jobs -o json | grep '\"run\"'")
	r.ends(t, 0, `sed -i "1i CREATE TABLE other (n INT) WITH ('connector' = 'jdbc', 'password' = '\$(UNSET)');" tables/outputs.sql; git add .; ./ci.sh deploy staging`)
	if after := r.ends(t, 0, "waterwheel get jobs -o json | grep '\"run\"'"); !strings.HasSuffix(before, after) {
		t.Errorf("a table that no job uses has changed the runs to\n%s", after)
	}

	r.ends(t, 0, "waterwheel suspend revenue-staging --wait")
	r.pullRequest(t, 2, otherSum, "**refused**", "revenue.sql:3, INSERT INTO revenue: cannot keep its state")

	r.ends(t, 0, `waterwheel try "SELECT * FROM daily" -f <(waterwheel get job nightly-staging -o yaml)`, "62.54")
	r.ends(t, 0, "waterwheel restart nightly-staging --until finished", "has finished")
	r.ends(t, 1, "echo '{not json' | dev kafka write orders; waterwheel restart nightly-staging --until finished --timeout 5m", "not json")
	r.ends(t, 0, "waterwheel seek nightly-staging --skip-failing --timeout 5m", "has finished")
}

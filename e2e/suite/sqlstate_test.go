//go:build e2e

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// sqlJob returns a job whose statements find its output directory in $(OUT).
func sqlJob(env *framework.Env, name, statements string) *framework.Job {
	job := env.NewJob(name)
	job.Spec.SQL = statements
	job.Spec.Sizing = fmt.Sprintf(`  checkpointing: {interval: 3s}
  jobManager: {cpu: "0.05", memory: 1Gi}
  taskManager: {cpu: "0.05", memory: 1Gi, slots: 2}
  env: [{name: OUT, value: %q}]`, job.Output)
	return job
}

// copyOf is SQL that copies a source with these options to files.
func copyOf(name, source string) string {
	return fmt.Sprintf(`CREATE TABLE %[1]s (id BIGINT) WITH (%[2]s);
CREATE TABLE %[1]s_copy (id BIGINT) WITH ('connector' = 'filesystem', 'path' = '$(OUT)/%[1]s', 'format' = 'json',
  'sink.rolling-policy.rollover-interval' = '1s');
INSERT INTO %[1]s_copy SELECT id FROM %[1]s;
`, name, source)
}

// copied returns the ids that copyOf has committed, sorted.
func copied(t *testing.T, env *framework.Env, job *framework.Job, name string) []int {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(env.Path(t, job.Output), name, "part-*"))
	framework.Must(t, err)
	var ids []int
	for _, file := range files {
		text, err := os.ReadFile(file)
		framework.Must(t, err)
		for line := range strings.Lines(string(text)) {
			id, err := strconv.Atoi(strings.Trim(line, "{\"id:}\n"))
			framework.Must(t, err)
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func TestSQLStateFollowsItsStatement(t *testing.T) {
	env := setup(t)
	first := map[string]int{"north": 1, "south": 900_001, "west": 500_001}
	script := func(names ...string) string {
		var text strings.Builder
		for _, name := range names {
			text.WriteString(copyOf(name, fmt.Sprintf(`'connector' = 'datagen', 'rows-per-second' = '1',
  'fields.id.kind' = 'sequence', 'fields.id.start' = '%d', 'fields.id.end' = '%d'`, first[name], first[name]+5000)))
		}
		return text.String()
	}
	job := sqlJob(env, "copies", script("north", "south")).Start(t)
	job.WaitCheckpoint(t)

	job.Spec.SQL = script("west", "south", "north")
	job.Upgrade(t)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	job.Spec.Cluster = env.Clusters[1]
	job.WaitNewRun(t)
	before := job.WaitCheckpoint(t)

	job.Spec.SQL = script("north", "south")
	env.RunFails(t, "former line 5, INSERT INTO west_copy", job.Manifest(), "apply", "-f", "-", "--wait", timeout)
	job.CheckUndisturbed(t, before, 0)

	job.Delete(t, "savepoint")
	for name, from := range first {
		framework.Eventually(t, "each row of "+name+" once", func(context.Context) error {
			ids := copied(t, env, job, name)
			whole := len(ids) > 1 && ids[0] == from && ids[len(ids)-1] == from+len(ids)-1 && len(slices.Compact(slices.Clone(ids))) == len(ids)
			return framework.Unless(whole, nil, "there are %v", ids)
		})
	}
}

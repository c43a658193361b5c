//go:build e2e

package suite

import (
	"context"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/counter"
)

// A wrong edit is refused with its line; a right one counts on where the old program stopped.
func TestPython(t *testing.T) {
	env := setup(t)
	job := env.NewJob("counter")
	program := counter.Counter{Name: job.Name, Cluster: job.Spec.Cluster, Version: flinkVersion, Out: job.Output}
	program.Image, program.Python = env.Python(t)
	dir := env.Path(t, job.Output)
	run := func(manifest, word string) {
		env.RunWith(t, manifest, "apply", "-f", "-")
		job.WaitReady(t)
		framework.Eventually(t, "rows of the "+word+" program", func(context.Context) error {
			rows, err := counter.Counted(dir)
			return framework.Unless(rows[word] > 30, err, "there are %v", rows)
		})
	}

	run(program.Manifest(), "first")
	framework.Eventually(t, "its file sink to count as exact", func(ctx context.Context) error {
		report, _ := env.Client.Run(ctx, "", "dr")
		return framework.Unless(strings.Contains(report, "Nothing is written twice"), nil, "dr says: %s", report)
	})
	wrong, answer := program.Wrong()
	env.RunFails(t, answer, wrong, "apply", "-f", "-", "--wait", timeout)
	run(program.Changed(), "second")

	job.Delete(t, "savepoint")
	_, err := counter.Counted(dir)
	framework.Must(t, err)
}

//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// totalsJob counts the clicks of two people. Each step of a test gives it clicksPerStep more for each.
type totalsJob struct {
	leaver

	steps int
}

const (
	clicksPerStep = 500
	withDelay     = "  maxDelay: 1s\n"
)

func TestSQLKeepsItsTotalsWithAndWithoutADelay(t *testing.T) {
	env := setup(t)
	j := &totalsJob{env: env, job: sqlJob(env, "totals", "")}
	job := j.job
	j.dir, job.Spec.Extra = env.Path(t, job.Output), "  flinkConfiguration: {state.backend.type: rocksdb}\n"
	j.prepend(watchedTable("clicks", "who STRING, sec BIGINT"), writtenTable("counts", "who STRING, n BIGINT, seconds BIGINT", "debezium-json"),
		"INSERT INTO counts SELECT who, COUNT(*), COUNT(DISTINCT sec) FROM clicks GROUP BY who")
	j.feed(t, "clicks", "none", "")
	job.Start(t)
	j.hasRules(t, "small-buffers", "huge-pages", "full-heap", "bloom-filters", "object-reuse", "rest")
	unbatched := j.step(t)

	job.Spec.Extra += withDelay
	told, _ := env.Client.Run(t.Context(), job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is an exit code
	for _, want := range []string{"write fewer updates, each up to 1s later", "INSERT INTO counts: keeps its state"} {
		if !strings.Contains(told, want) {
			t.Errorf("diff lacks %q", want)
		}
	}
	job.Upgrade(t)
	j.hasRules(t, "small-buffers", "huge-pages", "full-heap", "bloom-filters", "object-reuse", "mini-batch", "rest")
	t.Log(told, env.Run(t, "describe", "job", job.Name))
	if batched := j.step(t) - unbatched; batched*10 > unbatched {
		t.Errorf("the job wrote %d updates with the delay, and %d without", batched, unbatched)
	}

	job.Spec.Parallelism = 2
	job.Apply(t)
	job.Wait(t, "rescaled", func(o framework.Object) bool { return o.Ready() && o.Status.Flink.Parallelism == 2 })
	j.step(t)

	job.Spec.Extra = strings.Replace(job.Spec.Extra, withDelay, "  optimize: never\n", 1)
	job.Upgrade(t)
	j.step(t)
	j.hasRules(t)

	env.Run(t, "rollback", job.Name, "--wait", timeout)
	job.WaitNewRun(t)
	j.step(t)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	job.Spec.Cluster = env.Clusters[1]
	job.WaitNewRun(t)
	j.hasRules(t, "small-buffers", "huge-pages", "full-heap", "bloom-filters", "object-reuse", "mini-batch", "rest")
	j.step(t)

	env.Run(t, "suspend", job.Name, "--wait", timeout)
	env.Run(t, "snapshot", "export", job.Name, "--plain", "--to", job.Output+"/export", timeout)
	j.continueFrom(t, filepath.Join(j.dir, "export"))
	j.step(t)
}

func (j *totalsJob) hasRules(t *testing.T, want ...string) {
	t.Helper()
	j.job.WaitReady(t)
	framework.Eventually(t, fmt.Sprint("a run with ", want), func(ctx context.Context) error {
		_, rules, err := j.job.Speed(ctx)
		return framework.Unless(slices.Equal(rules, want), err, "it has %v", rules)
	})
}

// step adds clicks, and waits until the table has all of them so far. It returns how many changes the job has written.
func (j *totalsJob) step(t *testing.T) (changes int) {
	t.Helper()
	var clicks strings.Builder
	for i := range clicksPerStep {
		fmt.Fprintf(&clicks, "a,%d\nb,%d\n", i, j.steps*clicksPerStep+i)
	}
	j.steps++
	j.feed(t, "clicks", fmt.Sprint("step", j.steps), clicks.String())
	const row = `{"who":%q,"n":%d,"seconds":%d}`
	all := j.steps * clicksPerStep
	want := map[string]int{fmt.Sprintf(row, "a", all, clicksPerStep): 1, fmt.Sprintf(row, "b", all, all): 1}
	framework.Eventually(t, fmt.Sprint(want), func(context.Context) (err error) {
		var got map[string]int
		got, changes, err = framework.TableOfChanges(os.DirFS(filepath.Join(j.dir, "counts")))
		return framework.Unless(maps.Equal(got, want), err, "it has %v", got)
	})
	return changes
}

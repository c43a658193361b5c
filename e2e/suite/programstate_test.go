//go:build e2e && !kind

package suite

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

var (
	//go:embed testdata/Baskets.java
	basketsSource []byte
	//go:embed testdata/sums.py
	sumsSource string
)

// newBaskets returns a job of testdata/Baskets.java, which is not applied yet.
func newBaskets(t *testing.T, env *framework.Env) *framework.Job {
	t.Helper()
	program := compile.Program{Name: "baskets", Sources: fstest.MapFS{"Baskets.java": {Data: basketsSource}}}
	path, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	job := env.NewJob("baskets")
	job.Spec.Jar, job.Spec.SHA256, job.Spec.Class, job.Spec.Args = "file://"+path, "", "Baskets", []string{"basket"}
	return job
}

// waitMatchInLog returns the groups of the first match of a pattern in what the job's current run has printed.
func waitMatchInLog(t *testing.T, env *framework.Env, job *framework.Job, pattern string) (groups []string) {
	t.Helper()
	framework.Eventually(t, "a line like "+pattern, func(ctx context.Context) error {
		out, err := env.Client.Run(ctx, "", "logs", job.Name, "--tail", "1000")
		groups = regexp.MustCompile(pattern).FindStringSubmatch(out)
		return framework.Unless(groups != nil, err, "the log has none")
	})
	return groups[1:]
}

// hasCountedAll reports whether a count of Baskets in the current run includes the numbers of all earlier runs.
func hasCountedAll(t *testing.T, env *framework.Env, job *framework.Job, count string) bool {
	t.Helper()
	printed := waitMatchInLog(t, env, job, count+`> (\d+) (\d+)\n`)
	number, err := strconv.Atoi(printed[0])
	framework.Must(t, err)
	if number == 0 {
		t.Fatalf("%s reads its numbers from the beginning", job.Name)
	}
	return printed[1] == strconv.Itoa(number+1)
}

// refusedChangeID returns the id that the refusal of a job's spec offers.
func refusedChangeID(t *testing.T, env *framework.Env, job *framework.Job) string {
	t.Helper()
	var o struct {
		Status struct{ RefusedChange struct{ ID string } }
	}
	framework.Eventually(t, "a refused change", func(ctx context.Context) error {
		err := env.Client.JSON(ctx, &o, "get", "job", job.Name)
		return framework.Unless(o.Status.RefusedChange.ID != "", err, "the status has none")
	})
	return o.Status.RefusedChange.ID
}

func TestProgramStateFromFlink1(t *testing.T) {
	for _, version := range []string{"1.20", "2.3"} {
		_, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: version})
		framework.Must(t, err)
	}
	env := setup(t)
	job := newBaskets(t, env)
	job.Spec.FlinkVersion = "1.20"
	before := job.Start(t).WaitCheckpoint(t)

	job.Spec.FlinkVersion, job.Spec.Extra = "2.3", "  allowMajorUpgrade: true\n"
	job.Apply(t)
	waitRefused(t, job, "Map (uid fill), whose state basket Flink 2.3 cannot read after the upgrade")
	job.CheckUndisturbed(t, before, 0)

	job.Spec.Extra += fmt.Sprintf("  stateChange: {id: %q, state: empty}", refusedChangeID(t, env, job))
	job.Upgrade(t)
	if v := job.Status.Flink.Version; !strings.HasPrefix(v, "2.3.") {
		t.Fatalf("the job runs on Flink %q", v)
	}
	if plain, basket := hasCountedAll(t, env, job, "plain"), hasCountedAll(t, env, job, "basket"); !plain || basket {
		t.Errorf("the plain count kept its state: %v, the basket: %v; want only the first", plain, basket)
	}
}

func TestProgramStateThatNothingReads(t *testing.T) {
	env := setup(t)
	job := newBaskets(t, env)
	job.Spec.Extra = "  shareWith: baskets\n  flinkConfiguration: {state.backend.type: rocksdb}"
	job.Start(t).WaitCheckpoint(t)

	job.Spec.Args = []string{"cart"}
	report, _ := env.Client.Run(framework.Context(t), job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is exit code 1
	for _, want := range []string{
		"Source: numbers (uid numbers): keeps its state",
		"Map (uid plain): not known: only its running code declares the state plain",
		"Map (uid fill): not known: its code no longer names the state basket",
	} {
		if !strings.Contains(report, want) {
			t.Errorf("the check does not say %q:\n%s", want, report)
		}
	}
	job.Upgrade(t)
	job.WaitWhy(t, "the code of Map (uid fill) no longer names its state basket, and cart started empty")
}

// The edit is one of a variable, and the program's text stays the same.
func TestProgramStateOfTheTableAPI(t *testing.T) {
	env := setup(t)
	job := env.NewJob("sums")
	_, python := env.Python(t)
	scans := env.Path(t, job.Output)
	framework.Must(t, os.MkdirAll(scans, 0o755))
	scan := func(name string) {
		hidden := filepath.Join(scans, "."+name)
		framework.Must(t, os.WriteFile(hidden, []byte("box,1,1000\n"), 0o644))
		framework.Must(t, os.Rename(hidden, filepath.Join(scans, name)))
	}
	manifest := func(columns, extra string) string {
		return fmt.Sprintf(`apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec:
  cluster: %s
  flinkVersion: %q
  checkpointing: {interval: 2s}
  javaOptions: ["-XX:TieredStopAtLevel=1"]
  flinkConfiguration: {python.executable: %q}
  env: [{name: SCANS, value: %q}, {name: COLUMNS, value: %q}]
  python: %q
  %s
`, job.Name, job.Spec.Cluster, flinkVersion, python, scans, columns, sumsSource, extra)
	}
	apply := func(columns, extra string) {
		env.RunWith(t, manifest(columns, extra), "apply", "-f", "-", "--wait", timeout)
		job.WaitReady(t)
	}
	scan("1")
	apply("pieces,cents", "")
	waitMatchInLog(t, env, job, `\[box, 1, 1000]`)
	job.WaitCheckpoint(t)

	report, _ := env.Client.Run(framework.Context(t), manifest("cents,pieces", ""), "diff", "--check", "-f", "-", timeout) // a difference is exit code 1
	if !strings.Contains(report, "Source: scans: not known: the program has changed") || strings.Contains(report, ": keeps its state") {
		t.Errorf("the check must prove nothing of a changed program:\n%s", report)
	}

	const refusal = "Change: its query differs"
	env.RunFails(t, refusal, manifest("cents,pieces", ""), "apply", "-f", "-", "--wait", timeout)
	checked := refusedChangeID(t, env, job)

	apply("pieces,cents", "parallelism: 2")
	scan("2")
	waitMatchInLog(t, env, job, `\[box, 2, 2000]`)

	// Without a check, the start refuses the same change, and the job rolls back.
	env.RunFails(t, refusal, manifest("cents,pieces", "check: never"), "apply", "-f", "-", "--settled", timeout)
	if started := refusedChangeID(t, env, job); started != checked {
		t.Errorf("the check has named the change %s, and the start %s", checked, started)
	}

	apply("cents,pieces", fmt.Sprintf("stateChange: {id: %q, state: empty}", checked))
	scan("3")
	if sums := waitMatchInLog(t, env, job, `\[box, (\d+, \d+)]`); sums[0] != "1000, 1" {
		t.Errorf("the first sums are %s, want those of the last scan alone", sums[0])
	}
}

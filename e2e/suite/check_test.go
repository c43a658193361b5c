//go:build e2e && !kind

package suite

import (
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/counter"
)

// The variable in Python comes from the option that a jar sees.
func TestProgramSeesChecksAndCanRefuseThem(t *testing.T) {
	env := setup(t)
	job := env.NewJob("effects")
	program := counter.Counter{Name: job.Name, Cluster: job.Spec.Cluster, Version: flinkVersion, Out: job.Output}
	program.Image, program.Python = env.Python(t)
	log := env.Path(t, job.Output+".log")
	logging := strings.NewReplacer("import remainder\n", `import remainder
    print(os.environ.get("WATERWHEEL_CHECK"), file=open("`+log+`", "a"), flush=True)
`)
	env.RunWith(t, logging.Replace(program.Manifest()), "apply", "-f", "-")
	job.WaitReady(t)
	job.WaitCheckpoint(t)

	changed := logging.Replace(program.Changed())
	env.RunFails(t, "(uid count): not known: only its running code declares the state seen", changed, "diff", "--check", "-f", "-", timeout)
	env.RunWith(t, changed+"  check: never\n", "apply", "-f", "-", "--wait", timeout)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], "--dry-run", timeout)

	runs, err := os.ReadFile(log)
	framework.Must(t, err)
	if want := "None\ntrue\nNone\n"; string(runs) != want {
		t.Errorf("want a start, a check and a start, %q; the program logged %q", want, runs)
	}
}

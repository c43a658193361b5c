//go:build e2e

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/evens"
)

func TestSQL(t *testing.T) {
	env := setup(t)
	job := env.NewJob("evens")
	env.RunWith(t, evens.Manifest(job.Name, job.Spec.Cluster, flinkVersion, job.Output), "apply", "-f", "-")
	job.WaitStopped(t, "Finished")
	framework.Must(t, evens.Check(env.Path(t, job.Output)))
}

func TestSQLErrorNamesItsPlaceInTheManifest(t *testing.T) {
	env := setup(t)
	job := env.NewJob("wrong")
	wrong := strings.Replace(evens.Manifest(job.Name, job.Spec.Cluster, flinkVersion, job.Output), "MOD(n, 2)", "MOD(m, 2)", 1)
	env.RunFails(t, "stdin:14:55: Column 'm' not found", wrong, "diff", "--check", "-f", "-", timeout)
	env.RunFails(t, "stdin:14:55: Column 'm' not found", wrong, "apply", "-f", "-", "--wait", timeout)
}

//go:build e2e

package jobs

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

// event is something that happens to a job. Its function returns when the job runs again.
type event struct {
	name, baseline string
	happen         func(*testing.T, *framework.Env, *framework.Job)
}

func events() []event {
	all := []event{
		{"nothing", "", func(t *testing.T, _ *framework.Env, _ *framework.Job) { framework.Pause(t, 5*time.Second) }},
		{"cold edit", "", edit("cold", "savepoint")},
		{"edit", "cold edit", edit("warm", "savepoint")},
		{"last-state edit", "cold edit", edit("warm", "last-state")},
		{"move", "edit", move},
		{"rescale", "cold edit", rescale},
		{"JobManager lost", "lease expires", loseJobManager},
	}
	if !*onHost {
		all = append(all, event{"lease expires", "", loseJobManagerAndAgent})
	}
	return all
}

// edit changes a filter that lets all rows pass.
func edit(switchMode, upgradeMode string) func(*testing.T, *framework.Env, *framework.Job) {
	return func(t *testing.T, _ *framework.Env, job *framework.Job) {
		job.Spec.Switch, job.Spec.UpgradeMode = switchMode, upgradeMode
		job.Spec.SQL = strings.NewReplacer("n >= 0", "n >= -1", "n >= -1", "n >= 0").Replace(job.Spec.SQL)
		job.Apply(t)
		job.WaitNewRun(t)
		job.Spec.Switch, job.Spec.UpgradeMode = "warm", "savepoint" // restarts nothing
		job.Apply(t)
		job.WaitReady(t)
	}
}

func rescale(t *testing.T, _ *framework.Env, job *framework.Job) {
	job.Spec.Rescale()
	job.Upgrade(t)
}

func move(t *testing.T, env *framework.Env, job *framework.Job) {
	job.Spec.Cluster = map[string]string{env.Clusters[0]: env.Clusters[1], env.Clusters[1]: env.Clusters[0]}[job.Spec.Cluster]
	env.Run(t, "move", job.Name, "--to", job.Spec.Cluster, "--timeout", framework.Timeout.String())
	job.WaitNewRun(t)
}

func loseJobManager(t *testing.T, _ *framework.Env, job *framework.Job) {
	before := job.Flink(t)
	if *onHost {
		job.Kill(t, framework.JobManager, 1)
	} else {
		kube.Kubectl(t, job.Spec.Cluster, "delete", "pod", "-l", kind.Selector(job.FlinkUID, framework.JobManager), "--grace-period=0", "--force")
	}
	job.WaitRecovered(t, before)
}

// loseJobManagerAndAgent leaves the recovery to Flink: nobody releases the lease.
func loseJobManagerAndAgent(t *testing.T, env *framework.Env, job *framework.Job) {
	start := env.StopAgent(t, job.Spec.Cluster)
	loseJobManager(t, env, job)
	job.WaitCheckpoint(t)
	start()
	job.WaitReported(t)
}

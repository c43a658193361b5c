//go:build e2e && !kind

package suite

import (
	"regexp"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The job's directory has only the savepoint of the edit. A start from it would write all later rows again.
func TestFailoverAsksAboutCheckpointsThatAProgramWroteElsewhere(t *testing.T) {
	env := setup(t)
	job := env.NewJob("elsewhere").Start(t)
	job.WaitCheckpoint(t)
	job.Spec.Args = append(job.Spec.Args, "--checkpoints", job.Output+"-checkpoints")
	job.Apply(t)
	job.WaitNewRun(t)
	before := job.WaitFlink(t, "committed output", func(f framework.FlinkJob) bool { return f.Checkpoints >= 2 })

	env.Crash(t, env.Clusters[0])
	framework.Pause(t, silence)
	framework.Undo(t, func() { env.Run(t, "uncordon", env.Clusters[0]) })
	env.Run(t, "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", "--wait=false")
	job.Spec.Cluster = env.Clusters[1]
	job.WaitWhy(t, "its newest state is not certain")

	why := env.Run(t, "why", job.Name)
	likeliest := regexp.MustCompile(`likeliest\s+first:\s+(\S+/chk-\d+)`).FindStringSubmatch(why)
	if likeliest == nil {
		t.Fatalf("why names no checkpoint first:\n%s", why)
	}
	env.Run(t, "restart", job.Name, "--from", likeliest[1])
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.CheckLedger(t)
}

//go:build e2e

package suite

import (
	"context"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

const (
	autoFailover  = "  failover: {mode: auto, after: 20s}\n"
	failoverAfter = 20 * time.Second
)

// losses takes from its jobs the cluster that they run in, again and again.
type losses struct {
	env    *framework.Env
	jobs   []*framework.Job
	random *rand.Rand
}

// The cluster of a job is killed, cut off, and frozen and thawed, in turn. No row is missing or repeated.
func TestFenceAtRandomMoments(t *testing.T) {
	env := setup(t)
	files := env.NewJob("files")
	l := losses{env, []*framework.Job{files}, rand.New(rand.NewPCG(*seed, 0))}
	l.through(t, 3, func() {})
	files.CheckLedger(t)
}

// through starts the jobs, and calls caughtUp in each round while the lost cluster has not reached the hub again.
func (l losses) through(t *testing.T, rounds int, caughtUp func()) {
	t.Helper()
	for _, job := range l.jobs {
		job.Spec.Extra += autoFailover
		job.Apply(t)
	}
	for _, job := range l.jobs {
		waitFenced(t, job)
	}
	ways := []struct {
		name string
		lose func(t *testing.T, from, to string) (back func())
	}{{"killed", l.kill}, {"cut off", l.cut}, {"frozen", l.freeze}}
	for round := range rounds {
		way, from, to := ways[round%len(ways)], l.env.Clusters[round%2], l.env.Clusters[1-round%2]
		t.Logf("seed %d, round %d: %s is %s", *seed, round+1, from, way.name)
		for _, job := range l.jobs {
			job.WaitCheckpoint(t)
		}
		l.pause(t, 3*time.Second)
		back := way.lose(t, from, to)
		for _, job := range l.jobs {
			waitFailedOver(t, job, to)
		}
		caughtUp()
		back()
		for _, job := range l.jobs {
			job.WaitProcesses(t, from, 0)
		}
		l.waitFitForFailover(t, to, from)
	}
}

func (l losses) pause(t *testing.T, upTo time.Duration) {
	framework.Pause(t, time.Duration(l.random.Int64N(int64(upTo))))
}

func (l losses) kill(t *testing.T, from, _ string) func() { return l.env.Crash(t, from) }

// cut has a person confirm what is not true: the jobs still run.
func (l losses) cut(t *testing.T, from, to string) func() {
	heal := l.env.Partition(t, from)
	framework.Pause(t, silence)
	l.pause(t, 3*time.Second)
	uncordon := framework.Undo(t, func() { l.env.Run(t, "uncordon", from) })
	l.env.Run(t, "failover", from, "--to", to, "--confirm-it-is-down", timeout)
	return func() { l.waitStopped(t, from); heal(); uncordon() }
}

// freeze thaws the cluster just before, during or just after the failover. It stays cut off, so only the fence can stop its jobs.
func (l losses) freeze(t *testing.T, from, to string) func() {
	heal := l.env.Partition(t, from)
	thaw := l.env.Freeze(t, from)
	for _, job := range l.jobs {
		job.Wait(t, "failing over", func(o framework.Object) bool { return o.Status.Move.To == to })
	}
	l.pause(t, []time.Duration{time.Millisecond, 2 * time.Second, 10 * time.Second}[l.random.IntN(3)])
	thaw()
	return func() { l.waitStopped(t, from); heal() }
}

// waitStopped asks an agent that has no hub.
func (l losses) waitStopped(t *testing.T, cluster string) {
	t.Helper()
	for _, job := range l.jobs {
		waitStoppedByFence(t, l.env, job, cluster)
	}
}

func waitStoppedByFence(t *testing.T, env *framework.Env, job *framework.Job, cluster string) {
	t.Helper()
	framework.Eventually(t, "the fence to stop "+job.Name, func(ctx context.Context) error {
		view, err := env.AgentView(ctx, cluster)
		s := view.Job(job.Metadata.UID)
		return framework.Unless(s.Situation == "Fenced", err, "run %d is %s: %s", s.Run, s.Situation, s.Message)
	})
}

func waitFenced(t *testing.T, job *framework.Job) {
	t.Helper()
	job.Wait(t, "Ready with a fence", func(o framework.Object) bool { return o.Ready() && o.Status.Fence.On })
}

func waitFailedOver(t *testing.T, job *framework.Job, to string) {
	t.Helper()
	job.Wait(t, "failed over to "+to, func(o framework.Object) bool { return o.Ready() && o.Status.Cluster == to && o.Status.Fence.On })
	job.Spec.Cluster = to
}

// waitFitForFailover waits until each job of a cluster has another one to go to.
func (l losses) waitFitForFailover(t *testing.T, cluster, other string) {
	t.Helper()
	goes := regexp.MustCompile(cluster + " +" + other)
	framework.Eventually(t, other+" to be back", func(ctx context.Context) error {
		plan, _ := l.env.Client.Run(ctx, "", "failover", cluster, "--to", other) // fails, since it is not confirmed
		return framework.Unless(len(goes.FindAllString(plan, -1)) == len(l.jobs), nil, "the plan is: %s", plan)
	})
}

// The hub has lost the agent, but the state storage shows that the job lives.
func TestFenceLeavesALivingJobAlone(t *testing.T) {
	env := setup(t)
	job := env.NewJob("living")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	before := job.WaitCheckpoint(t)

	heal := env.Partition(t, env.Clusters[0])
	job.CheckUndisturbed(t, before, byLength(3*failoverAfter, 10*time.Minute))
	job.Wait(t, "seen to live", func(o framework.Object) bool { return strings.HasPrefix(o.Status.Failover.Sign, "still running") })
	heal()

	checkStayed(t, env, job)
	job.CheckUndisturbed(t, before, 0)
	job.CheckLedger(t)
}

// checkStayed checks that a job whose agent is back has never begun a move, and that no run stands by for it any more.
func checkStayed(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	job.WaitReported(t)
	if s := job.Status; s.Cluster != env.Clusters[0] || s.Move.Phase != "" {
		t.Fatalf("%s is in %s, after the move %+v", job.Name, s.Cluster, s.Move)
	}
	job.WaitProcesses(t, env.Clusters[1], 0)
}

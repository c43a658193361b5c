//go:build e2e && !kind

package suite

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/flink"
)

// startWithOldFile starts a job on RocksDB whose second run has a state that it never updates. So each checkpoint needs its file.
func startWithOldFile(t *testing.T, env *framework.Env, name string) *framework.Job {
	t.Helper()
	job := env.NewJob(name)
	args := job.Spec.Args
	job.Spec.Args = slices.Concat(args, []string{"--pad", "1000"})
	job.Spec.Extra = "  flinkConfiguration: {state.backend.type: rocksdb, execution.checkpointing.data-inline-threshold: \"0\"}\n"
	job.Start(t).WaitCheckpoint(t)
	job.WaitCheckpoint(t)
	job.Spec.Args = args
	job.Upgrade(t)
	waitCommandPrints(t, env, `State files: +whole[\s\S]*Independent: +savepoints/t1-r1-`, "describe", "job", job.Name)
	job.WaitCheckpoint(t)
	return job
}

// expireFiles deletes the files that RocksDB has uploaded so far, as an expiry rule does.
func expireFiles(t *testing.T, env *framework.Env) {
	t.Helper()
	for _, file := range stored(t, env, "files/*/*") {
		framework.Must(t, os.RemoveAll(file))
	}
}

// waitCommandPrints waits until a command prints a pattern, and returns the match with its groups.
func waitCommandPrints(t *testing.T, env *framework.Env, pattern string, args ...string) (match []string) {
	t.Helper()
	var out string
	framework.Eventually(t, pattern+" from "+args[0], func(ctx context.Context) (err error) {
		out, err = env.Client.Run(ctx, "", args...)
		match = regexp.MustCompile(pattern).FindStringSubmatch(out)
		return framework.Unless(match != nil, err, "it prints: %s", out)
	})
	t.Logf("waterwheel %s\n%s", strings.Join(args, " "), out)
	return match
}

func TestDamagedSnapshotsAreRepairedWithoutTheHub(t *testing.T) {
	env := setup(t)
	job := startWithOldFile(t, env, "expired")
	before := job.Flink(t)

	reconnect := env.Partition(t, job.Spec.Cluster)
	expireFiles(t, env)
	env.KillAgent(t, job.Spec.Cluster) // it checks after its start, and then each hour
	job.WaitAgent(t, "repaired", func(s framework.Status) bool { return !s.Inventory.Scrub.RepairedAt.IsZero() })
	job.CheckUndisturbed(t, before, 0)
	reconnect()

	waitCommandPrints(t, env, `(?s)whole\s+again.*expiry\s+rule.*/files/t1-r2/`, "why", job.Name)
	first := waitCommandPrints(t, env, `Independent: +(\S+-independent), \S+ old, \d`, "describe", "job", job.Name)[1]
	job.Spec.Extra += "  snapshots: {independent: 1m}\n"
	job.Apply(t)
	framework.Eventually(t, "the next independent snapshot in place of "+first, func(context.Context) error {
		all := stored(t, env, "savepoints/*-independent")
		return framework.Unless(len(all) == 1 && !strings.HasSuffix(all[0], first), nil, "there are %q", all)
	})
	job.CheckUndisturbed(t, before, 0)

	before = job.WaitCheckpoint(t)
	job.Kill(t, framework.AllRoles, 2)
	job.WaitRecovered(t, before)
	job.WaitCheckpoint(t)
	job.WaitReported(t)
	expireFiles(t, env)
	env.Run(t, "snapshot", "create", job.Name, timeout)
	old := waitCommandPrints(t, env, `t1/r2 .* damaged +(file:\S+)`, "snapshot", "list", job.Name, "-o", "wide")[1]
	env.RunFails(t, "/files/t1-r2/", "", "restart", job.Name, "--from", old)
	job.CheckLedger(t)
}

func TestDamagedSnapshotsOfAJobThatIsDownLeadToAWholeOne(t *testing.T) {
	env := setup(t)
	job := startWithOldFile(t, env, "down")
	job.Spec.Extra += "  snapshots: {independent: 1m}\n"
	job.Apply(t)
	waitCommandPrints(t, env, `-independent .* independent`, "snapshot", "list", job.Name)
	expireFiles(t, env)
	job.Kill(t, framework.AllRoles, 2)

	whole := waitCommandPrints(t, env, `(?s)cannot recover.*/files/t1-r2/.*--from (\S+-independent/[\w-]+)`, "why", job.Name)[1]
	env.Run(t, "restart", job.Name, "--from", whole, timeout)
	checkWentBackTo(t, job, whole)
}

func TestDamagedSnapshotsBlockAFailover(t *testing.T) {
	env := setup(t)
	job := startWithOldFile(t, env, "lost")
	expireFiles(t, env)
	env.Crash(t, env.Clusters[0])
	framework.Eventually(t, "the hub to accept the failover", func(ctx context.Context) error {
		_, err := env.Client.Run(ctx, "", "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", "--wait=false")
		return err
	})

	whole := waitCommandPrints(t, env, `(?s)blocked.*/files/t1-r2/.*whole:\s+(\S+/savepoint-[\w-]+)`, "why", job.Name)[1]
	env.Run(t, "restart", job.Name, "--from", whole, "--wait=false")
	job.Spec.Cluster = env.Clusters[1]
	checkWentBackTo(t, job, whole)
}

// checkWentBackTo checks that a new run continues from an older snapshot. It repeats rows, but none is missing or wrong.
func checkWentBackTo(t *testing.T, job *framework.Job, snapshot string) {
	t.Helper()
	job.WaitNewRun(t)
	if got := job.WaitCheckpoint(t).Restored; !flink.SamePath(got, snapshot) {
		t.Errorf("it continues from %s, want %s", got, snapshot)
	}
	job.Suspend(t)
	if report := job.Ledger(t); report.Gaps+report.Violations > 0 {
		t.Error(report)
	}
}

//go:build e2e && !kind

package suite

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
)

const autoscaled = "  autoscale: {parallelism: {max: 6}, maxLag: 30s}\n"

func checkKeyGroups(t *testing.T, job *framework.Job, want int, when string) {
	t.Helper()
	if got := job.Flink(t).KeyGroups; got != want {
		t.Fatalf("%s: %d key groups, want %d", when, got, want)
	}
}

// One task does at most 500 records per second. The cluster has memory for a JobManager and three TaskManagers.
func TestScalingSwitchesColdInAFullCluster(t *testing.T) {
	env := setup(t)
	host.LimitMemory(t, env, "2Gi")
	job := troubleJob(t, env, "--rate", "1500", "--cost", "2ms", "--work", "sleep")
	job.Spec.Sizing, job.Spec.Extra = "  taskManager: {slots: 1}", autoscaled
	job.Spec.Rescaling = "new-run"
	job.Start(t)
	job.WaitUpTo(t, 6*time.Minute, "scaled to what fits", func(o framework.Object) bool { return o.Ready() && o.Status.Flink.Parallelism == 3 })
	checkKeyGroups(t, job, 720, "after scaling")
	status := env.Run(t, "get", "job", job.Name, "-o", "yaml")
	if !strings.Contains(strings.Join(strings.Fields(status), " "), "no memory for two runs") {
		t.Errorf("the status does not say why the job was stopped first:\n%s", status)
	}
}

func TestScalingKeepsTheKeyGroupsOfAJob(t *testing.T) {
	env := setup(t)
	job := env.NewJob("groups")
	job.Spec.Extra = autoscaled
	checkKeyGroups(t, job.Start(t), 720, "a new job")

	job.WaitCheckpoint(t)
	job.Spec.Extra, job.Spec.Cluster = "", env.Clusters[1]
	job.Apply(t)
	job.WaitNewRun(t)
	checkKeyGroups(t, job, 720, "in another cluster, without autoscale")
	job.CheckLedger(t)
	job.Delete(t, "cancel")

	old := env.NewJob("old").Start(t)
	old.Spec.Extra = autoscaled
	old.Spec.Rescale()
	old.Apply(t)
	old.WaitNewRun(t)
	checkKeyGroups(t, old, 128, "a job that had state before")
	old.CheckLedger(t)
}

func TestScalingGivesAnAddedStatementTheKeyGroupsOfItsJob(t *testing.T) {
	statement := func(name string) string {
		return strings.ReplaceAll(`CREATE TABLE NAME (k INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10', 'fields.k.max' = '9', 'fields.k.min' = '0');
CREATE TABLE NAME_out (k INT, n BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO NAME_out SELECT k, COUNT(*) FROM NAME GROUP BY k;
`, "NAME", name)
	}
	job := sqlJob(setup(t), "groups", statement("a"))
	job.Spec.Extra = autoscaled
	checkKeyGroups(t, job.Start(t), 720, "a new job")
	job.WaitCheckpoint(t)
	job.Spec.SQL, job.Spec.Parallelism, job.Spec.Extra = statement("a")+statement("b"), 2, ""
	job.Apply(t)
	job.WaitNewRun(t)
	job.CheckFromSavepoint(t)
	checkKeyGroups(t, job, 720, "after an edit")
}

func TestProgramWithOtherKeyGroupsStopsNoJob(t *testing.T) {
	env := setup(t)
	checkOtherKeyGroupsAreRefused(t, env, env.NewJob("moved"), env.Clusters[1])
}

func TestSQLWithOtherKeyGroupsStopsNoJob(t *testing.T) {
	env := setup(t)
	job := sqlJob(env, "edited", `CREATE TABLE clicks (page TINYINT) WITH ('connector' = 'datagen', 'rows-per-second' = '10');
CREATE TABLE totals (page TINYINT, n BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO totals SELECT page, COUNT(*) FROM clicks GROUP BY page;`)
	checkOtherKeyGroupsAreRefused(t, env, job, env.Clusters[0])
}

func checkOtherKeyGroupsAreRefused(t *testing.T, env *framework.Env, job *framework.Job, cluster string) {
	t.Helper()
	before := job.Start(t).WaitCheckpoint(t)
	job.Wait(t, "reported with a checkpoint", func(o framework.Object) bool { return o.Status.Snapshot.Path != "" })
	edited := *job
	edited.Spec.Cluster, edited.Spec.Extra = cluster, `  flinkConfiguration: {pipeline.max-parallelism: "2"}`
	env.RunFails(t, "a max parallelism of 2, and its state has 128", edited.Manifest(), "apply", "-f", "-", "--wait", timeout)
	job.CheckUndisturbed(t, before, 0)
}

//go:build e2e && !kind

package suite

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// No stateless run begins before the job has its earlier spec again. The one after the second move still starts empty.
func TestMoveKeepsTheStateOfAJobWithAStatelessSpec(t *testing.T) {
	env := setup(t)
	job := env.NewJob("head").Start(t)
	moveAsStateless := func(to string) {
		job.Spec.UpgradeMode = "stateless"
		job.Apply(t)
		env.Run(t, "move", job.Name, "--to", to, timeout)
		job.Spec.Cluster = to
	}

	job.WaitCheckpoint(t)
	job.Suspend(t)
	moveAsStateless(env.Clusters[1])
	job.Spec.UpgradeMode = "savepoint"
	job.Resume(t)
	job.CheckLedger(t) // which suspends the job

	moveAsStateless(env.Clusters[0])
	job.Spec.State = "running"
	job.Apply(t)
	job.WaitReady(t)
	if from := job.Flink(t).Restored; from != "" {
		t.Errorf("the stateless version has started from %s", from)
	}
}

// totalsBy is SQL whose state has the meaning of an aggregate function.
const totalsBy = `CREATE TABLE paid (k INT, v INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10', 'fields.k.min' = '1', 'fields.k.max' = '3');
CREATE TABLE totals (k INT, v INT) WITH ('connector' = 'blackhole');
INSERT INTO totals SELECT k, %s(v) FROM paid GROUP BY k`

func TestFailoverDoesNotLetAConsentCountTwice(t *testing.T) {
	env := setup(t)
	lost := env.Clusters[0]
	job := env.NewJob("consent")
	job.Spec.SQL = fmt.Sprintf(totalsBy, "MAX")
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	job.Suspend(t)
	before := job.Status.Snapshot.Path
	job.Resume(t)
	job.Spec.SQL = fmt.Sprintf(totalsBy, "MIN")
	job.Apply(t)
	job.Wait(t, "refused", func(o framework.Object) bool { return o.Status.RefusedChange.ID != "" })
	first, run := job.Status.RefusedChange.ID, job.Status.Run

	env.Run(t, "allow-change", job.Name, "--id", first, "--state", "empty", "--wait=false")
	job.Wait(t, "told of the consent", func(o framework.Object) bool { return o.Status.RecordedGeneration == o.Metadata.Generation })
	env.Partition(t, lost)
	job.WaitAgent(t, "saved with the consent", func(s framework.Status) bool { return s.Run > run && s.Flink.Checkpoints > 0 })
	waitWitness(t, env, job, "still running, last sign ")
	env.Run(t, "suspend", job.Name, "--wait=false")
	framework.Undo(t, func() { env.Run(t, "uncordon", lost) })
	env.Run(t, "failover", lost, "--to", env.Clusters[1], "--confirm-it-is-down", timeout)
	job.Spec.Cluster = env.Clusters[1]

	says(t, env.Run(t, "why", job.Name), "is still open")
	env.Run(t, "restart", job.Name, "--from", before)
	env.Run(t, "resume", job.Name, "--wait=false")
	job.Wait(t, "in need of a new consent", func(o framework.Object) bool {
		return o.Status.RefusedChange.ID != "" && o.Status.RefusedChange.ID != first
	})
}

// Only the cluster that is cut off knows that the second version has the state. The third cannot take it, nor can the first.
func TestFailoverFindsTheVersionThatHasWrittenTheState(t *testing.T) {
	env := setup(t)
	lost := env.Clusters[0]
	job := env.NewJob("unheard")
	job.Spec.SQL = fmt.Sprintf(totalsBy, "MAX")
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	job.Spec.SQL = fmt.Sprintf(totalsBy, "MIN")
	job.Apply(t)
	job.Wait(t, "refused", func(o framework.Object) bool { return o.Status.RefusedChange.ID != "" })
	run := job.Status.Run

	env.Run(t, "allow-change", job.Name, "--id", job.Status.RefusedChange.ID, "--state", "empty", "--wait=false")
	job.Wait(t, "told of the consent", func(o framework.Object) bool { return o.Status.RecordedGeneration == o.Metadata.Generation })
	writer := job.Metadata.Generation
	env.Partition(t, lost)
	job.WaitAgent(t, "saved with the consent", func(s framework.Status) bool { return s.Run > run && s.Flink.Checkpoints > 0 })
	waitWitness(t, env, job, "still running, last sign ")
	job.Spec.SQL = fmt.Sprintf(totalsBy, "SUM")
	job.Apply(t)
	framework.Undo(t, func() { env.Run(t, "uncordon", lost) })
	env.Run(t, "failover", lost, "--to", env.Clusters[1], "--confirm-it-is-down", timeout)
	job.Spec.Cluster = env.Clusters[1]

	job.Wait(t, "running with the version that has written the state, while its spec is refused", func(o framework.Object) bool {
		return o.Status.State == "Running" && o.Status.ObservedGeneration == writer && o.Status.RefusedChange.ID != ""
	})
	if job.WaitCheckpoint(t).Restored == "" {
		t.Error("the job has started without its state")
	}
}

//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// failsEvery7s is a condition in SQL that throws in each seventh second.
const failsEvery7s = "CAST(CASE WHEN MOD(UNIX_TIMESTAMP(), 7) = 0 THEN 'x' ELSE '1' END AS INT) = 1"

const oftenSaved = "  checkpointing: {interval: 500ms}\n  jobManager: {memory: 1Gi}\n  taskManager: {memory: 1Gi}"

func wasStopped(s framework.Status) bool {
	return slices.ContainsFunc(s.Decisions, func(d framework.Decision) bool { return d.Outcome == "Stopped" })
}

// checkFailsAndGoesOn watches a job for longer than healing would let it fail without progress.
func checkFailsAndGoesOn(t *testing.T, job *framework.Job, meanwhile func()) {
	t.Helper()
	job.Spec.Sizing = oftenSaved
	job.Apply(t)
	job.WaitUpTo(t, 5*time.Minute, "Failing", func(o framework.Object) bool { meanwhile(); return o.Status.State == "Failing" })
	framework.During(t, 5*time.Minute, func() {
		meanwhile()
		if job.Refresh(t); wasStopped(job.Status) {
			t.Fatalf("its sources advance, and it was stopped: %s", job.Status.Message)
		}
	})
	job.Wait(t, "still Failing", func(o framework.Object) bool { meanwhile(); return o.Status.State == "Failing" })
	t.Log(job.Status.Message)
}

func checkStoppedWith(t *testing.T, job *framework.Job, words string) {
	t.Helper()
	job.WaitUpTo(t, 15*time.Minute, "stopped", func(o framework.Object) bool { return wasStopped(o.Status) && o.Status.State == "Failed" })
	if t.Log(job.Status.Message, job.Status.Snapshot.Path); !strings.Contains(job.Status.Message, words) {
		t.Errorf("the message does not say %q", words)
	}
}

func TestHealingLeavesAJarWhoseSourceAdvances(t *testing.T) {
	checkFailsAndGoesOn(t, troubleJob(t, setup(t), "--rate", "100", "--after", "6s", "--fault", "own-exception"), func() {})
}

func TestHealingLeavesAJobOfGeneratedRows(t *testing.T) {
	job := sqlJob(setup(t), "generated", `CREATE TABLE src (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '50');
CREATE TABLE dst (n INT) WITH ('connector' = 'blackhole');
INSERT INTO dst SELECT n FROM src WHERE `+failsEvery7s)
	checkFailsAndGoesOn(t, job, func() {})
}

func TestHealingLeavesAJobThatReadsNewFiles(t *testing.T) {
	dir, files := t.TempDir(), 0
	job := sqlJob(setup(t), "files", fmt.Sprintf(`CREATE TABLE src (n INT) WITH ('connector' = 'filesystem', 'path' = 'file://%s', 'format' = 'csv',
  'source.monitor-interval' = '200ms');
CREATE TABLE dst (n INT) WITH ('connector' = 'blackhole');
INSERT INTO dst SELECT n FROM src WHERE %s`, dir, failsEvery7s))
	checkFailsAndGoesOn(t, job, func() {
		files++
		framework.Must(t, os.WriteFile(filepath.Join(dir, fmt.Sprint(files)), []byte("1\n"), 0o644))
	})
}

// The job first fails now and then, and later at one record. Its consumer takes longer to connect than the first checkpoint.
func TestKafkaJobIsStoppedOnlyAtARecordThatItNeverPasses(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.SQL = broker.Tables(job.Name, "in", "out") + `CREATE TABLE nowhere (n BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO nowhere SELECT CAST(CASE WHEN n < 0 THEN 'never' ELSE '1' END AS BIGINT) FROM src WHERE ` + failsEvery7s
	producer := broker.Produce(t, "in", 20)
	checkFailsAndGoesOn(t, job, func() {})
	producer.Stop()
	// A checkpoint among good records before the bad one is progress, and puts the stop off each time.
	framework.Eventually(t, "a checkpoint with all good records", func(context.Context) error {
		lag := broker.Lag(t, job.Name, "in")
		return framework.Unless(lag == 0, nil, "%d are not in one", lag)
	})
	broker.Send(t, "in", `{"n": -1, "k": 1}`)
	checkStoppedWith(t, job, "makes no progress")
}

func TestHealingStopsAJarAtARecordThatItNeverPasses(t *testing.T) {
	job := setup(t).NewJob("stuck")
	job.Spec.Sizing = oftenSaved
	job.Spec.Args = append(job.Spec.Args, "--fault", "throw-always", "--fault-at", "500")
	job.Apply(t)
	checkStoppedWith(t, job, "makes no progress")
}

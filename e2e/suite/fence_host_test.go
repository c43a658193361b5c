//go:build e2e && !kind

package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// As TestFenceAtRandomMoments, three times -rounds, with a job that writes to Kafka beside the one that writes files. The
// transactions that a lost cluster leaves open would hold the consumer back for longer than the test waits.
func TestFenceWithKafka(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	files := p.env.NewJob("files")
	l := losses{p.env, []*framework.Job{files, p.job}, rand.New(rand.NewPCG(*seed, 1))}
	var since time.Time
	l.through(t, 3*byLength(1, *rounds), func() {
		p.out.WaitFor(t, p.in)
		if !since.IsZero() {
			t.Logf("no output for %.1f s", p.out.LongestGap(since).Seconds())
		}
		since = time.Now()
	})
	t.Log(p.out.Check(t, p.in))
	files.CheckLedger(t)
}

// A term without a checkpoint is in no snapshot, so Flink's sink does not know of its transactions.
func TestFenceAbortsOpenTransactions(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	p.job.Spec.Sizing = strings.Replace(p.job.Spec.Sizing, "interval: 2s", "interval: 40s", 1)
	p.job.Spec.Extra += autoFailover + "  flinkConfiguration: {execution.checkpointing.min-pause: 40s}\n" // also before the first one
	waitFenced(t, p.job.Start(t))
	framework.Eventually(t, "an open transaction", func(ctx context.Context) error {
		open, err := p.broker.Admin.ListTransactions(ctx, nil, []string{"Ongoing"})
		return framework.Unless(len(open) > 0, err, "there is none")
	})
	if f := p.job.Flink(t); f.Checkpoints > 0 {
		t.Fatalf("the first term has a checkpoint: %+v", f)
	}
	record := stored(t, p.env, "fences/t1.sinks")[0]
	prefixes, err := os.ReadFile(record)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(record, asIfFixed(t, prefixes), 0o600))

	p.env.Crash(t, p.env.Clusters[0])
	p.job.WaitWhy(t, "The prefix of its Kafka transactions lacks the term")
	framework.Must(t, os.WriteFile(record, prefixes, 0o600))
	waitFailedOver(t, p.job, p.env.Clusters[1])
	t.Log(p.out.Check(t, p.in))
}

// asIfFixed makes the prefixes of term 1 equal those of whichever term stands by: the hub's checks of other clusters use up terms too.
func asIfFixed(t *testing.T, record []byte) []byte {
	t.Helper()
	var ofFirstTerm, ofLaterTerms []string
	framework.Must(t, json.Unmarshal(record, &ofFirstTerm))
	for _, prefix := range ofFirstTerm {
		for term := 2; term < 10; term++ {
			ofLaterTerms = append(ofLaterTerms, strings.Replace(prefix, "-1-tx", fmt.Sprintf("-%d-tx", term), 1))
		}
	}
	changed, err := json.Marshal(ofLaterTerms)
	framework.Must(t, err)
	return changed
}

func TestFenceRefusesAutoForKafkaWithoutTheTerm(t *testing.T) {
	env := setup(t)
	job := env.NewJob("prefix")
	job.Spec.SQL = strings.Replace(new(kafka.Broker).Tables(job.Name, "in", "out"), "$(WATERWHEEL_TERM)-", "", 1) + "INSERT INTO dst SELECT n, n FROM src;"
	job.Spec.Extra = autoFailover + "  connectors: [kafka]\n"
	env.RunFails(t, "write 'NAME-$(WATERWHEEL_TERM)-tx'", job.Manifest(), "apply", "-f", "-")
}

func TestFenceNeedsNoAgent(t *testing.T) {
	env := setup(t)
	job := env.NewJob("alone")
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	old := job.Status
	start := env.StopAgent(t, env.Clusters[0])
	framework.Pause(t, silence)
	failOver(t, env, job, job.Flink(t))
	framework.Eventually(t, "the end of the old job", func(ctx context.Context) error {
		f, err := framework.ReadFlink(ctx, env.FlinkClient(env.Clusters[0]), old)
		return framework.Unless(f.State == "CANCELED" || f.State == "FAILED", err, "it is %s", f.State)
	})
	start()
	job.WaitProcesses(t, env.Clusters[0], 0)
	job.CheckLedger(t)
}

// The savepoint of a stop commits without passing a gate. A failover that comes meanwhile waits for it.
func TestFenceDuringAStop(t *testing.T) {
	env := setup(t)
	job := env.NewJob("stopping")
	job.Spec.Args = append(job.Spec.Args, "--snapshot-ms", "3000")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	job.Spec.Rescale()
	job.Apply(t)
	framework.Eventually(t, "the announcement of the stop", func(context.Context) error {
		return framework.Unless(len(stored(t, env, "t1/*/checkpoints/*/_stopping-*")) > 0, nil, "there is none")
	})
	thaw := env.Freeze(t, env.Clusters[0])
	heal := env.Partition(t, env.Clusters[0])
	job.WaitWhy(t, "had begun to stop the job")
	thaw()
	waitFailedOver(t, job, env.Clusters[1])
	waitStoppedByFence(t, env, job, env.Clusters[0])
	heal()
	job.CheckLedger(t)
}

// stored lists files below the directory of the only job.
func stored(t *testing.T, env *framework.Env, pattern string) (found []string) {
	t.Helper()
	for _, depth := range []string{"*", "*/*", "*/*/*"} {
		more, err := filepath.Glob(filepath.Join(env.Path(t, env.StateRoot), depth, pattern))
		framework.Must(t, err)
		found = append(found, more...)
	}
	return found
}

// The job ends while the hub cannot hear of it. It is not run again by the hub, and by a person only from its last checkpoint.
func TestFenceOfAJobThatFinished(t *testing.T) {
	env := setup(t)
	job := env.NewJob("finite")
	job.Spec.Args = append(job.Spec.Args, "--n", "1500")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	env.Partition(t, env.Clusters[0])
	job.WaitWhy(t, "Its job has finished there")

	framework.Undo(t, func() { env.Run(t, "uncordon", env.Clusters[0]) })
	framework.Eventually(t, "the failover", func(ctx context.Context) error {
		_, err := env.Client.Run(ctx, "", "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", "--wait=false")
		return err
	})
	job.Wait(t, "Finished in the other cluster", func(o framework.Object) bool {
		return o.Status.Cluster == env.Clusters[1] && o.Status.State == "Finished" && o.Status.Freshness == "live"
	})
	if report := job.Ledger(t); report.Err() != nil || report.Rows != 1500 {
		t.Errorf("it wrote %d rows: %v", report.Rows, report.Err())
	}
}

// Of two jobs in one Flink, the fence ends only the one that was failed over.
func TestFenceInASharedFlink(t *testing.T) {
	env := setup(t)
	leaves, stays := env.NewJob("leaves"), env.NewJob("stays")
	leaves.Spec.Extra, stays.Spec.Extra = "  shareWith: small\n"+autoFailover, "  shareWith: small\n"
	leaves.Apply(t)
	waitFenced(t, stays.Start(t))
	waitFenced(t, leaves)
	leaves.WaitCheckpoint(t)
	before := stays.WaitCheckpoint(t)

	heal := env.Partition(t, env.Clusters[0])
	thaw := env.Freeze(t, env.Clusters[0])
	waitFailedOver(t, leaves, env.Clusters[1])
	thaw()
	waitStoppedByFence(t, env, leaves, env.Clusters[0])
	if now := stays.WaitCheckpoint(t); now.ID != before.ID {
		t.Errorf("the neighbour was replaced: %+v, before %+v", now, before)
	}
	heal()
	for _, job := range []*framework.Job{leaves, stays} {
		job.Delete(t, "savepoint")
		framework.Must(t, job.Ledger(t).Err())
	}
}

// A marker is never taken back. A job whose cluster is the only one left goes on there in a new term.
func TestFenceAfterACanceledFailover(t *testing.T) {
	env := setup(t)
	job := env.NewJob("canceled")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	heal := env.Partition(t, env.Clusters[0])
	thaw := env.Freeze(t, env.Clusters[0])
	job.Wait(t, "seen to be silent", func(o framework.Object) bool { return strings.HasPrefix(o.Status.Failover.Sign, "silent") })
	checkpoints := stored(t, env, "t1/*/checkpoints/*")
	framework.Must(t, os.WriteFile(filepath.Join(checkpoints[0], "_stopping-1000"), nil, 0o600)) // holds the failover behind its marker
	job.WaitWhy(t, "had begun to stop the job")
	startTarget := env.StopAgent(t, env.Clusters[1]) // or it sees that the job has ended, and goes on
	thaw()
	waitStoppedByFence(t, env, job, env.Clusters[0])

	env.Run(t, "move", job.Name, "--cancel", "--wait=false")
	job.Wait(t, "without a failover", func(o framework.Object) bool { return o.Status.Move.Phase == "Undoing" })
	startTarget()
	heal()
	job.WaitNewRun(t)
	if s := job.Status; s.Cluster != env.Clusters[0] || !strings.Contains(s.Restored.Actual, "/t1/") {
		t.Errorf("it runs in %s from %q", s.Cluster, s.Restored.Actual)
	}
	job.CheckLedger(t)
}

// A job that the fence cannot protect runs, says why, and is failed over only by a person.
func TestFenceHasLimits(t *testing.T) {
	env := setup(t)
	prints, merges := env.NewJob("prints"), env.NewJob("merges")
	prints.Spec.Args = []string{"--print", "--rate", "1"}
	merges.Spec.Extra = "  flinkConfiguration: {execution.checkpointing.file-merging.enabled: 'true'}\n"
	merges.Apply(t)
	waitFenced(t, prints.Start(t))
	merges.Wait(t, "without a fence", func(o framework.Object) bool {
		return o.Ready() && !o.Status.Fence.On && slices.Contains(o.Status.Fence.Limits, "FileMerging")
	})
	for job, why := range map[*framework.Job]string{prints: "Sinks without transactions write rows again after a failover: print.", merges: "file-merging.enabled the job has no fence"} {
		env.RunFails(t, why, job.Manifest()+autoFailover, "apply", "-f", "-")
		if report, _ := env.Client.Run(t.Context(), "", "dr"); !strings.Contains(report, why) {
			t.Errorf("dr does not say %q:\n%s", why, report)
		}
	}

	merges.WaitCheckpoint(t)
	prints.Delete(t, "cancel")
	before := merges.Flink(t)
	env.Crash(t, env.Clusters[0])
	framework.Pause(t, silence)
	failOver(t, env, merges, before)
	merges.CheckLedger(t)
}

// Only the JobManager survives, and goes on with its heartbeat.
func TestFenceMovesAJobWithoutTaskManagers(t *testing.T) {
	env := setup(t)
	job := env.NewJob("headless")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	before := job.WaitCheckpoint(t)

	env.StopAgent(t, env.Clusters[0])
	job.Kill(t, framework.TaskManager, 1)
	waitFailedOver(t, job, env.Clusters[1])
	if audit := env.Run(t, "audit", job.Name); !strings.Contains(audit, "no TaskManager for ") {
		t.Errorf("the audit log gives another reason:\n%s", audit)
	}
	job.CheckFromCheckpoint(t, before)
	job.CheckLedger(t)
}

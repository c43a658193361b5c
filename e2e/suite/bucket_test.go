//go:build e2e

package suite

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
)

const stateInBucket = "s3://jobs/state"

// bucket is the bucket "jobs" of a real MinIO. It keeps versions, and has no lifecycle rule.
type bucket struct {
	*minio.Server

	secret string // The names of the sealed keys begin with it.
}

func startBucket(t *testing.T, env *framework.Env, secret string) *bucket {
	t.Helper()
	b := &bucket{minio.Start(t, serverHost(t), "jobs"), secret}
	env.RunWith(t, b.AccessKey, "secret", "set", secret+"-access")
	env.RunWith(t, b.SecretKey, "secret", "set", secret+"-secret")
	return b
}

// fields are all that a user has to write to keep a job's state there, with further options.
func (b *bucket) fields(options ...string) string {
	options = slices.Clone(options)
	for _, key := range slices.Sorted(maps.Keys(b.Settings())) {
		options = append(options, fmt.Sprintf("%s: %q", key, b.Settings()[key]))
	}
	return fmt.Sprintf(`  stateStorage: {root: %q}
  env: [{name: AWS_ACCESS_KEY_ID, sealed: %[2]s-access}, {name: AWS_SECRET_ACCESS_KEY, sealed: %[2]s-secret}]
  flinkConfiguration: {%s}`, stateInBucket, b.secret, strings.Join(options, ", "))
}

// withBucket is a platform whose jobs write to a bucket.
type withBucket struct {
	framework.Platform

	bucket *bucket
}

// Path returns a copy of the files below a URI.
func (p withBucket) Path(t *testing.T, uri string) string {
	t.Helper()
	dir := t.TempDir()
	for file := range p.bucket.Files(t, uri) {
		local := filepath.Join(dir, strings.TrimPrefix(file, uri))
		framework.Must(t, os.MkdirAll(filepath.Dir(local), 0o700))
		framework.Must(t, os.WriteFile(local, p.bucket.Read(t, file), 0o600))
	}
	return dir
}

// startBucketJob starts a ledger job with the default sizes and interval, whose state and output are in a bucket.
func startBucketJob(t *testing.T, env *framework.Env) (*framework.Job, *bucket) {
	t.Helper()
	b := startBucket(t, env, "bucket")
	env.Platform = withBucket{env.Platform, b}
	env.Output = "s3://jobs/output"
	job := env.NewJob("bucket")
	job.Spec.Sizing = ""
	job.Spec.JavaOptions = nil
	job.Spec.Extra = b.fields() + "\n  snapshots: {keep: 1}"
	t.Cleanup(func() { // The job has to end before its storage does.
		if !t.Failed() {
			job.Delete(t, "cancel")
		}
	})
	return job.Start(t), b
}

// waitDeleted waits until retention has deleted a run, and the job's list of snapshots knows it.
func (b *bucket) waitDeleted(t *testing.T, env *framework.Env, job *framework.Job, run string) {
	t.Helper()
	framework.Eventually(t, "the deletion of "+run, func(ctx context.Context) error {
		left := b.Files(t, stateInBucket+"/"+path.Join("default", job.Metadata.UID, run))
		listed, err := env.Client.Run(ctx, "", "snapshot", "list", job.Name)
		return framework.Unless(len(left) == 0 && !strings.Contains(listed, run+" "), err, "%d files are left, and the list is:\n%s", len(left), listed)
	})
}

// checkSavepointWorks also checks that the agent tells of no housekeeping that fails.
func (b *bucket) checkSavepointWorks(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	name, uri := takeSavepoint(t, env, job)
	if _, exists := b.Files(t, uri)[uri+"/_metadata"]; !exists {
		t.Fatalf("the bucket lacks the savepoint %s", uri)
	}
	if listed := env.Run(t, "snapshot", "list", job.Name); !strings.Contains(listed, name) {
		t.Errorf("%s is not listed:\n%s", name, listed)
	}
	if why := env.Run(t, "why", job.Name); strings.Contains(why, "snapshots") {
		t.Errorf("why says: %s", why)
	}
}

func TestBucketWithVersions(t *testing.T) {
	env := setup(t)
	job, b := startBucketJob(t, env)
	job.WaitCheckpoint(t)

	job.Spec.Args[slices.Index(job.Spec.Args, "--rate")+1] = "120"
	job.Upgrade(t)
	rescaleInPlace(t, job, 2)

	before := job.WaitCheckpoint(t)
	job.Kill(t, framework.TaskManager, 2)
	job.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores })
	before = job.WaitCheckpoint(t)
	job.Kill(t, framework.JobManager, 1)
	job.WaitRecovered(t, before)
	env.KillAgent(t, job.Spec.Cluster)
	env.KillHub(t)
	job.WaitReported(t)

	job.Spec.Parallelism = 1
	job.Upgrade(t)
	job.WaitCheckpoint(t)
	b.waitDeleted(t, env, job, "t1/r1")
	b.checkSavepointWorks(t, env, job)

	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	waitMoved(t, job, env.Clusters[1])
	waitFenced(t, job)
	before = job.WaitCheckpoint(t)

	lost, target := env.Clusters[1], env.Clusters[0]
	heal := env.Partition(t, lost)
	job.CheckUndisturbed(t, before, silence)
	before = job.Flink(t)
	t.Cleanup(func() { env.Run(t, "uncordon", lost) })
	env.Run(t, "failover", lost, "--to", target, "--confirm-it-is-down", timeout)
	job.Spec.Cluster = target
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.WaitProcesses(t, lost, 0)
	heal()

	job.WaitCheckpoint(t)
	b.waitDeleted(t, env, job, "t1/r2")
	b.checkSavepointWorks(t, env, job)
	job.CheckLedger(t)
}

// Without the bucket, nothing tells which checkpoint is the newest. The job must come back without a person.
func TestBucketIsAwayWhenTheJobIsKilled(t *testing.T) {
	env := setup(t)
	job, b := startBucketJob(t, env)
	job.Wait(t, "settled", func(o framework.Object) bool {
		return slices.Contains(o.Status.SettledGenerations, o.Metadata.Generation)
	})
	before := job.WaitCheckpoint(t)
	b.Stop()
	job.Kill(t, framework.AllRoles, 2)
	job.WaitWhy(t, "storage")
	t.Log(env.Run(t, "why", job.Name))
	framework.Pause(t, 30*time.Second)

	b.Resume(t)
	job.WaitRecovered(t, before)
	job.CheckLedger(t)
}

//go:build long && linux

package logins

import (
	"context"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/flink"
)

// setUp adds a part to a cloud.
type setUp func(*testing.T, *cloud)

// storages start the storage of each page.
var storages = map[string]setUp{"eks.md": startS3, "gke.md": startGCS, "aks.md": startDataLake}

// workingLogins do what each section tells the cluster's owner to do in the cloud.
var workingLogins = map[cloudpages.Login]setUp{
	cloudpages.AWSKeys:          giveAWSKeys,
	cloudpages.IRSA:             giveIRSA(awsRole),
	cloudpages.PodIdentity:      givePodIdentity,
	cloudpages.NodeRole:         giveNodeRole,
	cloudpages.WorkloadIdentity: giveWorkloadIdentity(true),
	cloudpages.AzureKey:         giveAzureKey(azureKey),
	cloudpages.ManagedIdentity:  giveManagedIdentity(azureClientID),
}

func nameOf(login cloudpages.Login) string {
	return strings.TrimSuffix(login.Page, ".md") + "/" + strings.ReplaceAll(login.Heading, "'", "")
}

func TestEachLoginWritesAndRestoresACheckpoint(t *testing.T) {
	kubeconfig := startAPIServer(t)
	for _, login := range cloudpages.All() {
		t.Run(nameOf(login), func(t *testing.T) {
			c := newCloud()
			storages[login.Page](t, c)
			workingLogins[login](t, c)
			r := newRun(t, login, c, kubeconfig)
			pods := r.startFlink(t)

			first := r.submit(t, 1, "")
			r.waitForCheckpoint(t, pods, first, time.Time{})
			expiry := c.allExpireAt()
			if isKey := c.secret != nil; isKey != expiry.IsZero() {
				t.Fatalf("the login is a key: %t, and its credentials expire at %s", isKey, expiry)
			}
			r.waitForCheckpoint(t, pods, first, expiry)
			checkpoint := r.cancel(t, pods, first)

			c.takeReads()
			restored := r.waitForCheckpoint(t, pods, r.submit(t, 2, checkpoint), time.Time{}).Restored
			if restored == nil || !flink.SamePath(restored.Path, checkpoint) {
				t.Errorf("the job has restored %+v, want %s", restored, checkpoint)
			}
			isStateFile := func(read string) bool {
				return strings.HasSuffix(path.Dir(read), first+"/"+path.Base(checkpoint)) && path.Base(read) != "_metadata"
			}
			if reads := c.takeReads(); !slices.ContainsFunc(reads, isStateFile) {
				t.Errorf("the TaskManager has read no file of %s: %q", checkpoint, reads)
			}
			if err := c.refused(); err != nil {
				t.Errorf("the storage has refused requests: %v", err)
			}
		})
	}
}

// startFlink returns when the TaskManager has registered.
func (r *flinkRun) startFlink(t *testing.T) []*pod {
	t.Helper()
	pods := []*pod{
		r.node.start(t, r.objects.JobManager.Spec.Template.Spec),
		// Both pods have one address here, and only this port is the same in both.
		r.node.start(t, r.objects.TaskManager.Spec.Template.Spec, "-D", "metrics.internal.query-service.port=0"),
	}
	r.waitFor(t, "a TaskManager", pods, "", func(seen flink.REST) bool { return seen.SlotsTotal > 0 })
	return pods
}

// submit returns the id of the new job.
func (r *flinkRun) submit(t *testing.T, number int32, snapshot string) string {
	t.Helper()
	id := flink.Run{UID: r.Run.UID, Term: r.Run.Term, Run: number}.JobID()
	framework.Must(t, r.rest.Submit(t.Context(), restEndpoint, flink.Submission{Program: flink.ProgramOf(r.Spec), JobID: id, SnapshotPath: snapshot}))
	return id
}

// waitForCheckpoint returns the job once it has completed a checkpoint that began after a time.
func (r *flinkRun) waitForCheckpoint(t *testing.T, pods []*pod, id string, after time.Time) *flink.JobObserved {
	t.Helper()
	job := r.waitFor(t, "a checkpoint", pods, id, func(seen flink.REST) bool {
		return seen.Job != nil && seen.Job.Completed > 0 && seen.Job.Latest.CompletedAt.After(after)
	})
	if after.IsZero() {
		return job
	}
	return r.waitFor(t, "the next checkpoint", pods, id, func(seen flink.REST) bool { return seen.Job != nil && seen.Job.Completed > job.Completed })
}

// cancel returns the job's last checkpoint.
func (r *flinkRun) cancel(t *testing.T, pods []*pod, id string) string {
	t.Helper()
	framework.Must(t, r.rest.Cancel(t.Context(), restEndpoint, id))
	return r.waitFor(t, "the job's end", pods, id, func(seen flink.REST) bool {
		return seen.Job != nil && seen.Job.State == flink.JobCanceled && !seen.Job.Latest.IsZero()
	}).Latest.Path
}

// waitFor fails at once if a pod ends, or the job or one of its checkpoints fails.
func (r *flinkRun) waitFor(t *testing.T, what string, pods []*pod, id string, isThere func(flink.REST) bool) *flink.JobObserved {
	t.Helper()
	var seen flink.REST
	framework.Eventually(t, what, func(ctx context.Context) error {
		if i := slices.IndexFunc(pods, (*pod).hasEnded); i >= 0 {
			t.Fatalf("a pod has ended: %s", pods[i].terminationMessage(t))
		}
		seen = r.rest.Observe(ctx, restEndpoint, flink.RESTQuery{JobID: id})
		if job := seen.Job; job != nil && job.Cause != nil {
			t.Fatalf("the job has failed: %s", job.Cause)
		}
		return framework.Unless(isThere(seen), nil, "Flink says %+v of %+v", seen, seen.Job)
	})
	return seen.Job
}

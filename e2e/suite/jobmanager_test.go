//go:build e2e && kind

package suite

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// A JobManager that is killed before or while it gets the job makes no second job.
func TestJobManagerKilledDuringAnUpgrade(t *testing.T) {
	env := setup(t)
	job := env.NewJob("between").Start(t)
	rest := flinkrest.New(flinkrest.Config{HTTP: env.FlinkClient(job.Spec.Cluster)})
	for _, submitted := range []bool{false, true} {
		next := flink.Run{UID: job.Metadata.UID, Term: 1, Run: job.Status.Run + 1}
		job.Spec.Rescale()
		job.Apply(t)
		framework.Eventually(t, "the next JobManager", func(ctx context.Context) error {
			seen := rest.Observe(ctx, render.Endpoint(next, fleet.JobNamespace), flink.RESTQuery{JobID: next.JobID()})
			return framework.Unless(seen.Job != nil || seen.JobsListed && !submitted, nil, "it has no job: %s", seen.Err)
		})
		selector := fmt.Sprintf("%s,waterwheel.dev/run=%d", kind.Selector(next.UID, framework.JobManager), next.Run)
		n, err := kube.Node(job.Spec.Cluster).Kill(t.Context(), fleet.JobNamespace, selector)
		framework.Must(t, framework.Unless(n == 1, err, "killed %d JobManagers", n))
		job.WaitNewRun(t)
		job.WaitCheckpoint(t)
	}
	job.CheckLedger(t)
}

// With no agent to remove the run, a restarted JobManager does not start a stopped job again.
func TestJobManagerDoesNotReviveAStoppedJob(t *testing.T) {
	env := setup(t)
	job := env.NewJob("stopped").Start(t)
	job.WaitCheckpoint(t)
	env.StopAgent(t, job.Spec.Cluster)
	run := flink.Run{UID: job.Metadata.UID, Term: 1, Run: job.Status.Run}
	dirs, endpoint := config.Dirs(env.StateRoot, fleet.Tenant, run), job.Status.Links.FlinkUI
	rest := flinkrest.New(flinkrest.Config{HTTP: env.FlinkClient(job.Spec.Cluster), Timeout: time.Minute})
	framework.Must(t, rest.Stop(t.Context(), endpoint, run.JobID(), run.TriggerID("test", 0), dirs.Savepoints))
	framework.Eventually(t, "Flink's record of the end", func(context.Context) error { // it follows FINISHED by a moment
		_, err := os.Stat(env.Path(t, dirs.HA+"/job-result-store/"+render.Name(run)+"/"+run.JobID()+".json"))
		return err
	})

	job.Kill(t, framework.JobManager, 1)
	checkIdle := func() {
		var seen flink.REST
		framework.Eventually(t, "the JobManager", func(ctx context.Context) error {
			seen = rest.Observe(ctx, endpoint, flink.RESTQuery{JobID: run.JobID()})
			return framework.Unless(seen.JobsListed, nil, "%s", seen.Err)
		})
		if seen.Job != nil && !flink.JobTerminal(seen.Job.State) || len(seen.OtherJobs) > 0 {
			t.Fatalf("the restarted JobManager runs %+v %v", seen.Job, seen.OtherJobs)
		}
	}
	checkIdle()
	framework.During(t, 20*time.Second, checkIdle)
	framework.Must(t, job.Ledger(t).Err())
}

func TestJobManagerAnswersOnlyItsOwnCertificate(t *testing.T) {
	job := setup(t).NewJob("private").Start(t)
	find := func() kind.REST {
		rest, err := kind.FindREST(t.Context(), kube.Node(job.Spec.Cluster), job.Status.Links.FlinkUI)
		framework.Must(t, err)
		return rest
	}
	earlier := find()
	job.Spec.Rescale()
	job.Upgrade(t)
	own := find()
	get := func(scheme string, keyOf *tls.Config) error {
		config := own.TLS.Clone()
		config.GetClientCertificate = keyOf.GetClientCertificate
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
		return framework.GetJSON(t.Context(), client, scheme+"://"+own.Address+"/config", new(any))
	}
	framework.Eventually(t, "an answer to the run's certificate", func(context.Context) error { return get("https", own.TLS) })
	for with, err := range map[string]error{
		"no certificate": get("https", &tls.Config{}), "another run's certificate": get("https", earlier.TLS), "no TLS": get("http", own.TLS),
	} {
		if err == nil {
			t.Errorf("Flink answered a request with %s", with)
		}
	}
}

//go:build e2e && kind

package suite

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

// rowsSent is how many orders the hub's process has sent since it started.
func rowsSent(t *testing.T) (n int) {
	t.Helper()
	framework.Eventually(t, "the hub's metrics", func(ctx context.Context) (err error) {
		n, err = kube.HubCounter(ctx, "waterwheel_hub_rows_sent_total")
		return err
	})
	return n
}

func TestHelmUpgradeAndKillOfTheHubResendNothing(t *testing.T) {
	env := setup(t)
	job := env.NewJob("steady").Start(t)
	before := job.Flink(t)
	check := func(after string) {
		job.WaitReported(t)
		if n := rowsSent(t); n > 0 {
			t.Errorf("after the %s, the hub sent %d unchanged rows", after, n)
		}
	}
	kube.UpgradeHub(t, map[string]any{"podAnnotations": map[string]any{"waterwheel.dev/upgraded": job.Name}})
	check("upgrade")
	env.KillHub(t)
	check("kill")
	job.CheckUndisturbed(t, before, 5*time.Second)
}

func TestHelmUninstallKeepsJobsUnlessToldOtherwise(t *testing.T) {
	env := setup(t)
	job := env.NewJob("kept").Start(t)
	before, cluster := job.Flink(t), job.Spec.Cluster
	t.Cleanup(func() { framework.Must(t, kube.Rejoin(framework.Context(t), 0)) })

	framework.Must(t, kube.Uninstall(t.Context(), 0))
	job.CheckUndisturbed(t, before, agentPass)
	kube.Kubectl(t, cluster, "-n", fleet.AgentNamespace, "get", "wj", job.Metadata.UID)
	framework.Must(t, kube.Join(t.Context(), 0))
	job.WaitReported(t)
	job.CheckUndisturbed(t, before, 0)

	kube.UpgradeAgent(t, cluster, map[string]any{"removeJobsOnUninstall": true})
	framework.Must(t, kube.Uninstall(t.Context(), 0))
	ofNamespace := regexp.MustCompile(`/(kube-root-ca.crt|default|state-storage|waterwheel-(jobmanager|taskmanager|tenant))$`)
	framework.Eventually(t, "the removal of all objects", func(context.Context) error {
		objects := kube.Kubectl(t, cluster, "get", runObjects+",pods,roles,rolebindings,serviceaccounts,resourcequotas", "-o", "name") +
			kube.Kubectl(t, cluster, "get", "wj", "-A", "-o", "name")
		left := slices.DeleteFunc(strings.Fields(objects), ofNamespace.MatchString)
		return framework.Unless(len(left) == 0, nil, "%q remain", left)
	})
	if phase := kube.Kubectl(t, cluster, "get", "namespace", fleet.JobNamespace, "-o", "jsonpath={.status.phase}"); phase != "Active" {
		t.Errorf("the tenant's namespace is %s", phase)
	}
	env.Run(t, "delete", "job", job.Name, "--policy", "cancel") // or the next agent would start it again
}

func TestCertificatesRotateUnnoticed(t *testing.T) {
	env := setup(t)
	expiry := func() time.Time {
		var cluster struct{ CertificateExpiresAt time.Time }
		framework.Must(t, env.Client.JSON(framework.Context(t), &cluster, "get", "cluster", env.Clusters[0]))
		return cluster.CertificateExpiresAt
	}
	t.Cleanup(func() {
		kube.UpgradeHub(t, map[string]any{"certificateLife": "24h"})
		framework.Eventually(t, "a certificate of the usual life", func(context.Context) error {
			return framework.Unless(time.Until(expiry()) > time.Hour, nil, "it is still a short one")
		})
	})
	kube.UpgradeHub(t, map[string]any{"certificateLife": "2m"})
	framework.Must(t, kube.Rejoin(t.Context(), 0))
	job := env.NewJob("rotation").Start(t)
	before, sent := job.Flink(t), rowsSent(t)

	seen := map[int64]bool{}
	framework.Must(t, framework.Poll(framework.Context(t), 6*time.Minute, func(context.Context) error {
		seen[expiry().Unix()] = true
		return framework.Unless(len(seen) > 4, nil, "%d rotations, want 4", len(seen)-1)
	}))
	if n := rowsSent(t) - sent; n != 0 {
		t.Errorf("the hub sent %d unchanged rows", n)
	}
	job.WaitReported(t)
	job.CheckUndisturbed(t, before, 0)
}

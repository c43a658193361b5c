//go:build e2e && kind

package suite

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

// A job runs as an account from the owner's list, and logs JSON. Its TaskManagers are evicted for their disk: the status says so,
// and healing doubles the disk.
func TestPodDiskAccountAndJSONLogs(t *testing.T) {
	env := setup(t)
	job, cluster := env.NewJob("disk"), env.Clusters[0]
	offer := func(format string, accounts ...any) {
		tenant := map[string]any{"name": "default", "namespace": fleet.JobNamespace, "serviceAccounts": append([]any{}, accounts...)}
		kube.UpgradeAgent(t, cluster, map[string]any{"tenants": []any{tenant}, "flink": map[string]any{"logFormat": format}})
	}
	t.Cleanup(func() { offer("text") })
	offer("json", map[string]any{"name": "billing"})
	podOf := func(role framework.Role, field string) string {
		return kube.Kubectl(t, cluster, "get", "pods", "-l", kind.Selector(job.FlinkUID, role), "--field-selector", "status.phase=Running",
			"--sort-by", ".metadata.creationTimestamp", "-o", "jsonpath={.items[-1:]."+field+"}")
	}

	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "slots: 1", "slots: 1, disk: 256Mi", 1)
	job.Spec.Parallelism, job.Spec.Extra = 1, "  serviceAccount: admin"
	job.Apply(t)
	job.WaitWhy(t, "tenants[].serviceAccounts of the agent's chart has only [billing]")
	job.Spec.Extra = "  serviceAccount: billing"
	job.Start(t).WaitCheckpoint(t)
	for role, want := range map[framework.Role]string{framework.JobManager: "billing", framework.TaskManager: "billing-taskmanager"} {
		if got := podOf(role, "spec.serviceAccountName"); got != want {
			t.Errorf("the %s runs as %q", role, got)
		}
		for line := range strings.Lines(kube.Kubectl(t, cluster, "logs", podOf(role, "metadata.name"), "-c", string(role))) {
			if ofJVM := strings.HasPrefix(line, "WARNING: "); !ofJVM && !json.Valid([]byte(line)) {
				t.Errorf("the %s prints %q", role, line)
			}
		}
	}

	filled := ""
	fillDisk := func() {
		framework.Eventually(t, "a new TaskManager", func(context.Context) error {
			return framework.Unless(podOf(framework.TaskManager, "metadata.name") != filled, nil, "there is only %s", filled)
		})
		filled = podOf(framework.TaskManager, "metadata.name")
		kube.Kubectl(t, cluster, "exec", filled, "-c", "taskmanager", "--", "dd", "if=/dev/zero", "of=/tmp/ballast", "bs=1M", "count=300")
	}
	const eviction = 4 * time.Minute // a kubelet measures volumes every one or two minutes
	fillDisk()
	job.WaitUpTo(t, eviction, "failing for its disk", func(o framework.Object) bool { return strings.Contains(o.Status.Message, "was evicted") })
	job.WaitWhy(t, "raise spec.taskManager.disk")
	job.WaitReady(t)
	logs, err := env.Client.Run(t.Context(), "", "logs", job.Name, "--jobmanager", "--tail", "2000")
	if err != nil || !strings.Contains(logs, "] - Completed checkpoint") || !strings.Contains(logs, "at org.apache.flink") || strings.Contains(logs, `"message":`) {
		t.Errorf("`waterwheel logs` gives no text with a stack trace: %v\n%s", err, logs[max(0, len(logs)-2000):])
	}

	run := job.Status.Run
	fillDisk()
	job.WaitUpTo(t, 2*eviction, "Ready with a larger disk", func(o framework.Object) bool {
		return o.Ready() && o.Status.Run > run && len(o.Status.Decisions) > 0
	})
	if got := podOf(framework.TaskManager, "spec.containers[0].resources.requests.ephemeral-storage"); got != "512Mi" {
		t.Errorf("the TaskManager requests a disk of %q after %+v", got, job.Status.Decisions)
	}
	job.CheckLedger(t)
	job.Delete(t, "cancel")
}

//go:build e2e && kind

package suite

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

// inHubPod runs waterwheel-hub on the hub's directory, as docs/operations/backup.md does.
func inHubPod(t *testing.T, stdin []byte, args ...string) string {
	t.Helper()
	line := append([]string{"-n", fleet.HubNamespace, "exec", "-i", "waterwheel-hub-0", "-c", "hub", "--", "waterwheel-hub"}, args...)
	out, err := kube.Vendor.KubectlWith(framework.Context(t), bytes.NewReader(stdin), append(line, "--dir", "/var/lib/waterwheel")...)
	framework.Must(t, err)
	return out
}

func setRestoreMode(t *testing.T, on string) {
	t.Helper()
	framework.Must(t, kube.Helm(framework.Context(t), kube.Vendor, nil,
		"helm upgrade waterwheel-hub charts/waterwheel-hub -n "+fleet.HubNamespace+" --reuse-values --set restoreMode="+on+" --wait"))
	_, err := kube.Vendor.Kubectl(framework.Context(t), "-n", fleet.HubNamespace, "rollout", "status", "statefulset/waterwheel-hub")
	framework.Must(t, err)
}

func TestHelmRestoreOfAnOlderBackupDisturbsNoJob(t *testing.T) {
	env := setup(t)
	keys, file := inHubPod(t, nil, "keys", "export"), filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", file)
	backup, err := os.ReadFile(file)
	framework.Must(t, err)
	job := env.NewJob("newer").Start(t)
	before, uid := job.Flink(t), job.Metadata.UID

	start := framework.Undo(t, func() {
		setRestoreMode(t, "false")
		framework.Must(t, env.Client.WaitHub(framework.Context(t)))
	})
	setRestoreMode(t, "true")
	inHubPod(t, []byte(keys+"\n"), "keys", "import", "-")
	if out := inHubPod(t, backup, "restore", "-"); !strings.Contains(out, "Lost for good") {
		t.Errorf("the restore says: %s", out)
	}
	start()

	framework.Must(t, framework.Poll(framework.Context(t), 3*time.Minute, func(ctx context.Context) error {
		out, err := env.Client.Run(ctx, "", "recover")
		return framework.Unless(strings.Contains(out, "Nothing to settle"), err, "%s", out)
	}))
	job.WaitReported(t)
	if job.Metadata.UID != uid {
		t.Errorf("the job has the uid %s, and had %s", job.Metadata.UID, uid)
	}
	job.CheckUndisturbed(t, before, 5*time.Second)
}

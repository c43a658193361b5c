//go:build e2e

package suite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// flinkDeployment is the object as the Flink Kubernetes Operator shows it.
const flinkDeployment = `{"apiVersion": "flink.apache.org/v1beta1", "kind": "FlinkDeployment", "metadata": {"name": %q}, "spec": {
 "flinkVersion": "v%s", "flinkConfiguration": {"execution.checkpointing.interval": "1s"},
 "jobManager": {"resource": {"cpu": 0.5, "memory": "640m"}}, "taskManager": {"resource": {"cpu": 0.5, "memory": "640m"}},
 "job": {"jarURI": "local:///opt/flink/usrlib/ledger.jar", "parallelism": 1, "upgradeMode": "savepoint", "state": %q}},
 "status": {"lifecycleState": %q, "jobStatus": {"state": %q, "upgradeSavepointPath": %q}, "reconciliationStatus": {"lastReconciledSpec": %q}}}
`

// fakeKubectl knows that one object, and records a request to suspend it.
const fakeKubectl = `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
*"patch "*suspended*) touch suspend ;;
*"get "*) cat deployment.json ;;
*) echo "unknown: $*" >&2; exit 1 ;;
esac
`

// The test plays the operator. The operator's job is a real one.
func TestImportFromTheOperator(t *testing.T) {
	env := setup(t)
	old, job := env.NewJob("operated").Start(t), env.NewJob("imported")
	job.Spec, job.Output = old.Spec, old.Output
	client := env.Client
	client.Bin = t.TempDir()
	file := func(name string) string { return filepath.Join(client.Bin, name) }
	framework.Must(t, os.Symlink(filepath.Join(env.Client.Bin, "waterwheel"), file("waterwheel")))
	framework.Must(t, os.WriteFile(file("kubectl"), []byte(fakeKubectl), 0o755))
	show := func(state, lifecycle, jobState, savepoint string) {
		reconciled := fmt.Sprintf(`{"spec":{"job":{"state":%q,"upgradeMode":"savepoint"}}}`, state)
		text := fmt.Appendf(nil, flinkDeployment, job.Name, strings.ReplaceAll(flinkVersion, ".", "_"), state, lifecycle, jobState, savepoint, reconciled)
		framework.Must(t, errors.Join(os.WriteFile(file("next"), text, 0o600), os.Rename(file("next"), file("deployment.json"))))
	}
	show("running", "STABLE", "RUNNING", "KUBERNETES_OPERATOR_LAST_STATE") // as after a last-state upgrade

	imported := make(chan error, 1)
	go func() {
		_, err := client.Run(t.Context(), job.Manifest(), "import", job.Name, "-f", "-", "--stop-the-old-job", timeout)
		imported <- err
	}()
	framework.Eventually(t, "the request to suspend", func(context.Context) error {
		if len(imported) > 0 {
			t.Fatalf("the import ended first: %v", <-imported)
		}
		_, err := os.Stat(file("suspend"))
		return err
	})
	old.Suspend(t)
	show("suspended", "SUSPENDED", "FINISHED", old.Status.Snapshot.Path)
	framework.Must(t, <-imported)

	job.WaitReady(t)
	job.CheckFromSavepoint(t)
	job.CheckLedger(t)
}

package main

import (
	"context"
	"fmt"
	"os"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
	"github.com/waterwheel-io/waterwheel/internal/example"
)

const kindManifest = `apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: clicks}
spec:
  cluster: c1
  flinkVersion: %q
  jar:
    uri: "local:///opt/flink/usrlib/ledger.jar"
    entryClass: %s
    args: [--out, %q, --rate, "100", --rolling, checkpoint]
  parallelism: 2
  checkpointing: {interval: 2s}
  jobManager: {cpu: "0.1", memory: 640Mi}
  taskManager: {cpu: "0.1", memory: 640Mi, slots: 1}
`

// inKind installs a hub and two agents in kind clusters, and starts a job on object storage.
func inKind(ctx context.Context) error {
	base, err := fleet.Open(ctx, fleet.Options{Name: "demo", Version: flinkVersion, Artifacts: "artifacts/demo-kind", Progress: os.Stdout})
	if err != nil {
		return err
	}
	f, err := base.Fleet(ctx)
	if err != nil {
		return err
	}
	for _, c := range f.Customers { // two real cores have no room for a job of the default size
		if err := c.MakeRoom(ctx); err != nil {
			return err
		}
	}
	if _, err := f.Client.Run(ctx, fmt.Sprintf(kindManifest, flinkVersion, example.MainClass, base.Root()+"/clicks"), "apply", "-f", "-"); err != nil {
		return err
	}
	base.Say("next: cluster c1 starts Flink for job clicks, within a minute or two")
	j, err := f.Client.WaitJob(ctx, "clicks", framework.Timeout, func(o framework.Object) bool { return o.Ready() && o.Status.Flink.Checkpoints > 0 })
	if err != nil {
		return err
	}
	base.Say(fmt.Sprintf("job clicks runs %d tasks on Flink %s and has completed a checkpoint", j.Status.Flink.TasksRunning, j.Status.Flink.Version))
	c := f.Customers[0]
	fmt.Printf(`
Next steps. In this shell, first run:
  export WATERWHEEL_CONFIG=%[1]s PATH=%[2]s:$PATH

As the vendor:
  waterwheel get clusters            the customers' clusters
  waterwheel get jobs -w             all jobs; keep it open while you try the rest
  waterwheel describe job clicks     everything about one job, with Flink UI and logs
  waterwheel cluster check c1        proves that a cluster can run jobs

As the customer c1:
  export KUBECONFIG=%[3]s
  kubectl get wj -A                  the jobs of this cluster
  kubectl -n %[4]s get pods
                                     Flink, a cluster for each run
  kubectl -n %[5]s annotate wj --all waterwheel.dev/hold="audit"
                                     stops all changes here; waterwheel.dev/hold- ends it

Break it:
  kubectl -n %[4]s delete pod -l waterwheel.dev/component=jobmanager
                                     Flink restarts the job from its newest checkpoint
  kubectl -n %[4]s delete deployment --all
                                     the agent restores them

Remove it all: make demo-kind-down
`, f.Client.Config, f.Client.Bin, c.Kubeconfig, fleet.JobNamespace, fleet.AgentNamespace)
	return nil
}

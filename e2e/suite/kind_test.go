//go:build e2e && kind

package suite

import (
	"context"
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

const (
	agentUser = "system:serviceaccount:" + fleet.AgentNamespace + ":waterwheel-agent"
	// agentPass is longer than the agent takes from one look at a job to the next.
	agentPass = 15 * time.Second
	// movesAtOnce keeps a drain at three Flinks. Beside five nodes on two cores, a fifth cannot start its JobManager.
	movesAtOnce = 1
	// kafkaFaultsRunApart leaves them to TestKafkaThroughFaults: on two cores, an edit and a move already take eleven minutes.
	kafkaFaultsRunApart = true
)

var (
	keep   = flag.Bool("keep", false, "use one cluster for hub, agent and jobs, and keep it for the next run")
	second = flag.Bool("second", false, "with -keep: add the cluster that moves and failovers need")

	kube *kind.Platform
)

func onPlatform(ctx context.Context, runTests func()) error {
	properties, err := strictProperties()
	if err != nil {
		return err
	}
	injectsSidecar = properties.Injection
	return kind.RunWith(ctx, kind.Options{Version: flinkVersion, Keep: *keep, Strict: properties}, func(p *kind.Platform) {
		kube = p
		runTests()
	})
}

// setup gives the test the clusters to itself: tests on kind run one after another.
func setup(t *testing.T) *framework.Env {
	t.Helper()
	if *second {
		kube.SecondCluster(t)
	}
	return kube.New(t)
}

// watchWorkloads returns a check, by the audit log, that the agent has changed no object in the jobs' namespace since.
// It may release the lease of a JobManager that has ended.
func watchWorkloads(t *testing.T, job *framework.Job) (checkUntouched func()) {
	t.Helper()
	var mark int64
	writes := func() (events []cluster.AuditEvent) {
		events, end, err := kube.Node(job.Spec.Cluster).Audit(t.Context(), mark)
		framework.Must(t, err)
		mark = end
		return slices.DeleteFunc(events, func(e cluster.AuditEvent) bool {
			lease := e.Verb == "patch" && e.ObjectRef.Resource == "configmaps" && strings.HasSuffix(e.ObjectRef.Name, "-cluster-config-map")
			return e.User.Username != agentUser || e.ObjectRef.Namespace != fleet.JobNamespace || e.ObjectRef.Resource == "events" || lease
		})
	}
	if len(writes()) == 0 {
		t.Fatal("the audit log does not show how the agent started the job")
	}
	return func() {
		if events := writes(); len(events) > 0 {
			t.Errorf("the agent changed workloads: %+v", events)
		}
	}
}

// plantLogin gives an SQL job a variable from a Secret.
func plantLogin(t *testing.T, job *framework.Job) {
	t.Helper()
	cluster := job.Spec.Cluster
	kube.Kubectl(t, cluster, "create", "secret", "generic", "planted", "--from-literal=login="+plantedLogin)
	t.Cleanup(func() { kube.Kubectl(t, cluster, "delete", "secret", "planted") })
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "env: [", "env: [{name: "+plantedVariable+", secret: {name: planted, key: login}}, ", 1)
}

//go:build e2e && kind

package suite

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

// The second hub in the vendor's cluster, so that the other tests keep theirs.
const (
	replicasSpace = "waterwheel-replicas"
	replicasPort  = 30544
	replicaPods   = "app.kubernetes.io/component=hub,pod-template-hash"
)

const replicasVolume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: waterwheel-replicas}
spec:
  capacity: {storage: 2Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: replicas
  hostPath: {path: /var/waterwheel-replicas}
`

func besideReplicas(t *testing.T, stdin string, args ...string) string {
	t.Helper()
	out, err := kube.Vendor.KubectlWith(framework.Context(t), strings.NewReader(stdin), append([]string{"-n", replicasSpace}, args...)...)
	framework.Must(t, err)
	return out
}

func upgradeReplicas(ctx context.Context, values string) error {
	return kube.Helm(ctx, kube.Vendor, nil, "helm upgrade --install waterwheel-hub charts/waterwheel-hub -n "+replicasSpace+" --reuse-values --wait --set "+values)
}

// putSecrets gives the hub an empty database and keys. It returns the values that name them.
func putSecrets(t *testing.T, server *postgres.Server, name, keys string) (values string) {
	t.Helper()
	url, err := server.NewDatabase(t.Context())
	framework.Must(t, err)
	besideReplicas(t, url, "create", "secret", "generic", name, "--from-file=url=/dev/stdin")
	besideReplicas(t, keys, "create", "secret", "generic", name+"-keys", "--from-file=hub.keys=/dev/stdin")
	return fmt.Sprintf("replicas=2,database.secret=%s,database.keysSecret=%[1]s-keys,database.port=%s", name, server.Port)
}

func becomeAdmin(t *testing.T, client framework.Client, pod string) {
	t.Helper()
	text := besideReplicas(t, "", "exec", pod, "-c", "hub", "--", "waterwheel-hub", "context", "--config", "/etc/waterwheel/hub.yaml", "--create")
	_, err := client.Run(t.Context(), text, "config", "import", "--replace", "--use", "-")
	framework.Must(t, err)
	framework.Must(t, client.WaitHub(t.Context()))
}

func TestReplicasAreImportedUpgradedAndInstalledByHelm(t *testing.T) {
	env, ctx := setup(t), framework.Context(t)
	address, err := cluster.HostAddress(ctx, kube.Engine)
	framework.Must(t, err)
	server := postgres.StartAt(t, address.String())
	_, err = kube.Vendor.Exec(ctx, "sh", "-c", "rm -rf /var/waterwheel-replicas && install -d -o 65532 -g 65532 /var/waterwheel-replicas")
	framework.Must(t, err)
	besideReplicas(t, "", "create", "namespace", replicasSpace)
	besideReplicas(t, replicasVolume, "apply", "-f", "-")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(besideReplicas(t, "", "describe", "pods"))
			t.Log(kube.Vendor.Kubectl(framework.Context(t), "-n", replicasSpace, "logs", "-l", "app.kubernetes.io/instance", "--all-containers", "--prefix", "--tail=100"))
		}
		besideReplicas(t, "", "delete", "namespace/"+replicasSpace, "persistentvolume/waterwheel-replicas")
	})
	repository, tag, _ := strings.Cut(kube.Hub.Ref, ":")
	base := fmt.Sprintf("image.repository=%s,image.tag=%s,adminAddress=%s:%d,service.admin.type=NodePort,service.admin.nodePort=%[4]d,persistence.storageClass=replicas",
		repository, tag, kube.Vendor.NodeIP, replicasPort)
	framework.Must(t, upgradeReplicas(ctx, base))
	client := framework.Client{Bin: env.Client.Bin, Config: filepath.Join(t.TempDir(), "config.yaml"), Log: env.Client.Log}
	becomeAdmin(t, client, "waterwheel-hub-0")
	_, err = client.Run(ctx, "", "cluster", "invite", env.Clusters[0])
	framework.Must(t, err)

	hubCommand := []string{"exec", "waterwheel-hub-0", "-c", "hub", "--", "waterwheel-hub", "keys"}
	newKeys := besideReplicas(t, "", append(hubCommand, "create")...)
	moved := putSecrets(t, server, "moved", besideReplicas(t, "", append(hubCommand, "export", "--dir", "/var/lib/waterwheel")...))
	if err := upgradeReplicas(ctx, moved); err == nil || !strings.Contains(err.Error(), "database.importClaim: is required") {
		t.Fatalf("an upgrade that would leave the hub's data behind: %v", err)
	}
	framework.Must(t, upgradeReplicas(ctx, moved+",database.importClaim=data-waterwheel-hub-0"))
	framework.Must(t, client.WaitHub(ctx))
	applyDuringUpgrade(t, client, env.NewJob("replicas"), "database.importClaim=")

	// Helm's --wait takes an object that it has not yet seen for deleted, so it can end at once.
	framework.Must(t, kube.Helm(ctx, kube.Vendor, nil, "helm uninstall waterwheel-hub -n "+replicasSpace))
	besideReplicas(t, "", "wait", "--for=delete", "pods", "-l", replicaPods, "--timeout", framework.Timeout.String())
	framework.Must(t, upgradeReplicas(ctx, base+","+putSecrets(t, server, "new", newKeys)))
	becomeAdmin(t, client, "deployment/waterwheel-hub")
	framework.Must(t, kube.Helm(ctx, kube.Vendor, nil, "helm test waterwheel-hub -n "+replicasSpace))
}

// applyDuringUpgrade changes a job again and again until all pods are replaced. No command may fail.
func applyDuringUpgrade(t *testing.T, client framework.Client, job *framework.Job, values string) {
	t.Helper()
	pods := func(ctx context.Context) (string, error) {
		return kube.Vendor.Kubectl(ctx, "-n", replicasSpace, "get", "pods", "-l", replicaPods, "-o", "name")
	}
	old, err := pods(t.Context())
	framework.Must(t, err)
	upgrading, done := context.WithCancel(framework.Context(t))
	var upgrade errgroup.Group
	upgrade.Go(func() error {
		defer done()
		if err := upgradeReplicas(upgrading, values); err != nil {
			return err
		}
		return framework.Poll(upgrading, framework.Timeout, func(ctx context.Context) error {
			now, err := pods(ctx)
			for pod := range strings.FieldsSeq(old) {
				err = framework.Unless(!strings.Contains(now, pod), err, "%s still exists", pod)
			}
			return err
		})
	})
	applied := 0
	for ; upgrading.Err() == nil; applied++ {
		job.Spec.Args = []string{"--round", strconv.Itoa(applied)}
		if _, err := client.Run(t.Context(), job.Manifest(), "apply", "-f", "-"); err != nil {
			t.Errorf("command %d: %v", applied, err)
		}
	}
	framework.Must(t, upgrade.Wait())
	saved, err := client.Job(t.Context(), job.Name)
	if err != nil || int(saved.Metadata.Generation) != applied {
		t.Errorf("%d changes gave generation %d (%v)", applied, saved.Metadata.Generation, err)
	}
	t.Logf("%d commands ran during the upgrade of %q", applied, strings.Fields(old))
}

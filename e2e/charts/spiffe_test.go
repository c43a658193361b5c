package charts_test

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

const hubSPIFFEID, agentSPIFFEID = "spiffe://vendor.example/hub", "spiffe://customer.example/agent"

// onCSI sees that a Workload API's socket is in a volume of a driver.
func onCSI(t *testing.T, pod corev1.PodSpec, api workload.Config, driver string) {
	t.Helper()
	dir := path.Dir(strings.TrimPrefix(api.Socket, "unix://"))
	if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		return v.CSI != nil && v.CSI.Driver == driver && *v.CSI.ReadOnly &&
			hasMount(pod.Containers[0], corev1.VolumeMount{Name: v.Name, MountPath: dir, ReadOnly: true})
	}) {
		t.Errorf("%q is not in a volume of %s: %+v", api.Socket, driver, pod)
	}
}

func TestTheHubGetsItsWorkloadAPI(t *testing.T) {
	t.Parallel()
	objects := chart{"hub", "minimal"}.render(t, "--set", "spiffe.enabled=true,spiffe.driver=other.example,spiffe.socketName=api.sock,spiffe.id="+hubSPIFFEID)
	file := filepath.Join(t.TempDir(), "hub.yaml")
	if err := os.WriteFile(file, []byte(one[*corev1.ConfigMap](t, objects).Data["hub.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := hub.LoadConfig(file)
	if err != nil || cfg.SPIFFE.ID != hubSPIFFEID || path.Base(cfg.SPIFFE.Socket) != "api.sock" {
		t.Fatalf("%+v, %v", cfg.SPIFFE, err)
	}
	onCSI(t, one[*appsv1.StatefulSet](t, objects).Spec.Template.Spec, cfg.SPIFFE, "other.example")
}

func TestTheAgentGetsItsWorkloadAPIAndNeedsNoRoot(t *testing.T) {
	t.Parallel()
	c := chart{"agent", "minimal"}
	objects := c.render(t, "--set", "hub.trustDomain=,hub.caPin=,join.token=,hub.spiffeID="+hubSPIFFEID+",spiffe.id="+agentSPIFFEID)
	cfg := agentConfig(t, c, objects)
	if cfg.Hub.SPIFFEID != hubSPIFFEID || cfg.SPIFFE.ID != agentSPIFFEID {
		t.Errorf("%+v, %+v", cfg.Hub, cfg.SPIFFE)
	}
	onCSI(t, one[*appsv1.Deployment](t, objects).Spec.Template.Spec, cfg.SPIFFE, "csi.spiffe.io")
	if _, said, err := helm(t, "template", "ww", c.dir(), "-n", c.namespace(), "--set", "hub.address=hub:1,hub.spiffeID=hub"); err == nil || !strings.Contains(said, "spiffeID") {
		t.Errorf("an ID without a scheme: %v: %s", err, said)
	}
}

package kind

import (
	"encoding/json"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Reserved is what the kubelets have given to the pods of a job. A pod reserves no less than any of its init containers.
func (p *Platform) Reserved(t *testing.T, job *framework.Job) (cores, bytes float64) {
	t.Helper()
	var pods corev1.PodList
	text := p.Kubectl(t, job.Spec.Cluster, "get", "pods", "-l", Selector(job.FlinkUID, framework.AllRoles), "-o", "json")
	framework.Must(t, json.Unmarshal([]byte(text), &pods))
	var all int64
	for _, pod := range pods.Items {
		var milli int64
		for _, c := range pod.Status.ContainerStatuses {
			if c.Resources != nil {
				milli += c.Resources.Requests.Cpu().MilliValue()
				bytes += c.Resources.Requests.Memory().AsApproximateFloat64()
			}
		}
		for _, c := range pod.Spec.InitContainers {
			milli = max(milli, c.Resources.Requests.Cpu().MilliValue())
		}
		all += milli
	}
	return float64(all) / 1000, bytes
}

// UseAllCores keeps the cores of a pod's node busy, in a pod with the same image that reserves as much as a process of a new job.
func (p *Platform) UseAllCores(t *testing.T, cluster string, beside Pod) (stop func()) {
	t.Helper()
	image := p.Kubectl(t, cluster, "get", "pod", beside.Name, "-o", "jsonpath={.spec.containers[0].image}")
	const loops = `for core in $(seq $(nproc)); do while :; do :; done & done; wait`
	spec := fmt.Sprintf(`{"spec":{"nodeName":%q,"containers":[{"name":"busy","image":%q,"imagePullPolicy":"Never","command":["sh","-c",%q],`+
		`"resources":{"requests":{"cpu":"500m"}}}]}}`, beside.Node, image, loops)
	inDefault := func(args ...string) { p.Kubectl(t, cluster, append(args, "--namespace", "default")...) }
	inDefault("run", "busy", "--image", image, "--overrides", spec)
	stop = framework.Undo(t, func() { inDefault("delete", "pod", "busy", "--grace-period", "1") })
	inDefault("wait", "pod/busy", "--for", "condition=Ready", "--timeout", "2m")
	return stop
}

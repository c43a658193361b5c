package render

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/waterwheel-io/waterwheel/flink"
)

// allowLowerCPU lets the init containers request only the job's spec.minCpu. A pod reserves at least what each of them requests, and
// that cannot change later. They start no slower, since the pod as a whole has the request of Flink's container.
func (r *rendering) allowLowerCPU(pod *corev1.PodSpec) {
	least, main := flink.MinMilliCPU(r.launch.Annotations), pod.Containers[0].Resources
	isBurstable := main.Requests.Cpu().Cmp(*main.Limits.Cpu()) < 0 // a resize must not change the pod's class of service
	if least == 0 || !r.place.MayLowerCPU || !isBurstable {
		return
	}
	for i := range pod.InitContainers {
		c := &pod.InitContainers[i]
		if isOurs := c.Name == jarLoader || c.Name == PluginLoader; isOurs && c.Resources.Requests.Cpu().MilliValue() > least {
			c.Resources = *c.Resources.DeepCopy()
			c.Resources.Requests[corev1.ResourceCPU] = *resource.NewMilliQuantity(least, resource.DecimalSI)
		}
	}
}

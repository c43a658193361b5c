package render

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Disk is what the owner of a cluster says about the local disks of TaskManagers.
type Disk struct {
	Default      string `yaml:"default"`      // for a job without one; empty: nothing is reserved
	Max          string `yaml:"max"`          // empty: any size
	StorageClass string `yaml:"storageClass"` // of a claim for each pod; empty: the node's ephemeral storage
}

// Disks is the same for decisions.
func (d Disk) Disks() flink.Disks {
	disks := flink.Disks{Kind: flink.DiskOfNode, Default: d.Default, Max: d.Max}
	if d.StorageClass != "" {
		disks.Kind = flink.DiskOfClaim
	}
	return disks
}

// Size is the disk that is reserved for each TaskManager of a spec; zero: none is.
func (d Disk) Size(s flink.Spec) resource.Quantity {
	bytes, _ := flink.ParseMemory(d.Disks().Of(s)) // validated with the spec, or with the agent's configuration
	return *resource.NewQuantity(bytes, resource.BinarySI)
}

// reserveDisk sizes /tmp of a TaskManager's pod, where Flink keeps RocksDB, shuffles and jars.
func (r *rendering) reserveDisk(pod *corev1.PodSpec) {
	size := r.place.Disk.Size(r.launch.Spec)
	if size.IsZero() {
		return
	}
	source := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &size}}
	if class := r.place.Disk.StorageClass; class != "" {
		source = corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{
			Labels: labels(r.launch, r.place.Cluster, TaskManager),
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: &class,
				Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
			},
		}}}
	} else {
		resources := &pod.Containers[0].Resources
		resources.Requests[corev1.ResourceEphemeralStorage], resources.Limits[corev1.ResourceEphemeralStorage] = size, size
	}
	for i := range pod.Volumes {
		if pod.Volumes[i].Name == volumeTmp {
			pod.Volumes[i].VolumeSource = source
		}
	}
}

package failure

import "slices"

// Rows about a pod that the kubelet evicted for its use of the disk.
const (
	DiskFull     = "disk-full"      // Flink's own volume is over its size
	DiskLimit    = "disk-limit"     // the pod is over its limit of ephemeral storage, which the cluster may have set
	NodeDiskFull = "node-disk-full" // the node has too little disk for its pods
	volumeFull   = "volume-full"    // a volume of a pod template is over its size
)

// OfEviction reports whether a pod was evicted for its use of the disk.
func (v Verdict) OfEviction() bool {
	return slices.Contains([]string{DiskFull, DiskLimit, NodeDiskFull, volumeFull}, v.ID)
}

// podRows are about what a pod lacks: any other failure around it follows from that.
var podRows = []Row{
	{
		ID:       DiskFull,
		Texts:    []string{`Usage of EmptyDir volume "tmp" exceeds the limit`},
		Kind:     Transient,
		Sentence: "a pod was evicted because its local disk is full; for a TaskManager, raise spec.taskManager.disk",
	},
	{
		ID:       volumeFull,
		Texts:    []string{"Usage of EmptyDir volume "},
		Kind:     Transient,
		Sentence: "a pod was evicted because a volume of its pod template is full; raise the sizeLimit of that volume",
	},
	{
		ID:       DiskLimit,
		Texts:    []string{"ephemeral local storage usage exceeds the total limit", "exceeded its local ephemeral storage limit"},
		Kind:     Transient,
		Sentence: "a pod was evicted because it used more local disk than it may; for a TaskManager, set or raise spec.taskManager.disk",
	},
	{
		ID:       NodeDiskFull,
		Texts:    []string{"low on resource: ephemeral-storage", "had condition: [DiskPressure]"},
		Kind:     Transient,
		Sentence: "a pod was evicted because its node is short of disk; set spec.taskManager.disk to what the job needs, so that a node reserves it",
	},
	{
		ID: "service-cloud-metadata", Tells: true,
		Texts: []string{
			"169.254.169.254", "metadata.google.internal", "cannot find the metadata server", "access token from metadata server",
		},
		Kind: Transient,
		Sentence: "the job gets no credentials from the cloud's metadata address; give it keys, or in Kubernetes ask the cluster's owner " +
			"to set tenants[].networkPolicy.metadata: true in the agent's chart",
	},
}

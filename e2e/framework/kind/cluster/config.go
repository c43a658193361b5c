package cluster

import (
	"encoding/json"
	"path/filepath"
	"strings"

	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"
)

// where the audit log and its policy are, in the node
const (
	auditNodeDir    = "/var/log/kubernetes/audit"
	auditNodePolicy = "/etc/kubernetes/audit-policy.yaml"
)

// rareStats stops containerd from sampling each container every second. No test reads the rates that follow, and in five nodes on two
// cores the sampling takes processor time from Flink.
const rareStats = `[plugins."io.containerd.cri.v1.runtime"]
stats_collect_period = "1m"
`

func (c *Cluster) policyFile() string { return filepath.Join(c.dir, "audit-policy.yaml") }

// kindConfig is the cluster in kind's words.
func kindConfig(c *Cluster, o Options) *v1alpha4.Cluster {
	node := v1alpha4.Node{
		Role:        v1alpha4.ControlPlaneRole,
		ExtraMounts: []v1alpha4.Mount{{HostPath: c.policyFile(), ContainerPath: auditNodePolicy, Readonly: true}},
	}
	conf := &v1alpha4.Cluster{
		Kind: "Cluster", APIVersion: "kind.x-k8s.io/v1alpha4",
		Name: c.Name,
		// the node built here has a network of its own; kind's comes as an image
		Networking: v1alpha4.Networking{DisableDefaultCNI: builtHere(o.Image)},

		ContainerdConfigPatches: []string{rareStats},
	}
	if o.IPv6 {
		conf.Networking.IPFamily = v1alpha4.IPv6Family
		conf.Networking.APIServerAddress = "127.0.0.1" // not each Docker publishes ports at ::1
	}
	if c.engine.Machine.CgroupV1 {
		conf.KubeadmConfigPatches = []string{"kind: KubeletConfiguration\nfailCgroupV1: false\n"}
	}
	conf.KubeadmConfigPatchesJSON6902 = []v1alpha4.PatchJSON6902{controlPlanePatch()}
	conf.Nodes = []v1alpha4.Node{node}
	for range o.Workers {
		conf.Nodes = append(conf.Nodes, v1alpha4.Node{Role: v1alpha4.WorkerRole})
	}
	return conf
}

// builtHere says whether an image is of the module e2e/offline/node.
func builtHere(image string) bool { return strings.HasPrefix(image, builtName+":") }

// controlPlanePatch makes the API server write an audit log. It adds to the lists of
// kind's configuration; a merge would replace them.
func controlPlanePatch() v1alpha4.PatchJSON6902 {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	type object = map[string]any
	alone := object{"name": "leader-elect", "value": "false"} // on a busy machine they would lose their lease and exit
	ops := []operation{
		{"add", "/controllerManager/extraArgs/-", alone},
		{"add", "/scheduler", object{"extraArgs": []object{alone}}},
	}
	for _, arg := range [][2]string{
		{"audit-policy-file", auditNodePolicy},
		{"audit-log-path", auditNodeDir + "/audit.log"},
		{"audit-log-maxsize", "1024"}, // one file for one test
	} {
		ops = append(ops, operation{"add", "/apiServer/extraArgs/-", object{"name": arg[0], "value": arg[1]}})
	}
	ops = append(ops, operation{"add", "/apiServer/extraVolumes", []object{
		{"name": "audit-policy", "hostPath": auditNodePolicy, "mountPath": auditNodePolicy, "readOnly": true, "pathType": "File"},
		{"name": "audit-log", "hostPath": auditNodeDir, "mountPath": auditNodeDir, "pathType": "DirectoryOrCreate"},
	}})
	patch, err := json.Marshal(ops)
	if err != nil {
		panic(err) // of strings alone
	}
	return v1alpha4.PatchJSON6902{Group: "kubeadm.k8s.io", Version: "v1beta4", Kind: "ClusterConfiguration", Patch: string(patch)}
}

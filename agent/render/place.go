package render

import (
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// Place is what the cluster's owner says about the namespace of a tenant: the
// values of the agent's chart.
type Place struct {
	Namespace string
	Cluster   string // uid of this cluster at the hub; empty: it has not joined

	Images           map[string]string // Flink version ("2.3") → image; spec.image wins
	ImagePullPolicy  corev1.PullPolicy // empty: IfNotPresent
	ImagePullSecrets []string
	Accounts         Accounts
	Credentials      Credentials
	Maven            Mirror `json:",omitzero"`
	TmpSize          string // most that a pod may write to /tmp; empty: DefaultTmpSize
	ClusterUser      bool   // the cluster chooses the user of each pod and refuses others, as OpenShift does

	// CPULimitFactor is by how much a process may exceed its declared CPU while
	// others leave some idle, as a multiple of it: 1 (or 0) not at all, which makes
	// what a job gets the same on a busy and an idle node. A JVM that starts wants
	// far more than one that runs, so small jobs start many times faster with more.
	CPULimitFactor float64
	// CPUBurst raises each lower CPU limit to two cores.
	CPUBurst bool `json:",omitzero"`
	// MayLowerCPU says that the namespace takes pods with any request of CPU.
	MayLowerCPU bool `json:",omitzero"`

	Disk        Disk                `json:",omitzero"`
	JobAccounts map[string]Accounts `json:",omitzero"` // by the names that spec.serviceAccount may have
	JSONLogs    bool                `json:",omitzero"`

	// EvictionGrace is for how many seconds an evicted pod may work on; 0: defaultEvictionGrace.
	EvictionGrace int `json:",omitzero"`

	// IPv6 says that pods reach the API server at an IPv6 address.
	IPv6 bool `json:",omitzero"`

	StateRoot string            // default of spec.stateStorage.root
	Settings  map[string]string // Flink settings that a spec may override
	Lease     config.Lease      // of JobManagers; zero: config.DefaultLease

	Allow []string // what jobs may say of their surroundings, see Allowable; nil: everything

	JobManager  corev1.PodTemplateSpec // what is added to pods, merged by container name; see merge
	TaskManager corev1.PodTemplateSpec

	Agent             Peer     // who may reach REST
	MetricsNamespaces []string // which may reach the metrics' port; empty: all
}

// Accounts are the ServiceAccounts of a run's pods. Empty: DefaultAccounts.
type Accounts struct{ JobManager, TaskManager string }

// Credentials are keys of a Secret in the tenant's namespace that processes of
// Flink get as environment variables of the same names: those of the state
// storage. The Secret itself is read by kubelet alone.
type Credentials struct {
	Secret string   // empty: none, the pods' account has the right itself
	Keys   []string // empty: those of S3
}

// Mirror is the Maven repository that jars come from.
type Mirror struct {
	URL    string // empty: Maven Central
	Secret string // in the tenant's namespace, with the keys username and password; empty: no login
}

// Peer selects the agent's pods.
type Peer struct {
	Namespace string
	Labels    map[string]string
}

// What a place is unless it says otherwise.
const (
	DefaultTmpSize       = flink.UnreservedDisk
	DefaultJobManagerSA  = "waterwheel-jobmanager"
	DefaultTaskManagerSA = "waterwheel-taskmanager"
	PortMetrics          = 9249
	portNameMetrics      = "metrics"
	maxCPULimitFactor    = 100
	portNameREST         = "rest"
)

// withDefaults fills in what is left open.
func (p Place) withDefaults() Place {
	fill(&p.TmpSize, DefaultTmpSize)
	fill(&p.Accounts.JobManager, DefaultJobManagerSA)
	fill(&p.Accounts.TaskManager, DefaultTaskManagerSA)
	if p.ImagePullPolicy == "" {
		p.ImagePullPolicy = corev1.PullIfNotPresent
	}
	if p.CPULimitFactor == 0 {
		p.CPULimitFactor = 1
	}
	if len(p.Credentials.Keys) == 0 {
		p.Credentials.Keys = []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"}
	}
	return p
}

// check refuses a place whose objects would not be what they are meant to be.
func (p Place) check() error {
	switch {
	case p.Namespace == "":
		return errors.New("a namespace is required")
	case p.Agent.Namespace == "" || len(p.Agent.Labels) == 0:
		return errors.New("the labels of the agent's pods are required, to limit access to Flink's REST API")
	}
	if size, err := resource.ParseQuantity(p.TmpSize); err != nil || size.Sign() <= 0 {
		return fmt.Errorf("the size of /tmp is %q: must be a quantity such as %q", p.TmpSize, DefaultTmpSize)
	}
	if f := p.CPULimitFactor; !(f >= 1 && f <= maxCPULimitFactor) {
		return fmt.Errorf("the CPU limit's factor is %g: must be 1 to %d", f, maxCPULimitFactor)
	}
	return nil
}

func fill(field *string, value string) {
	if *field == "" {
		*field = value
	}
}

package agenthealth

import (
	"fmt"
	"time"
)

// Report is an agent's health at one moment. It is never changed once it is shared.
type Report struct {
	ReportedAt   time.Time // by the hub's clock; zero at the agent
	Memory       int64     // resident bytes; 0: not known
	MemoryLimit  int64     // 0: none is known
	Uptime       time.Duration
	RecentStarts *int32         // within the last hour; nil: not known
	SamplerLag   *time.Duration // nil: no sampler runs
	APIRequests  int64          // since the process started
	APIFailures  int64
	Kubernetes   KubernetesVersion
	FailedStart  *FailedStart // nil: the agent has started
}

// KubernetesVersion is that of an API server, without the suffix of its distribution. Zero: not known.
type KubernetesVersion struct{ Major, Minor, Patch uint32 }

// ParseKubernetesVersion reads a version such as v1.34.1-eks-113cf36. Any other text is not known.
func ParseKubernetesVersion(text string) (v KubernetesVersion) {
	if _, err := fmt.Sscanf(text, "v%d.%d.%d", &v.Major, &v.Minor, &v.Patch); err != nil {
		return KubernetesVersion{}
	}
	return v
}

// String is empty if the version is not known.
func (v KubernetesVersion) String() string {
	if v == (KubernetesVersion{}) {
		return ""
	}
	return fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch)
}

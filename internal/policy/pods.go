package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Pods is what the owner of a Kubernetes cluster gives to the pods of one tenant.
type Pods struct {
	ServiceAccounts []string
	MaxDisk         string // empty: any size
}

// CheckSpec refuses an account or a disk that the owner does not give.
func (p Pods) CheckSpec(s flink.Spec) error {
	if account := s.ServiceAccount; account != "" && !slices.Contains(p.ServiceAccounts, account) {
		allows := "is empty"
		if len(p.ServiceAccounts) > 0 {
			allows = "has only [" + shown(strings.Join(p.ServiceAccounts, ", ")) + "]"
		}
		return fmt.Errorf("spec.serviceAccount: %q: the owner of this cluster does not allow it: for this tenant, tenants[].serviceAccounts of the agent's chart %s",
			account, allows)
	}
	if size := s.TaskManager.Disk; !(flink.Disks{Max: p.MaxDisk}).Allows(size) {
		return fmt.Errorf("%s: %q: the owner of this cluster does not allow it: flink.disk.max of the agent's chart is %s", flink.FieldTaskManagerDisk, size, p.MaxDisk)
	}
	return nil
}

// CheckOnHost refuses a service account: the job would run there with other permissions than it asks for.
func CheckOnHost(s flink.Spec) error {
	if s.ServiceAccount != "" {
		return fmt.Errorf("spec.serviceAccount: %q: this cluster is a host, which has no service accounts: remove it, or run the job in Kubernetes", s.ServiceAccount)
	}
	return nil
}

package policy_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

func TestTheHubKnowsEachTenantsAccountsAndTheLargestDisk(t *testing.T) {
	owner := wire.PolicyFromProto(wire.PolicyToProto(policy.Owner{
		Kubernetes: true, ServiceAccounts: map[string][]string{"shop": {"billing", "search"}}, MaxDisk: "100Gi",
	}))
	for _, c := range []struct {
		owner                       policy.Owner
		tenant, account, disk, says string
	}{
		{owner, "shop", "billing", "100Gi", ""},
		{owner, "shop", "admin", "", `spec.serviceAccount: "admin": the owner of this cluster does not allow it: for this tenant, tenants[].serviceAccounts of the agent's chart has only [billing, search]`},
		{owner, "ads", "billing", "", "is empty"},
		{owner, "ads", "", "1Ti", `spec.taskManager.disk: "1Ti": the owner of this cluster does not allow it: flink.disk.max of the agent's chart is 100Gi`},
		{policy.Owner{}, "shop", "billing", "", "this cluster is a host"},
		{policy.Owner{}, "shop", "", "1Ti", ""},
	} {
		spec := flink.Spec{ServiceAccount: c.account, TaskManager: flink.TaskManager{Disk: c.disk}}
		if got := (flink.Observed{Policy: c.owner.For(c.tenant)}).ForbidsSpec(spec); !strings.Contains(got, c.says) || c.says == "" && got != "" {
			t.Errorf("%s, %q, %q: %q, want %q", c.tenant, c.account, c.disk, got, c.says)
		}
	}
	if hidden := owner.Hiding([]string{"shop"}); len(hidden.ServiceAccounts) > 0 || len(owner.ServiceAccounts) != 1 {
		t.Errorf("other tenants see %v; the hub keeps %v", hidden.ServiceAccounts, owner.ServiceAccounts)
	}
}

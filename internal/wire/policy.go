package wire

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/internal/policy"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// PolicyToProto writes the policy of a cluster's owner, without the state roots that the cluster gives to tenants.
func PolicyToProto(o policy.Owner) *flinkv1.OwnerPolicy {
	accounts := map[string]*flinkv1.AllowList{}
	for tenant, names := range o.ServiceAccounts {
		accounts[tenant] = allowListToProto(names)
	}
	return flinkv1.OwnerPolicy_builder{
		ServiceAccounts: accounts, MaxDisk: o.MaxDisk,
		Kubernetes: o.Kubernetes, OwnImages: slices.Clone(o.OwnImages), Allow: allowListToProto(o.Allow),
		Images: allowListToProto(o.Images), Jars: allowListToProto(o.Jars), StateRoots: allowListToProto(o.StateRoots),
		FailureTexts: o.FailureTexts, Logs: o.Logs, FlinkUi: o.FlinkUI, Rows: o.Rows, Window: o.Window, NoWeeklyCheck: o.NoWeeklyCheck,
	}.Build()
}

// PolicyFromProto reads what PolicyToProto wrote.
func PolicyFromProto(p *flinkv1.OwnerPolicy) policy.Owner {
	var accounts map[string][]string
	for tenant, list := range p.GetServiceAccounts() {
		if accounts == nil {
			accounts = map[string][]string{}
		}
		accounts[tenant] = allowListFromProto(list)
	}
	return policy.Owner{
		ServiceAccounts: accounts, MaxDisk: p.GetMaxDisk(),
		Kubernetes: p.GetKubernetes(), OwnImages: slices.Clone(p.GetOwnImages()), Allow: allowListFromProto(p.GetAllow()),
		Images: allowListFromProto(p.GetImages()), Jars: allowListFromProto(p.GetJars()), StateRoots: allowListFromProto(p.GetStateRoots()),
		FailureTexts: p.GetFailureTexts(), Logs: p.GetLogs(), FlinkUI: p.GetFlinkUi(), Rows: p.GetRows(), Window: p.GetWindow(), NoWeeklyCheck: p.GetNoWeeklyCheck(),
	}
}

// A nil list allows everything and an empty one nothing, so both directions keep them apart.
func allowListToProto(list []string) *flinkv1.AllowList {
	if list == nil {
		return nil
	}
	return flinkv1.AllowList_builder{Entries: slices.Clone(list)}.Build()
}

func allowListFromProto(p *flinkv1.AllowList) []string {
	if p == nil {
		return nil
	}
	return append([]string{}, p.GetEntries()...)
}

package admin

import (
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// showPolicy is the policy of a cluster's owner without the entries that concern some tenants; nil: it is not known.
func showPolicy(all *policy.Owner, hiddenTenants []string) *flinkv1.OwnerPolicy {
	if all == nil {
		return nil
	}
	shown := wire.PolicyToProto(all.Hiding(hiddenTenants))
	countHidden := func(list *flinkv1.AllowList, entries []string) {
		if list != nil {
			list.SetHidden(clamp(len(entries) - len(list.GetEntries())))
		}
	}
	countHidden(shown.GetImages(), all.Images)
	countHidden(shown.GetJars(), all.Jars)
	countHidden(shown.GetStateRoots(), all.StateRoots)

	return shown
}

// tenantsHiddenFrom are the tenants in which a caller has no role.
func tenantsHiddenFrom(p access.Principal, view *store.View) (names []string) {
	for _, t := range view.Tenants() {
		if !p.Holds(access.Viewer, t.Name) {
			names = append(names, t.Name)
		}
	}

	return names
}

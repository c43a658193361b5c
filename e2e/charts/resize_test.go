package charts_test

import (
	"slices"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
)

func TestOnlyWhoCanGrantItLetsTheAgentResizePods(t *testing.T) {
	t.Parallel()
	resizes := func(r rbacv1.PolicyRule) bool { return slices.Contains(r.Resources, "pods/resize") }
	for set, want := range map[string]bool{
		"log.level=info": true, "flink.resizePods=null": true, "flink.resizePods=false": false,
		"crd.create=false": false, "crd.create=false,flink.resizePods=true": true,
	} {
		roles := of[*rbacv1.Role](chart{"agent", "minimal"}.render(t, "--set", set))
		if got := slices.ContainsFunc(roles, func(r *rbacv1.Role) bool { return slices.ContainsFunc(r.Rules, resizes) }); got != want {
			t.Errorf("%s: the agent may resize pods: %t", set, got)
		}
	}
}

package charts_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/rbac"
)

func TestOnlyInspectLogsLetsTheAgentReadLogs(t *testing.T) {
	t.Parallel()
	c := chart{"agent", "minimal"}
	for set, want := range map[string]agent.InspectConfig{
		"log.level=info": {}, "inspect.logs=true": {Logs: true}, "inspect.flinkUI=true": {FlinkUI: true}, "inspect.rows=true": {Rows: true},
	} {
		objects := c.render(t, "--set", set)
		if got := agentConfig(t, c, objects).Inspect; got != want {
			t.Errorf("%s: the agent gets %+v", set, got)
		}
		var granted, documented []string
		for _, role := range of[*rbacv1.Role](objects) {
			if slices.ContainsFunc(role.Rules, func(r rbacv1.PolicyRule) bool {
				return slices.Contains(r.Resources, "pods/log") && slices.Equal(r.Verbs, []string{"get"})
			}) {
				granted = append(granted, role.Namespace+"/"+role.Name)
			}
		}
		at := rbac.Installation{Namespace: agentSpace, Tenants: []rbac.TenantPlace{{Name: "default", Namespace: "waterwheel-default"}}, Logs: want.Logs}
		for _, role := range rbac.Roles(at) {
			if cmp.Equal(role.Rules[len(role.Rules)-1], rbac.Logs().Rule()) {
				documented = append(documented, role.Metadata.Namespace+"/"+role.Metadata.Name)
			}
		}
		if !slices.Equal(granted, documented) || (len(granted) == 1) != want.Logs {
			t.Errorf("%s: the chart grants logs in %v, and the table in %v", set, granted, documented)
		}
	}
}

//go:build e2e && kind

package suite

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/agent/rbac"
	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

// What the API server lets the agent do is what `waterwheel-agent rbac` prints, and no more.
func TestHelmGrantsOnlyTheDocumentedRights(t *testing.T) {
	node := kube.Node(setup(t).Clusters[0])
	for namespace, documented := range map[string][]rbac.Rule{
		fleet.AgentNamespace: rbac.Rules(rbac.Agent, rbac.Own), "kube-system": nil,
		fleet.JobNamespace: append(rbac.Rules(rbac.Agent, rbac.Tenant), rbac.Logs().Rule()), // the fleet allows logs
	} {
		review := fmt.Sprintf(`{"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectRulesReview", "spec": {"namespace": %q}}`, namespace)
		out, err := node.KubectlWith(t.Context(), strings.NewReader(review), "create", "--validate=false", "-f", "-", "-o", "jsonpath={.status}", "--as="+agentUser)
		framework.Must(t, err)
		var status struct {
			ResourceRules []rbac.Rule
			Incomplete    bool
		}
		if err := json.Unmarshal([]byte(out), &status); err != nil || status.Incomplete {
			t.Fatalf("the review of %s is incomplete: %s %v", namespace, out, err)
		}
		granted := slices.DeleteFunc(status.ResourceRules, func(r rbac.Rule) bool { // Kubernetes gives these to every account
			return !slices.ContainsFunc(r.Resources, func(name string) bool {
				return !strings.HasPrefix(name, "selfsubject") && name != "clustertrustbundles"
			})
		})
		if diff := cmp.Diff(singleRights(documented), singleRights(granted)); diff != "" {
			t.Errorf("rights in %s (-documented +granted):\n%s", namespace, diff)
		}
	}
}

func singleRights(rules []rbac.Rule) map[[4]string]bool {
	rights := map[[4]string]bool{}
	for _, r := range rules {
		if len(r.ResourceNames) == 0 {
			r.ResourceNames = []string{"*"}
		}
		for _, group := range r.APIGroups {
			for _, resource := range r.Resources {
				for _, name := range r.ResourceNames {
					for _, verb := range r.Verbs {
						rights[[4]string{verb, resource, group, name}] = true
					}
				}
			}
		}
	}
	return rights
}

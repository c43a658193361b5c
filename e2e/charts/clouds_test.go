package charts_test

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

func TestTheValuesOfEachCloudsPageWork(t *testing.T) {
	t.Parallel()
	for _, login := range cloudpages.All() {
		t.Run(login.Page+"/"+login.Heading, func(t *testing.T) {
			objects := chart{"agent", "minimal"}.render(t, login.HelmArgs(t, "../..")...)
			file := filepath.Join(t.TempDir(), "agent.yaml")
			text := one[*appsv1.Deployment](t, objects).Spec.Template.Annotations["waterwheel.dev/config"]
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := agent.LoadConfig(file); err != nil {
				t.Errorf("the agent refuses its file: %v", err)
			}
			policy := tenantPolicy(t, objects)
			if login.Source != "" && !reaches(policy, login.Source) {
				t.Errorf("jobs cannot reach %s: %+v", login.Source, policy.Spec.Egress)
			}
			if login.Source != cloudpages.MetadataAddress && reaches(policy, cloudpages.MetadataAddress) {
				t.Errorf("jobs get the permissions of their node, which this login does not need: %+v", policy.Spec.Egress)
			}
		})
	}
}

func TestEachSourceOfCredentialsCanBeReachedBesideEgressRules(t *testing.T) {
	t.Parallel()
	const gkeMetadataServer = "169.254.169.252"
	c := chart{"agent", "minimal"}
	open := tenantPolicy(t, c.render(t, "--set-json", `tenants=[{"name":"shop","networkPolicy":{"metadata":true,"egress":[{"ports":[{"port":9092}]}]}}]`))
	for _, source := range []string{cloudpages.MetadataAddress, cloudpages.PodIdentityAddress, gkeMetadataServer} {
		if !reaches(open, source) {
			t.Errorf("with metadata: true, jobs cannot reach %s", source)
		}
	}
}

func TestEachBlockOfValuesOnACloudsPageIsTested(t *testing.T) {
	t.Parallel()
	logins := map[string]int{}
	for _, login := range cloudpages.All() {
		logins[login.Page]++
	}
	for page, n := range logins {
		text, err := os.ReadFile(filepath.Join("../../docs/operations", page))
		if blocks := strings.Count(string(text), "```yaml"); err != nil || blocks != 1+n {
			t.Errorf("%s has %d blocks of values, and e2e/internal/cloudpages knows its top and %d logins: %v", page, blocks, n, err)
		}
	}
}

func tenantPolicy(t *testing.T, objects []object) *networkingv1.NetworkPolicy {
	t.Helper()
	return one[*networkingv1.NetworkPolicy](t, slices.DeleteFunc(slices.Clone(objects), func(o object) bool {
		return o.meta.GetName() != "waterwheel-tenant"
	}))
}

// reaches reports whether pods under a policy may connect to port 80 of an address.
func reaches(p *networkingv1.NetworkPolicy, address string) bool {
	contains := func(cidr string) bool { return netip.MustParsePrefix(cidr).Contains(netip.MustParseAddr(address)) }
	return slices.ContainsFunc(p.Spec.Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
		port := len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool { return p.Port.IntValue() == 80 })
		to := len(rule.To) == 0 || slices.ContainsFunc(rule.To, func(to networkingv1.NetworkPolicyPeer) bool {
			return to.IPBlock != nil && contains(to.IPBlock.CIDR) && !slices.ContainsFunc(to.IPBlock.Except, contains)
		})
		return port && to
	})
}

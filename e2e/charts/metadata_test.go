package charts_test

import (
	"slices"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
)

// metadataAddress gives a pod the rights of its node, on AWS, Azure and Google Cloud.
const metadataAddress = "169.254.169.254/32"

// reachesMetadata reports whether pods under a policy may connect to the metadata address, which answers at port 80.
func reachesMetadata(p *networkingv1.NetworkPolicy) bool {
	return slices.ContainsFunc(p.Spec.Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
		port := len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool { return p.Port.IntValue() == 80 })
		to := len(rule.To) == 0 || slices.ContainsFunc(rule.To, func(to networkingv1.NetworkPolicyPeer) bool {
			return to.IPBlock != nil && slices.Contains([]string{"0.0.0.0/0", metadataAddress}, to.IPBlock.CIDR) && !slices.Contains(to.IPBlock.Except, metadataAddress)
		})
		return port && to
	})
}

func TestJobsReachTheCloudsMetadataOnlyIfThatWasAllowed(t *testing.T) {
	t.Parallel()
	const egress, gke = "tenants[0].networkPolicy.egress[0].ports[0].port=9092", `iam\.gke\.io/gcp-service-account=a@b`
	for set, want := range map[string]bool{
		egress: false,
		egress + ",tenants[0].networkPolicy.metadata=true":                                      true,
		egress + ",tenants[0].serviceAccountAnnotations." + gke:                                 true,
		"tenants[0].serviceAccounts[0].name=a,tenants[0].serviceAccounts[0].annotations." + gke: true,
		"clusterName=eu-1":                       false,
		"tenants[0].networkPolicy.metadata=true": true,
		`tenants[0].serviceAccountAnnotations.iam\.gke\.io/gcp-service-account=a@b`:                                         true,
		`tenants[0].serviceAccountAnnotations.iam\.gke\.io/gcp-service-account=a@b,tenants[0].networkPolicy.metadata=false`: false,
	} {
		for _, p := range of[*networkingv1.NetworkPolicy](chart{"agent", "minimal"}.render(t, "--set", "tenants[0].name=shop,"+set)) {
			if p.Name == "waterwheel-tenant" && reachesMetadata(p) != want {
				t.Errorf("--set %s: jobs reach it: %v\n%+v", set, !want, p.Spec.Egress)
			}
		}
	}
}

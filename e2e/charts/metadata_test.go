package charts_test

import (
	"testing"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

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
			if p.Name == "waterwheel-tenant" && reaches(p, cloudpages.MetadataAddress) != want {
				t.Errorf("--set %s: jobs reach it: %v\n%+v", set, !want, p.Spec.Egress)
			}
		}
	}
}

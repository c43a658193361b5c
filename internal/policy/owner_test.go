package policy_test

import (
	"reflect"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

func TestReportedListsHaveNoLoginsAndAllowTheSame(t *testing.T) {
	t.Parallel()
	lists := policy.Lists{
		Images: []string{policy.Any}, StateRoots: []string{},
		Jars: []string{"https://token@repo.example.org/a", "https://me:word@repo.example.org/b?key=1", "connectors"},
	}
	want := policy.Lists{StateRoots: []string{}, Jars: []string{"https://repo.example.org/a", "https://repo.example.org/b", "connectors"}}
	if got := lists.WithoutLogins(); !reflect.DeepEqual(got, want) {
		t.Fatalf("got %#v, want %#v", got, want)
	}
	for uri, allowed := range map[string]bool{"https://repo.example.org/a/1.jar": true, "https://repo.example.org/b/1.jar": true, "https://repo.example.org/c/1.jar": false} {
		for _, l := range []policy.Lists{lists, want} {
			if err := of(l).CheckSpec(flink.Spec{Jar: flink.Jar{URI: uri}}); (err == nil) != allowed {
				t.Errorf("%s by %v: %v", uri, l.Jars, err)
			}
		}
	}
}

func TestEntriesOfOtherTenantsAreHidden(t *testing.T) {
	t.Parallel()
	o := policy.Owner{
		Images: []string{"registry.example.org/shop"}, StateRoots: []string{"s3://all/shop", "s3://all/ads", "s3://tills/old"},
		TenantRoots: map[string]string{"shop": "s3://tills"},
	}
	want := policy.Lists{Images: []string{}, StateRoots: []string{"s3://all/ads"}}
	if got := o.Hiding([]string{"shop"}).Lists; !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

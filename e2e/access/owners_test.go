package access

import (
	"strings"
	"testing"
)

func TestATenantRunsTheClustersThatOnlyItOwns(t *testing.T) {
	v := newVendor(t)
	v.customer("acme")
	v.customer("globex")
	v.must(v.root, "cluster invite acme-2 --tenants acme")
	admin, operator := v.token(v.root, "boss", "--tenant acme --role admin"), v.token(v.root, "ci", "--tenant acme --role operator")
	v.must(operator, "apply -f "+v.manifest("shop", "cluster: acme-1"))

	v.says(admin, "cordon acme-1", "cordoned")
	v.says(admin, "uncordon acme-1", "uncordoned")
	v.says(admin, "drain acme-1 --to acme-2 --dry-run", "shop")
	v.must(admin, "drain acme-1 --to acme-2 --wait=false")
	v.refused(admin, "failover acme-1 --to acme-2", "--confirm-it-is-down")
	v.refused(operator, "cordon acme-1", "admin of the cluster's only tenant")
	v.refused(admin, "cluster label acme-1 zone=a", "only an operator of the hub")
	for _, line := range []string{"cordon globex-1", "drain acme-1 --to globex-1", "failover globex-1"} {
		foreign := v.refused(admin, line, "")
		if none := v.refused(admin, strings.ReplaceAll(line, "globex", "globey"), ""); strings.ReplaceAll(none, "globey", "globex") != foreign {
			t.Errorf("%s tells what exists:\n%s\n%s", line, foreign, none)
		}
	}

	v.must(admin, "cordon acme-2")
	v.must(v.root, "cluster tenants acme-2 --add globex")
	v.refused(admin, "uncordon acme-2", "also serves other tenants")
	seen := v.says(admin, "describe cluster acme-2", "acme (shared with 1 other tenant)") + v.says(admin, "audit", "shared with 1 other tenant")
	for _, verb := range []string{"cluster.invite", "cluster.update", "cluster.drain"} {
		v.says(admin, "audit", verb)
	}
	if strings.Contains(seen, "globex") {
		t.Errorf("acme sees the other tenant:\n%s", seen)
	}
	other := v.token(v.root, "boss", "--tenant globex --role admin")
	if seen := v.says(other, "audit", "acme-2") + v.must(other, "describe cluster acme-2"); strings.Contains(seen, "token/acme") || strings.Contains(seen, "acme-1") {
		t.Errorf("globex sees the other tenant:\n%s", seen)
	}
	v.must(v.root, "cluster tenants acme-2 --remove globex")
	v.says(other, "audit", "no longer a cluster of tenant globex")
}

func TestATenantGivesRolesWithoutARestart(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	v.customer("acme")
	v.customer("globex")
	admin, ann := v.token(v.root, "boss", "--tenant acme --role admin"), p.login(v, "ann")
	v.refused(ann, "get jobs --tenant acme", "no role")

	v.says(admin, "role grant operator --user ann@example.org", "user/ann@example.org is operator of tenant acme")
	v.must(ann, "apply --tenant acme -f "+v.manifest("shop", "cluster: acme-1"))
	v.says(p.login(v, "ann"), "get jobs", "shop")
	v.says(admin, "role list", "token/acme/boss")
	v.refused(ann, "role grant admin --user ann@example.org --tenant acme", "needs the role admin")
	v.refused(admin, "role grant viewer --group everybody --tenant globex", "needs the role admin")
	v.refused(admin, "role grant opertor --group ann", `did you mean "operator"`)

	v.must(v.root, "role grant viewer --group everybody --tenant globex")
	v.says(p.login(v, "ann"), "whoami", "Tenant:   default") // no tenant can draw the work of a person to itself
	v.says(p.login(v, "acme-viewer"), "whoami", "Tenant:   acme")

	v.stop()
	v.start()
	v.says(ann, "get jobs --tenant acme", "shop")
	v.must(admin, "role revoke --user ann@example.org")
	v.refused(ann, "get jobs --tenant acme", "needs the role viewer")
	v.refused(admin, "role revoke --group acme-viewer", "access.oidc.roles")
	v.says(admin, "audit", "role.revoke")
}

func TestADeletedTenantLeavesNothingToTheNextOfItsName(t *testing.T) {
	v := newVendor(t, newProvider(t).trusted)
	v.customer("acme")
	old := v.token(v.root, "boss", "--tenant acme --role admin")
	v.must(old, "apply -f "+v.manifest("shop", "cluster: acme-1"))
	v.must(old, "role grant admin --user ann@example.org")

	v.refused(old, "tenant delete acme", "admin of the hub")
	v.refused(v.root, "tenant delete default", "must be another tenant")
	v.refused(v.root, "tenant delete acme", "waterwheel get jobs --tenant acme")
	v.must(old, "delete job shop")
	v.refused(v.root, "tenant delete acme", "waterwheel cluster remove acme-1")
	v.must(v.root, "cluster remove acme-1")
	v.says(v.root, "tenant delete acme", "tenant/acme deleted")

	v.must(v.root, "tenant create acme")
	v.refused(old, "whoami", "revoked")
	next := v.token(v.root, "next", "--tenant acme --role admin")
	for _, line := range []string{"audit", "get jobs --deleted", "role list", "token list"} {
		if out := v.must(next, line); strings.Contains(out, "shop") || strings.Contains(out, "ann@") || strings.Contains(out, "boss") {
			t.Errorf("%s shows the earlier tenant:\n%s", line, out)
		}
	}
	v.says(v.root, "audit --all-tenants", "acme/shop")
}

package store

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

// keepRestrictions takes from the previous store what people have forbidden there: no agent returns that, and to lose it lets
// somebody in again. A row that only the previous store has changed is as it was there. Of a row that both have changed, the
// stricter parts count.
func (t *Txn) keepRestrictions(f fork) {
	t.keepDeletions(f)
	t.keepRevocations(f)
	t.keepRoles(f)
	t.keepQuotas(f)
	t.keepClusters(f)
	if f.changedIn(f.previous, tableAuthority, authorityKey) && !f.changedIn(f.own, tableAuthority, authorityKey) {
		t.PutAuthority(f.previous.Authority())
	}
}

// keepDeletions ends the tokens, sessions and webhooks that the previous store had, and has no more.
func (t *Txn) keepDeletions(f fork) {
	wasDeleted := func(table, key string) bool { return !f.previous.has(table, key) && !f.changedIn(f.own, table, key) }
	for _, token := range t.ServiceTokens() {
		if wasDeleted(tableServiceTokens, token.Hash) {
			t.DeleteServiceToken(token.Hash)
		}
	}
	for _, browser := range t.Browsers() {
		if wasDeleted(tableBrowsers, browser.Hash) {
			t.DeleteBrowser(browser.Hash)
		}
	}
	for _, own := range t.Webhooks() {
		previous, _ := f.previous.Webhook(own.Tenant, own.Name)
		if previous.ID != own.ID && !f.changedIn(f.own, tableWebhooks, key(own.Tenant, own.Name)) {
			t.DeleteWebhook(own.Tenant, own.Name)
		}
	}
}

func (t *Txn) keepRevocations(f fork) {
	for _, previous := range f.previous.Admins() {
		own, _ := t.Admin(previous.Name)
		onlyChangedThere := f.changedIn(f.previous, tableAdmins, previous.Name) && !f.changedIn(f.own, tableAdmins, previous.Name)
		revokedLater := previous.Revoked != nil && (own.Revoked == nil || own.Revoked.At.Before(previous.Revoked.At))
		if onlyChangedThere || revokedLater {
			t.PutAdmin(previous)
		}
	}
	for _, previous := range values[SignOut](rowsUnder(f.previous.txn, tableSignOuts, indexID, "")) {
		if own, _ := t.SignOut(previous.Name); own.At.Before(previous.At) {
			t.PutSignOut(previous)
		}
	}
}

// keepRoles takes away and lowers the roles that the previous store has taken away or lowered.
func (t *Txn) keepRoles(f fork) {
	for _, own := range values[RoleBinding](rowsUnder(t.txn, tableRoles, indexID, "")) {
		switch previous, kept := f.previous.RoleBinding(own.Tenant, own.Subject); {
		case f.changedIn(f.own, tableRoles, key(own.Tenant, own.Subject)):
		case !kept:
			t.DeleteRoleBinding(own.Tenant, own.Subject)
		case !previous.Role.Includes(own.Role):
			t.PutRoleBinding(previous)
		}
	}
}

func (t *Txn) keepQuotas(f fork) {
	for _, previous := range f.previous.Tenants() {
		own, known := t.Tenant(previous.Name)
		if !known {
			own = Tenant{Name: previous.Name, HealingRules: previous.HealingRules, Since: t.revision}
		}
		ownIsNewer := f.changedIn(f.own, tableTenants, own.Name) && own.Quota != flink.Quota{}
		if own.Quota != previous.Quota && f.changedIn(f.previous, tableTenants, own.Name) && !ownIsNewer {
			own.Quota = previous.Quota
			t.PutTenant(own)
		}
	}
}

// keepClusters keeps removals first, because they free names.
func (t *Txn) keepClusters(f fork) {
	var remaining []Cluster
	for _, previous := range f.previous.Clusters() {
		switch {
		case !f.changedIn(f.previous, tableClusters, previous.UID):
		case previous.State == ClusterRemoved:
			t.keepRemoval(f, previous)
		default:
			remaining = append(remaining, previous)
		}
	}
	for _, previous := range remaining {
		t.keepCluster(f, previous)
	}
}

func (t *Txn) keepRemoval(f fork, removed Cluster) {
	if own, _ := t.Cluster(removed.UID); own.State == ClusterRemoved {
		return
	}
	// With the time of the removal, a later cluster of that name would inherit the jobs again, as this store has them.
	removed.RemovedAt, removed.Recovery = t.now, Recovery{Unconfirmed: true}
	t.PutCluster(removed)
	for _, token := range t.TokensOf(removed.UID) {
		t.DeleteToken(token.Hash)
	}
	for _, uid := range t.JobsOf(removed.UID) {
		j, _ := t.Job(uid)
		if a, _ := f.previous.Assignment(uid); a.ClusterUID != removed.UID && !j.Moving() { // no agent will say that it left
			j.Unclear = recovery.Missing
			t.PutJob(j)
		}
	}
}

// keepCluster keeps the cordon and the tenants of a cluster, and which agent it has.
func (t *Txn) keepCluster(f fork, previous Cluster) {
	c, known := t.Cluster(previous.UID)
	namesake, nameTaken := t.ClusterByName(previous.Name)
	switch {
	case c.State == ClusterRemoved, nameTaken && namesake.UID != previous.UID:
		return
	case !known && previous.State == ClusterInvited: // its token is lost
		return
	case f.changedIn(f.own, tableClusters, c.UID):
		c.Cordoned = c.Cordoned || previous.Cordoned
		if c.TenantsAt.Before(previous.TenantsAt) {
			c.Tenants, c.TenantsAt = previous.Tenants, previous.TenantsAt
		}
	default:
		previous.Recovery = c.Recovery
		if c = previous; c.SPIFFEID != "" {
			t.Bind(c.SPIFFEID, c.UID)
		}
	}
	t.PutTenantsOf(c)
}

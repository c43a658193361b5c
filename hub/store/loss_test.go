package store

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

func allowAll(txn *Txn) {
	txn.PutTenant(Tenant{Name: "acme"})
	txn.PutAdmin(Admin{Name: "bob"})
	txn.PutServiceToken(ServiceToken{Hash: "old", Name: "old"})
	txn.PutBrowser(Browser{Hash: "session"})
	txn.PutRoleBinding(RoleBinding{Tenant: "acme", Subject: "user/ann", Role: "admin"})
	txn.PutWebhook(Webhook{Tenant: "acme", Name: "chat", ID: "1"})
	txn.PutCluster(Cluster{UID: "c1", Name: "north", State: ClusterJoined})
	txn.PutCluster(Cluster{UID: "c2", Name: "south", State: ClusterJoined})
}

func forbidAll(txn *Txn) {
	txn.PutTenant(Tenant{Name: "acme", Quota: flink.Quota{Jobs: 3}})
	txn.PutAdmin(Admin{Name: "bob", Revoked: &Revocation{At: txn.Now()}})
	txn.PutSignOut(SignOut{Name: "eve", At: txn.Now()})
	txn.DeleteServiceToken("old")
	txn.DeleteBrowser("session")
	txn.DeleteRoleBinding("acme", "user/ann")
	txn.DeleteWebhook("acme", "chat")
	txn.PutCluster(Cluster{UID: "c1", Name: "north", State: ClusterRemoved, Banned: true})
	txn.PutCluster(Cluster{UID: "c2", Name: "south", State: ClusterJoined, Cordoned: true, Tenants: []string{"acme"}, TenantsAt: txn.Now()})
	txn.PutCluster(Cluster{UID: "c3", Name: "north", State: ClusterJoined})
}

const (
	allAllowed   = "quota 0, bob true, eve true, old token true, sessions 1, roles 1, webhooks 1, north c1, south cordoned false for []"
	allForbidden = "quota 3, bob false, eve false, old token false, sessions 0, roles 0, webhooks 0, north c3, south cordoned true for [acme]"
)

func restrictionsIn(v View) string {
	acme, _ := v.Tenant("acme")
	bob, _ := v.Admin("bob")
	_, signedOut := v.SignOut("eve")
	_, token := v.ServiceToken("old")
	north, _ := v.ClusterByName("north")
	south, _ := v.ClusterByName("south")
	return fmt.Sprintf("quota %d, bob %t, eve %t, old token %t, sessions %d, roles %d, webhooks %d, north %s, south cordoned %t for %v",
		acme.Quota.Jobs, bob.Revoked.Allows("1"), !signedOut, token, len(v.Browsers()), len(v.RoleBindingsIn("acme")), len(v.Webhooks()),
		north.UID, south.Cordoned, south.Tenants)
}

// branchOf is a copy of the store in dir after some more writes; an empty dir: a new store.
func branchOf(t *testing.T, dir string, writes ...func(*Txn)) string {
	t.Helper()
	branch := t.TempDir()
	if dir != "" {
		copyFiles(t, dir, branch)
	}
	s := start(t, Options{Dir: branch, Init: dir == ""})
	defer s.stop(t)
	for _, write := range writes {
		s.write(t, write)
	}
	return branch
}

func TestALossKeepsTheRestrictionsOfThePreviousStore(t *testing.T) {
	backup := branchOf(t, "", allowAll)
	forbidding := branchOf(t, backup, forbidAll)
	newToken := func(txn *Txn) { txn.PutServiceToken(ServiceToken{Hash: "new", Name: "new"}) }
	renewAll := func(txn *Txn) {
		txn.PutTenant(Tenant{Name: "acme"})
		txn.PutAdmin(Admin{Name: "bob", Serial: "2"})
		for _, c := range txn.Clusters() {
			txn.PutCluster(c)
		}
	}
	lostUnkept := func(txn *Txn) { txn.RecordLoss(recovery.Restored, nil) }
	for name, c := range map[string]struct {
		own, previous string
		want          string
		kept          bool
	}{
		"the previous store went on":     {backup, forbidding, allForbidden, true},
		"both went on":                   {branchOf(t, backup, newToken, renewAll), forbidding, allForbidden, true},
		"the previous store is the same": {backup, backup, allAllowed, true},
		"the previous store is older":    {forbidding, backup, allForbidden, false},
		"it had lost changes too":        {backup, branchOf(t, backup, lostUnkept, forbidAll), allForbidden, false},
		"it is another store":            {backup, branchOf(t, "", allowAll, forbidAll), allAllowed, false},
	} {
		t.Run(name, func(t *testing.T) {
			previous, err := Peek(t.Context(), c.previous)
			if err != nil {
				t.Fatal(err)
			}
			var hadNew bool
			after, err := Peek(t.Context(), branchOf(t, c.own, func(txn *Txn) {
				_, hadNew = txn.ServiceToken("new")
				txn.RecordLoss(recovery.Restored, previous)
			}))
			if err != nil {
				t.Fatal(err)
			}
			if got := restrictionsIn(*after); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if _, hasNew := after.ServiceToken("new"); hasNew != hadNew {
				t.Error("a token that the previous store never had counts as revoked")
			}
			if loss := after.Loss(); !loss.IsRecent(time.Now()) || loss.KeptUntil.IsZero() == c.kept {
				t.Errorf("the loss is %+v; want kept: %t", loss, c.kept)
			}
		})
	}
}

func TestPeekRefusesADamagedStoreAndLeavesNothing(t *testing.T) {
	dir := branchOf(t, "", allowAll)
	alter(t, filepath.Join(dir, rowsFile), flip(t, "north"))
	before, _ := os.ReadDir(dir)
	view, err := Peek(t.Context(), dir)
	if after, _ := os.ReadDir(dir); view != nil || err == nil || len(after) != len(before) {
		t.Errorf("got %v, %v; the directory has %v, and had %v", view, err, after, before)
	}
}

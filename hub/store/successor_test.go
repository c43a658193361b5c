package store

import (
	"testing"
	"time"
)

func TestWhoSucceedsARemovedCluster(t *testing.T) {
	type clusters struct{ old, next, third Cluster }
	removal, acme := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), []string{"acme"}
	for name, test := range map[string]struct {
		change   func(*clusters)
		succeeds bool
	}{
		"both are open":                     {func(*clusters) {}, true},
		"the tenant owns both":              {func(c *clusters) { c.old.Tenants, c.next.Tenants = acme, acme }, true},
		"the tenant owns the new one":       {func(c *clusters) { c.next.Tenants = acme }, true},
		"the tenant owned only the old one": {func(c *clusters) { c.old.Tenants = acme }, false},
		"the tenant owns a third one":       {func(c *clusters) { c.third.Tenants = acme }, false},
		"another tenant owns the new one":   {func(c *clusters) { c.next.Tenants = []string{"other"} }, false},
		"the new one is only invited":       {func(c *clusters) { c.next.State = ClusterInvited }, false},
		"the new one is removed too":        {func(c *clusters) { c.next.State = ClusterRemoved }, false},
		"the new one has another name":      {func(c *clusters) { c.next.Name = "west" }, false},
		"the new one is from before":        {func(c *clusters) { c.next.CreatedAt = removal.Add(-time.Hour) }, false},
		"the old one is not removed":        {func(c *clusters) { c.old = c.next }, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t, Options{Dir: t.TempDir(), Init: true, faults: unsynced})
			defer s.stop(t)
			c := clusters{
				old:   Cluster{UID: "old", Name: "north", State: ClusterRemoved, RemovedAt: removal},
				next:  Cluster{UID: "next", Name: "north", State: ClusterJoined, CreatedAt: removal.Add(time.Hour)},
				third: Cluster{UID: "third", Name: "south", State: ClusterJoined},
			}
			test.change(&c)
			s.write(t, func(txn *Txn) {
				txn.PutCluster(c.old)
				txn.PutCluster(c.next)
				txn.PutCluster(c.third)
			})
			if got, ok := s.View().Successor(c.old, "acme"); ok != test.succeeds || ok != (got.UID == "next") {
				t.Errorf("the successor is %q, %t; want one: %t", got.UID, ok, test.succeeds)
			}
		})
	}
}

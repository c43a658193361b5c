package store

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestNoOrderIsSavedForAClusterOfOtherTenants(t *testing.T) {
	s := start(t, Options{Dir: t.TempDir(), Init: true, faults: unsynced})
	defer s.stop(t)
	s.write(t, func(txn *Txn) {
		txn.PutCluster(Cluster{UID: "theirs", Name: "theirs", Tenants: []string{"default2"}})
		putJob(txn, "open", "j", "clicks", 1)
	})
	for name, order := range map[string]FeedRow{
		"a job":                      {UID: "j"},
		"a job under another tenant": {UID: "j", Tenant: "default2"},
		"an offered job":             {UID: "k", Tenant: "default"},
		"a job of an unknown tenant": {UID: "k"},
	} {
		order.ClusterUID, order.Body = "theirs", []byte("spec")
		_, err := s.Write(t.Context(), who, func(txn *Txn) error { txn.PutOrder(order); return nil })
		if _, saved := s.Order("theirs", order.UID); saved || !errors.Is(err, ErrNotServed) {
			t.Errorf("%s: saved %t, %v", name, saved, err)
		}
	}
	s.write(t, func(txn *Txn) {
		txn.PutOrder(FeedRow{ClusterUID: "theirs", UID: "j", Deleted: true, Body: []byte("spec")})
	})
	if order, saved := s.Order("theirs", "j"); !saved || !order.Deleted || len(order.Body) > 0 {
		t.Errorf("the tombstone is %+v, want one without a body", order)
	}
}

func TestAClusterIsClosedOnlyWithoutJobsOfOthers(t *testing.T) {
	s := start(t, Options{Dir: t.TempDir(), Init: true, faults: unsynced})
	defer s.stop(t)
	c := Cluster{UID: "c", Name: "c"}
	s.write(t, func(txn *Txn) {
		txn.PutTenant(Tenant{Name: "acme"})
		txn.PutCluster(c)
		for i := range 12 { // they only stand by in c
			uid := fmt.Sprintf("j%02d", i)
			putJob(txn, "elsewhere", uid, uid, 1)
			txn.PutOrder(FeedRow{ClusterUID: "c", UID: uid, Body: []byte("spec")})
		}
	})
	closeIt := func() error {
		_, err := s.Write(t.Context(), who, func(txn *Txn) error {
			_, err := txn.ChangeTenants(c, []string{"acme"})
			return err
		})
		return err
	}
	if err := closeIt(); !errors.Is(err, ErrForeignJobs) || !strings.Contains(err.Error(), "default/j09 and 2 more") {
		t.Errorf("with live orders: %v", err)
	}
	s.write(t, func(txn *Txn) {
		for _, order := range txn.ordersOf("c") {
			order.Deleted = true
			txn.PutOrder(order)
		}
	})
	if err := closeIt(); err != nil {
		t.Fatalf("with tombstones: %v", err)
	}
	if order, saved := s.Order("c", "j00"); !saved || len(order.Body) > 0 {
		t.Errorf("the tombstone is %+v, want one without a body", order)
	}
}

package store

import (
	"fmt"
	"slices"
	"testing"
)

func searchAll(t *testing.T, s *Store, f AuditFilter) (details []string) {
	t.Helper()
	for before := Revision(0); ; {
		found, next, err := s.SearchAudit(f, before, 3)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range found {
			details = append(details, r.Detail)
		}
		if before = next; next == 0 {
			return details
		}
	}
}

func TestABusyTenantPushesOutOnlyItsOwnAuditRecords(t *testing.T) {
	options := Options{Dir: t.TempDir(), Init: true, faults: unsynced}
	options.faults.auditLimits = auditLimits{chain: 20, archived: 10, batch: 5}
	s := start(t, options)
	record := func(a Audit, change func(*Txn)) {
		a.Who = "ann"
		if _, err := s.Write(t.Context(), a, func(txn *Txn) error { txn.auditOnly = true; change(txn); return nil }); err != nil {
			t.Fatal(err)
		}
	}
	record(Audit{Verb: "admin.issue", Detail: "of the hub"}, func(*Txn) {})
	record(Audit{Verb: "job.apply", Object: "quiet/clicks", Detail: "of its job"}, func(*Txn) {})
	record(Audit{Verb: "cluster.update", Object: "north", Detail: "of its cluster"}, func(txn *Txn) {
		txn.PutCluster(Cluster{UID: "c1", Name: "north", Tenants: []string{"quiet"}})
	})
	var busy []string
	for i := range 102 {
		busy = slices.Insert(busy, 0, fmt.Sprint(i))
		record(Audit{Verb: "console.link", Tenant: "busy", Detail: busy[0]}, func(*Txn) {})
		if err := s.archiveAudit(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	s.stop(t)
	options.Init = false
	s = start(t, options)
	defer s.stop(t)

	for tenant, want := range map[string][]string{
		"quiet": {"of its cluster", "of its job"},
		"busy":  busy[:30],
		"":      append(slices.Clone(busy[:20]), "of its cluster", "of the hub"),
	} {
		if got := searchAll(t, s.Store, AuditFilter{Tenant: tenant}); !slices.Equal(got, want) {
			t.Errorf("tenant %q has %v, want %v", tenant, got, want)
		}
	}
	if rows, err := s.backend.read(tableAuditArchive, keysUnder("record")); err != nil || len(rows) != 14 {
		t.Errorf("the archive has %d records, want 14: %v", len(rows), err)
	}
}

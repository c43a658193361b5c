package store

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// logged saves n audit records in few commits. of says what each is.
func logged(t *testing.T, n int, of func(rev int) Audit) *Store {
	t.Helper()
	s := mustOpen(t, Options{Dir: t.TempDir(), Init: true, faults: unsynced})
	t.Cleanup(func() { s.Close() })
	for rev := 1; rev <= n; rev++ {
		r := request{ctx: t.Context(), audit: of(rev), reply: make(chan reply, 1), fn: func(txn *Txn) error {
			txn.PutTenant(Tenant{Name: "default"})
			return nil
		}}
		if s.requests <- r; rev%maxGroup == 0 || rev == n {
			if err := s.commit(<-s.requests); err != nil {
				t.Fatal(err)
			}
		}
	}
	return s
}

func TestASearchOfTheAuditLogIsBoundedAndContinues(t *testing.T) {
	const n = auditSearched + 500
	at := func(rev int) time.Time { return time.Unix(int64(rev), 0) }
	s := logged(t, n, func(rev int) Audit {
		if rev == 7 || rev == n-auditChunk || rev == n-auditChunk+1 {
			return Audit{At: at(rev), Who: "user/ann", Verb: "job.apply", Object: "acme/clicks"}
		}
		return Audit{At: at(rev), Who: "user/joann", Verb: "job.apply", Object: "acme2/clicks"}
	})
	for name, f := range map[string]AuditFilter{"tenant": {Tenant: "acme"}, "job": {Tenant: "acme", Job: "clicks"}, "person": {Who: "ann"}} {
		found, next, err := s.SearchAudit(f, 0, 100)
		if err != nil || len(found) != 2 || next != n+1-auditSearched {
			t.Fatalf("by %s: %d records, next %d, %v", name, len(found), next, err)
		}
		if found, next, err = s.SearchAudit(f, next, 100); err != nil || len(found) != 1 || found[0].Revision != 7 || next != 0 {
			t.Errorf("by %s, second page: %v, next %d, %v", name, found, next, err)
		}
	}
	found, next, err := s.SearchAudit(AuditFilter{Since: at(n - 5), Until: at(n - 1)}, 0, 100)
	if err != nil || len(found) != 4 || found[0].Revision != n-2 || next != 0 {
		t.Errorf("by time: %v, next %d, %v", found, next, err)
	}
}

func TestASearchOfTheAuditLogNoticesAChangedRecord(t *testing.T) {
	s := logged(t, 5, func(int) Audit { return who })
	rows, err := s.backend.read(tableAudit, oneKey(string(be8(Revision(3)))))
	if err != nil {
		t.Fatal(err)
	}
	rev, r, err := decodeRow(rows[0])
	if err != nil {
		t.Fatal(err)
	}
	r.Header = []byte(strings.Replace(string(r.Header), "admin/test", "admin/fake", 1))
	if err := s.backend.commit([]change{putKey(tableAudit, string(be8(rev)), encodeRow(rev, r))}); err != nil {
		t.Fatal(err)
	}
	for _, before := range []Revision{0, 4} { // also as the first record of a page
		if _, _, err := s.SearchAudit(AuditFilter{}, before, 10); !errors.Is(err, ErrAuditChain) {
			t.Errorf("before %d: %v", before, err)
		}
	}
}

package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Limits of one search of the audit log.
const (
	auditChunk    = 1000    // records that are read at once
	auditSearched = 10_000  // records
	auditBytes    = 1 << 20 // of the details that are found
)

// ErrAuditChain: an audit record was changed or taken out.
var ErrAuditChain = errors.New("the audit log is damaged")

// Subject is the tenant and the job that a change concerns; empty: none.
func (a Audit) Subject() (tenant, job string) {
	switch kind, _, _ := strings.Cut(a.Verb, "."); kind {
	case "tenant":
		return a.Object, ""
	case "job":
		if tenant, job, named := strings.Cut(a.Object, "/"); named {
			return tenant, job
		}
	}
	return a.Tenant, ""
}

// ClusterTenants are the tenants that own the cluster of a change, or did until then.
func (a Audit) ClusterTenants() []string {
	return strings.FieldsFunc(a.Owners+","+a.FormerOwners, func(r rune) bool { return r == ',' })
}

// ownersOf are the tenants of the cluster that a write is about; none: it is about something else.
func (t *Txn) ownersOf(a Audit) []string {
	if !strings.HasPrefix(a.Verb, "cluster.") {
		return nil
	}
	isAbout := func(c Cluster) bool { return a.Object == c.Name || a.Object == c.UID || a.Object == "cluster/"+c.UID }
	for _, e := range slices.Backward(t.edits) {
		if e.table == tableClusters && isAbout(valueOf[Cluster](e.row)) {
			return valueOf[Cluster](e.row).Tenants
		}
	}
	c, _ := t.ClusterByName(a.Object)
	return c.Tenants
}

// Record saves an audit record of something that changes no row, such as reading a log. Its errors are those of Write.
func (s *Store) Record(ctx context.Context, a Audit) error {
	_, err := s.Write(ctx, a, func(t *Txn) error {
		t.auditOnly = true
		return nil
	})
	return err
}

// AuditFilter selects audit records. Zero fields select all.
type AuditFilter struct {
	Tenant, Job  string
	Who          string    // a caller, or its end after a slash
	Since, Until time.Time // Until is left out
	From         Revision  // earlier records are left out
}

func (f AuditFilter) matches(a Audit) bool {
	tenant, job := a.Subject()
	isBookkeeping := a.Verb == "webhook.queue" // each delivery has a record too
	isOfTenant := f.Tenant == "" || !isBookkeeping && (f.Tenant == tenant || slices.Contains(a.ClusterTenants(), f.Tenant))
	return isOfTenant && cmp.Or(f.Job, job) == job &&
		(f.Who == "" || a.Who == f.Who || strings.HasSuffix(a.Who, "/"+f.Who)) &&
		!a.At.Before(f.Since) && (f.Until.IsZero() || a.At.Before(f.Until))
}

// SearchAudit finds at most limit records before a revision (0: from the newest on), newest first. It reads a bounded part of the
// log, and fails if the chain of that part is broken. After the chain it reads the archive of the tenant, or that of the
// hub's own changes. next is where to continue; 0: no older record matches.
func (s *Store) SearchAudit(f AuditFilter, before Revision, limit int) (found []AuditRecord, next Revision, err error) {
	if end := s.View().Head() + 1; before <= 0 || before > end {
		before = end
	}
	size := 0
	for range auditSearched / auditChunk {
		records, from, err := s.readAuditBefore(cmp.Or(f.Tenant, access.Hub), before)
		if err != nil {
			return nil, 0, err
		}
		recent := false // a clock can go back, so one old record does not end the search
		for _, r := range slices.Backward(records) {
			recent = recent || !r.At.Before(f.Since)
			if r.Revision < f.From || !f.matches(r.Audit) {
				continue
			}
			if len(found) == limit || size > auditBytes {
				return found, r.Revision + 1, nil
			}
			found, size = append(found, r), size+len(r.Detail)
		}
		if !recent || from <= max(f.From, 1) {
			return found, 0, nil
		}
		before = from
	}
	return found, before, nil
}

// readAuditBefore reads some records before a revision, and says from which revision on it has read; 0: there are none.
func (s *Store) readAuditBefore(scope string, before Revision) (records []AuditRecord, from Revision, err error) {
	if records, err = s.readAudit(max(before-auditChunk, 1), before); err != nil {
		return nil, 0, err
	}
	if len(records) > 0 {
		return records, records[0].Revision, nil
	}
	if records, from, err = s.readArchive(scope, before); err != nil {
		return nil, 0, fmt.Errorf("read the archive of the audit log: %w", err)
	}
	return records, from, nil
}

// readAudit reads the records from a revision up to another, which is left out. It checks the chain up to that one.
func (s *Store) readAudit(from, before Revision) ([]AuditRecord, error) {
	rows, err := s.backend.read(tableAudit, keyRange{string(be8(from)), string(be8(before + 1))})
	if err != nil {
		return nil, fmt.Errorf("read the audit log: %w", err)
	}
	records, err := chained(rows)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrAuditChain, err)
	}
	return slices.DeleteFunc(records, func(r AuditRecord) bool { return r.Revision >= before }), nil
}

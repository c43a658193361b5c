package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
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
}

func (f AuditFilter) matches(a Audit) bool {
	tenant, job := a.Subject()
	return cmp.Or(f.Tenant, tenant) == tenant && cmp.Or(f.Job, job) == job &&
		(f.Who == "" || a.Who == f.Who || strings.HasSuffix(a.Who, "/"+f.Who)) &&
		!a.At.Before(f.Since) && (f.Until.IsZero() || a.At.Before(f.Until))
}

// SearchAudit finds at most limit records before a revision (0: from the newest on), newest first. It reads a bounded part of the
// log, and fails if the chain of that part is broken. next is where to continue; 0: no older record matches.
func (s *Store) SearchAudit(f AuditFilter, before Revision, limit int) (found []AuditRecord, next Revision, err error) {
	if end := s.View().Head() + 1; before <= 0 || before > end {
		before = end
	}
	size := 0
	for range auditSearched / auditChunk {
		from := max(before-auditChunk, 1)
		records, err := s.readAudit(from, before)
		if err != nil {
			return nil, 0, err
		}
		recent := false // a clock can go back, so one old record does not end the search
		for _, r := range slices.Backward(records) {
			recent = recent || !r.At.Before(f.Since)
			if !f.matches(r.Audit) {
				continue
			}
			if len(found) == limit || size > auditBytes {
				return found, r.Revision + 1, nil
			}
			found, size = append(found, r), size+len(r.Detail)
		}
		if !recent || from == 1 {
			return found, 0, nil
		}
		before = from
	}
	return found, before, nil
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

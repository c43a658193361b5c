package store

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// The audit log is one chain, so a busy tenant pushes the records of all others out of it. Those that leave it go to an archive, in
// which each tenant, and the hub itself, has room of its own.
const (
	maxAudit    = 1_000_000 // records in the chain
	maxArchived = 100_000   // records of one tenant in the archive
)

// auditLimits are these limits, so that tests can have small ones.
type auditLimits struct{ chain, archived, batch int }

// archiveIndex is the row that divides the archived records of one scope into parts, oldest first.
type archiveIndex struct{ Parts []archivePart }

type archivePart struct {
	From    Revision
	Records int
}

// archiveHead is the row that says up to where the chain is archived.
type archiveHead struct{ Next Revision }

const archiveHeadKey = "head"

func archiveIndexKey(scope string) string          { return key("index", scope) }
func archiveKey(scope string, rev Revision) string { return key("record", scope, string(be8(rev))) }

// with returns the index with more records, and without the parts that the limit leaves no room for.
func (x archiveIndex) with(more archivePart, limits auditLimits) archiveIndex {
	parts := slices.Clone(x.Parts)
	if last := len(parts) - 1; last >= 0 && parts[last].Records < limits.batch {
		parts[last].Records += more.Records
	} else {
		parts = append(parts, more)
	}
	kept, first := 0, len(parts)
	for first > 0 && kept < limits.archived {
		first--
		kept += parts[first].Records
	}
	return archiveIndex{parts[first:]}
}

// scopes are those in whose archives a record is kept.
func (a Audit) scopes() []string {
	if tenant, _ := a.Subject(); tenant != "" {
		return []string{tenant}
	}
	return append(a.ClusterTenants(), access.Hub)
}

func (s *Store) archiveAuditRegularly(ctx context.Context) error {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if err := s.archiveAudit(ctx); err != nil {
			return err
		}
	}
}

// archiveAudit shortens the chain to its limit.
func (s *Store) archiveAudit(ctx context.Context) error {
	for ctx.Err() == nil && s.roomLeft() == nil {
		changes, err := s.nextArchiving()
		if err != nil {
			s.logger.Error("old audit records cannot be archived, so the audit log grows", "error", err)
		}
		if len(changes) == 0 {
			break
		}
		if err := s.saveInTurn(changes); err != nil {
			return fmt.Errorf("archive audit records: %w", err)
		}
	}

	return nil
}

func (s *Store) saveInTurn(changes []change) error {
	defer s.takeTurn()()
	return s.save(changes)
}

// nextArchiving moves the oldest batch of the chain to the archive; none: the chain has room for it. Nothing else changes those rows.
func (s *Store) nextArchiving() ([]change, error) {
	end := s.View().Head() - Revision(s.auditLimits.chain) + 1
	if end <= 1 {
		return nil, nil
	}
	head, _, err := readValue[archiveHead](s.backend, tableAuditArchive, archiveHeadKey)
	from := max(head.Next, 1)
	to := from + Revision(s.auditLimits.batch)
	if err != nil || to > end {
		return nil, err
	}
	leaving := keyRange{string(be8(from)), string(be8(to))}
	records, err := s.backend.read(tableAudit, leaving)
	if err != nil {
		return nil, err
	}
	changes := []change{deleteKeys(tableAudit, leaving), archiveRow(archiveHeadKey, archiveHead{Next: to})}
	added := map[string]int{}
	for _, encoded := range records {
		rev, _, record, err := decodeValue[AuditRecord](encoded)
		if err != nil {
			return nil, err
		}
		for _, scope := range record.scopes() {
			changes = append(changes, putKey(tableAuditArchive, archiveKey(scope, rev), encoded))
			added[scope]++
		}
	}
	for _, scope := range slices.Sorted(maps.Keys(added)) {
		index, _, err := readValue[archiveIndex](s.backend, tableAuditArchive, archiveIndexKey(scope))
		if err != nil {
			return nil, err
		}
		index = index.with(archivePart{From: from, Records: added[scope]}, s.auditLimits)
		changes = append(changes, archiveRow(archiveIndexKey(scope), index),
			deleteKeys(tableAuditArchive, keyRange{archiveKey(scope, 0), archiveKey(scope, index.Parts[0].From)}))
	}
	return changes, nil
}

func archiveRow(key string, value any) change {
	header, err := json.Marshal(value)
	must(err) // it has only numbers
	return putKey(tableAuditArchive, key, encodeRow(0, Row{Table: tableAuditArchive, Key: key, Header: header}))
}

// readArchive reads the newest part of a scope's archive that begins before a revision, up to that one. from is 0 if there is none.
func (s *Store) readArchive(scope string, before Revision) (records []AuditRecord, from Revision, err error) {
	index, _, err := readValue[archiveIndex](s.backend, tableAuditArchive, archiveIndexKey(scope))
	for _, part := range index.Parts {
		if part.From < before {
			from = part.From
		}
	}
	if err != nil || from == 0 {
		return nil, 0, err
	}
	rows, err := s.backend.read(tableAuditArchive, keyRange{archiveKey(scope, from), archiveKey(scope, before)})
	if err != nil {
		return nil, 0, err
	}
	for _, encoded := range rows {
		_, _, record, err := decodeValue[AuditRecord](encoded)
		if err != nil {
			return nil, 0, err
		}
		records = append(records, record)
	}
	return records, from, nil
}

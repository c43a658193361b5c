package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"time"
)

// link is the hash of an audit record, which the next one carries.
func link(header []byte) []byte {
	sum := sha256.Sum256(header)
	return sum[:]
}

// AuditTail gives the last n audit records, oldest first, from disk. It checks the chain between them: a record that was
// changed or taken out makes it fail.
func (s *Store) AuditTail(n int) ([]AuditRecord, error) {
	if n <= 0 {
		return nil, nil
	}
	head := s.View().Head()
	records, err := s.backend.read(tableAudit, keyRange{string(be8(max(0, head-Revision(n)) + 1)), string(be8(head + 1))})
	if err != nil {
		return nil, fmt.Errorf("read the audit log: %w", err)
	}
	return chained(records)
}

func chained(records [][]byte) ([]AuditRecord, error) {
	var out []AuditRecord
	var prev []byte
	for i, b := range records {
		rev, r, a, err := decodeValue[AuditRecord](b)
		if err != nil {
			return nil, fmt.Errorf("audit record %d of the last %d: %w", i+1, len(records), err)
		}
		if i > 0 && !bytes.Equal(a.Prev, prev) {
			return nil, fmt.Errorf("audit record %d does not follow the one before it", rev)
		}
		prev = link(r.Header)
		out = append(out, a)
	}
	return out, nil
}

// SpecHistory gives the last 50 specs of a job, oldest first, from disk; none once the job is gone.
func (s *Store) SpecHistory(jobUID string) ([]SpecVersion, error) {
	rows, err := s.backend.read(tableHistory, keysUnder(jobUID))
	if err != nil {
		return nil, fmt.Errorf("read the history of job %s: %w", jobUID, err)
	}
	var out []SpecVersion
	var returnedTo int32
	for _, b := range rows[max(0, len(rows)-maxSpecs):] {
		rev, _, j, err := decodeValue[Job](b)
		if err != nil {
			return nil, fmt.Errorf("history of job %s: %w", jobUID, err)
		}
		a, _, err := readValue[AuditRecord](s.backend, tableAudit, string(be8(rev)))
		if err != nil {
			return nil, fmt.Errorf("audit record %d: %w", rev, err)
		}
		v := SpecVersion{Generation: j.Generation, At: j.UpdatedAt, By: a.Who, Spec: j.Spec}
		if j.ReturnsTo != returnedTo { // a generation that no edit made can inherit it
			v.RollbackTo, returnedTo = j.ReturnsTo, j.ReturnsTo
		}
		out = append(out, v)
	}
	return out, nil
}

// Stub tells which version a dropped order had, for 180 days.
func (s *Store) Stub(clusterUID, uid string) (v Version, ok bool, err error) {
	st, ok, err := readValue[stub](s.backend, tableStubs, key(clusterUID, uid))
	return st.Version, ok, err
}

func (s *Store) expireStubsDaily(ctx context.Context) error {
	tick := time.NewTicker(24 * time.Hour)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-tick.C:
			if s.roomLeft() != nil {
				continue
			}
			if err := s.expireStubs(now); err != nil {
				return fmt.Errorf("delete old stubs: %w", err)
			}
		}
	}
}

func (s *Store) expireStubs(now time.Time) error {
	defer s.takeTurn()()
	stubs, err := s.backend.read(tableStubs, keyRange{})
	if err != nil {
		return err
	}
	var changes []change
	for _, b := range stubs {
		_, r, st, err := decodeValue[stub](b)
		if err != nil {
			return err
		}
		if now.Sub(st.At) > stubLife {
			changes = append(changes, deleteKeys(tableStubs, oneKey(r.Key)))
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return s.save(changes)
}

package store

import (
	"cmp"
	"time"
)

// Rehearse runs a write on a copy of the store, and drops the copy. It takes no turn of the writer.
func (s *Store) Rehearse(fn func(*Txn) error) error {
	copied := s.db.Snapshot().Txn(true)
	defer copied.Abort()
	t := newTxn(copied, headOf(copied), time.Now().UTC().Round(0), s.mac)
	err := fn(t)
	return cmp.Or(err, t.err)
}

package store

import (
	"bytes"
	"context"
	"errors"
	"iter"

	"go.etcd.io/bbolt"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// Export says how a store is copied into a database.
type Export struct {
	To   *postgres.DB
	Keys string // fingerprint of the hub's keys
	// Progress is told the number of rows after each 100,000; nil: nobody is.
	Progress func(rows int)
	// Then runs after the copy, while no hub can open the store; nil: nothing does.
	Then func() error
}

// CopyToDatabase checks the store in dir as Open does, and copies all of it into an empty database, in one transaction.
// It returns postgres.ErrExists for a database with a hub, unless that is the result of an earlier call.
func CopyToDatabase(ctx context.Context, dir string, e Export) (info BackupInfo, err error) {
	s, err := read(ctx, Options{Dir: dir})
	if err != nil {
		return info, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	err = s.backend.(*boltFile).db.View(func(tx *bbolt.Tx) error {
		next, stop := iter.Pull(rowsOfFile(tx))
		defer stop()
		rows := 0
		return e.To.Create(ctx, postgres.State{Keys: e.Keys, Schema: writtenSchema}, func() (postgres.Row, error) {
			if rows++; rows%100_000 == 0 && e.Progress != nil {
				e.Progress(rows)
			}
			r, _ := next()
			return r, nil
		})
	})
	if errors.Is(err, postgres.ErrExists) && s.continuedIn(ctx, e.To) {
		err = nil
	}
	if err != nil {
		return info, err
	}
	if e.Then != nil {
		err = e.Then()
	}
	view := s.View()
	info = BackupInfo{Revision: view.Head(), Jobs: count(rowsUnder(view.txn, tableJobs, indexID, "")), Clusters: count(rowsUnder(view.txn, tableClusters, indexName, ""))}
	return info, err
}

// rowsOfFile leaves out what describes the file itself.
func rowsOfFile(tx *bbolt.Tx) iter.Seq[postgres.Row] {
	return func(yield func(postgres.Row) bool) {
		tables := tx.Cursor()
		for table, _ := tables.First(); table != nil; table, _ = tables.Next() {
			rows := tx.Bucket(table).Cursor()
			for k, v := rows.First(); k != nil; k, v = rows.Next() {
				if (string(table) != tableMeta || string(k) == metaHead) && !yield(postgres.Row{Table: string(table), Key: k, Value: v}) {
					return
				}
			}
		}
	}
}

// continuedIn reports whether a database has this store's newest write, and so all before it.
func (s *Store) continuedIn(ctx context.Context, db *postgres.DB) bool {
	head := oneKey(string(be8(s.View().Head())))
	here, hereErr := s.backend.read(tableAudit, head)
	there, thereErr := db.Range(ctx, tableAudit, []byte(head.from), []byte(head.to))
	return hereErr == nil && thereErr == nil && len(here) == 1 && len(there) == 1 && bytes.Equal(here[0], there[0])
}

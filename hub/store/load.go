package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-memdb"
)

const (
	loadQueue = 1 << 14 // rows that the backend may read ahead of memdb, which is slower
	manyRows  = 10_000  // from here on, a load pauses the garbage collector
)

// load fills memdb from the backend.
func (s *Store) load(ctx context.Context) (err error) {
	s.db, err = memdb.NewMemDB(memorySchema())
	must(err)
	txn := s.db.Txn(true)
	defer txn.Abort()
	rows := make(chan edit, loadQueue)
	var inserter sync.WaitGroup
	inserter.Go(func() { insertLoaded(txn, rows) })
	l := loader{keep: func(rev Revision, r Row) {
		switch {
		case r.Table != tableObserved:
			rows <- loadedEdit(rev, r)
		case r.indexed.flags.has(flagRefused):
			s.observed.nacks.set(r.indexed.owner, r.Key, true)
		}
	}}
	err = s.backend.load(ctx, l.value)
	close(rows)
	inserter.Wait()
	if err != nil {
		return err
	}
	putHead(txn, &l.head)
	txn.Commit()
	return nil
}

func loadedEdit(rev Revision, r Row) edit {
	return edit{table: r.Table, row: &row{indexed: r.indexed, key: r.Key, revision: rev, size: len(r.Header), header: bytes.Clone(r.Header), body: bytes.Clone(r.Body)}}
}

// insertLoaded inserts rows, and a feed for each cluster that they name.
func insertLoaded(txn *memdb.Txn, rows <-chan edit) {
	clusters, inserted, resume := map[string]bool{}, 0, func() {}
	for e := range rows {
		if inserted++; inserted == manyRows {
			resume = pauseCollector()
		}
		e.apply(txn)
		switch e.table {
		case tableOrders:
			clusters[e.row.owner] = true
		case tableClusters:
			clusters[e.row.key] = true
		}
	}
	resume()
	for uid := range clusters {
		putFeed(txn, uid, time.Time{})
	}
}

// pauseCollector stops the garbage collector until resume is called. Nearly all that a load allocates stays in use, so
// collections would slow a large start and free little.
func pauseCollector() (resume func()) {
	before := debug.SetGCPercent(-1)
	return func() {
		if before >= 0 { // else it is off by configuration, or another store resumes it
			debug.SetGCPercent(before)
		}
	}
}

// loader checks and decodes the values of a backend. Tables are read at the same time, so each has its own fields.
type loader struct {
	keep func(Revision, Row) // gets the rows of savedTables and the statuses; their bytes are valid during the call only
	head head
}

func (l *loader) value(table string, k, v []byte) (err error) {
	switch table {
	case tableMeta:
		if string(k) == metaHead {
			l.head.revision = fromBE8[Revision](v)
		}
	case tableEpochs:
		err = l.span(v)
	case tableAudit:
		if fromBE8[Revision](k) == l.head.revision {
			err = l.lastAudit(v)
		}
	case tableHistory, tableStubs, tableAuditArchive: // the file's sum covers them, and their frames are checked when they are read
	default:
		err = l.row(table, k, v)
	}
	if err != nil {
		return fmt.Errorf("%s %q: %w", table, k, err)
	}
	return nil
}

func (l *loader) span(v []byte) error {
	payload, err := unframe(v)
	if err != nil {
		return err
	}
	var span Span
	if err := json.Unmarshal(payload, &span); err != nil {
		return err
	}
	spans := l.head.spans
	if i, known := slices.BinarySearchFunc(spans, span, func(a, b Span) int { return cmp.Compare(a.Epoch.Number, b.Epoch.Number) }); known {
		spans[i] = span
	} else {
		spans = slices.Insert(spans, i, span)
	}
	l.head.spans = spans[max(0, len(spans)-maxSpans):]
	return nil
}

func (l *loader) lastAudit(v []byte) error {
	_, r, a, err := decodeValue[AuditRecord](v)
	l.head.auditHash, l.head.writtenAt = link(r.Header), a.At
	return err
}

func (l *loader) row(table string, k, v []byte) error {
	rev, r, err := decodeRowAt(table, k, v, l.head.revision)
	if err != nil {
		return err
	}
	if _, known := savedTables[table]; !known && table != tableObserved {
		return errors.New("table is not known")
	}
	l.keep(rev, r)
	return nil
}

// decodeRowAt decodes a row, and refuses one that belongs to another key or to a later state.
func decodeRowAt(table string, k, v []byte, head Revision) (Revision, Row, error) {
	rev, r, err := decodeRow(v)
	switch {
	case err != nil:
	case r.Table != table || r.Key != string(k):
		err = fmt.Errorf("stands in the place of %s %q", r.Table, r.Key)
	case rev > head:
		err = fmt.Errorf("revision %d is after the file's head %d", rev, head)
	}
	return rev, r, err
}

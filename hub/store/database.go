package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// statementLimit ends a commit or a read whose connection is silent while the lease is still renewed over another.
const statementLimit = 30 * time.Second

// database is the backend in PostgreSQL. It outlives the stores that use it, one for each time that its replica leads.
type database struct {
	db *postgres.DB

	mu    sync.Mutex        // guards what follows
	at    postgres.Position // of the rows that were read or written last
	lease *lease            // the newest; nil: this replica has not led
	// statuses are the values of tableObserved. A new leader needs them all at once, and could not ask for each in time.
	statuses map[string][]byte
}

func (d *database) position() postgres.Position {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.at
}

func (d *database) moveTo(at postgres.Position) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.at = at
}

func (d *database) newestLease() *lease {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lease
}

// keepStatus notes a value if it is a status; nil deletes it.
func (d *database) keepStatus(table, key string, value []byte) {
	if table != tableObserved {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if value == nil {
		delete(d.statuses, key)
	} else {
		d.statuses[key] = bytes.Clone(value)
	}
}

// refused lists the statuses that have a nack.
func (d *database) refused(each func(clusterUID, jobUID string)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for uid, value := range d.statuses {
		if _, r, err := decodeRow(value); err == nil && r.indexed.flags.has(flagRefused) {
			each(r.indexed.owner, uid)
		}
	}
}

func (d *database) load(ctx context.Context, each func(table string, key, value []byte) error) error {
	d.mu.Lock()
	d.statuses = map[string][]byte{}
	d.mu.Unlock()
	return d.db.Read(ctx, func(s postgres.Snapshot) error {
		return d.readChanges(s, -1, func(table string, key, value []byte) error {
			if value == nil {
				return nil
			}
			return each(table, key, value)
		})
	})
}

// readChanges passes the head, its audit record, and the rows for memory that changed after a commit. A deleted one is nil.
func (d *database) readChanges(s postgres.Snapshot, after int64, each func(table string, key, value []byte) error) error {
	head := be8(Revision(0))
	pass := func(r postgres.Row) error {
		if r.Table == tableMeta {
			head = bytes.Clone(r.Value)
		}
		d.keepStatus(r.Table, string(r.Key), r.Value)
		return each(r.Table, r.Key, r.Value)
	}
	if err := s.Get(tableMeta, []byte(metaHead), pass); err != nil {
		return err
	}
	if err := s.Get(tableAudit, head, pass); err != nil {
		return err
	}
	if err := s.Changes(slices.AppendSeq([]string{tableEpochs, tableObserved}, maps.Keys(savedTables)), after, pass); err != nil {
		return err
	}
	d.moveTo(s.Position)
	return nil
}

func (d *database) commit(changes []change) error {
	l, at := d.newestLease(), d.position()
	if err := l.check(); err != nil {
		return fmt.Errorf("%w: %w", ErrClosed, err)
	}
	steps := make([]postgres.Change, len(changes))
	for i, c := range changes {
		steps[i] = stepOf(c)
	}
	ctx, cancel := context.WithTimeout(l.ctx, statementLimit)
	defer cancel()
	switch err := d.db.Commit(ctx, at, steps); {
	case errors.Is(err, postgres.ErrFenced), errors.Is(err, postgres.ErrReadOnly):
		return fmt.Errorf("%w: %w", ErrClosed, err)
	case err != nil:
		return fmt.Errorf("%w: %w", ErrNoDatabase, errors.Join(err, context.Cause(l.ctx)))
	}
	for _, c := range changes {
		d.keepStatus(c.table, c.keys.from, c.value)
	}
	at.Commits++
	d.moveTo(at)
	return nil
}

// stepOf relies on this: rows that a standby holds are deleted one by one. Epochs are the exception; it trims them itself.
func stepOf(c change) postgres.Change {
	step := postgres.Change{Kind: postgres.Put, Table: c.table, Key: []byte(c.keys.from), Value: c.value}
	switch {
	case c.ifNew:
		step.Kind = postgres.Add
	case c.value != nil:
	case c.keys == oneKey(c.keys.from):
		step.Kind = postgres.Delete
	default:
		step.Kind, step.End = postgres.Trim, []byte(c.keys.to)
	}
	return step
}

func (d *database) read(table string, keys keyRange) ([][]byte, error) {
	if table == tableObserved && keys == oneKey(keys.from) {
		d.mu.Lock()
		defer d.mu.Unlock()
		if value, ok := d.statuses[keys.from]; ok {
			return [][]byte{bytes.Clone(value)}, nil
		}
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(d.newestLease().ctx, statementLimit)
	defer cancel()
	values, err := d.db.Range(ctx, table, []byte(keys.from), []byte(keys.to))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoDatabase, err)
	}
	return values, nil
}

// copyTo writes a bbolt file, so that a backup is the same for both backends.
func (d *database) copyTo(w io.Writer) error {
	dir, err := os.MkdirTemp("", "waterwheel-backup-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, rowsFile)
	err = writeBoltFile(path, func(file backend) error {
		return d.db.Read(d.newestLease().ctx, func(s postgres.Snapshot) error { return copyRows(s, file) })
	})
	if err != nil {
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

func copyRows(from postgres.Snapshot, to backend) error {
	const rowsAtOnce = 5000
	var changes []change
	err := from.All(func(r postgres.Row) error {
		if changes = append(changes, putKey(r.Table, string(r.Key), bytes.Clone(r.Value))); len(changes) < rowsAtOnce {
			return nil
		}
		defer func() { changes = nil }()
		return to.commit(changes)
	})
	if err != nil {
		return err
	}
	return to.commit(changes)
}

func (d *database) close() error {
	d.newestLease().release()
	return nil
}

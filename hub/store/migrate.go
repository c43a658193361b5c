package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Up to schema 4, rows.db had the state at its head, and a log had the writes after it (oldlog.go). rows.db differed in this:
const (
	oldRowsPrefix    = "rows/"    // savedTables were buckets in a bucket, and had no indexed fields
	oldHistoryPrefix = "history/" // up to schema 2, the history had a bucket for each job
	oldMetaID        = "store"    // 16 random bytes, the same in the log
)

// migrateBytes is about the size of one commit to the new file.
const migrateBytes = 4 << 20

// migrate replaces a locked rows.db of an older schema with a new file that has its rows and those of its log. The older
// files stay unchanged until the one rename, so a migration that is killed starts again.
func migrate(ctx context.Context, old *os.File, schema int, step func(string)) error {
	err := replaceFile(old.Name(), func(making string) error {
		err := writeBoltFile(making, func(to backend) error {
			m := &migration{to: to, step: step, jobs: map[string]bool{}}
			return m.run(ctx, old, schema)
		})
		if err != nil {
			return err
		}
		step("migration: replace the file")
		return checkFile(ctx, making, &loader{keep: func(Revision, Row) {}})
	})
	if err == nil || errors.Is(err, ErrDamaged) || errors.Is(err, ErrLocked) {
		return err
	}
	return fmt.Errorf("migrate %s to schema %d: %w; %s", old.Name(), writtenSchema, err, cmp.Or(Remedy(err), "start the hub again"))
}

type migration struct {
	to   backend
	step func(string)

	mu       sync.Mutex // guards the rest while tables are read at the same time
	id       []byte
	head     Revision
	jobs     map[string]bool
	statuses []string
	pending  []change
	size     int
	failed   error // of the new file
}

func (m *migration) run(ctx context.Context, old *os.File, schema int) error {
	if err := inspectFile(ctx, old, m.value); err != nil {
		return cmp.Or(m.failed, damaged(old.Name(), err))
	}
	path, log, err := readOldLog(ctx, filepath.Dir(old.Name()), schema)
	if err == nil {
		err = m.replay(log)
	}
	if err != nil {
		return cmp.Or(m.failed, damaged(path, err))
	}
	for _, uid := range m.statuses {
		if !m.jobs[uid] { // an older hub deleted the status some time after the job
			m.pending = append(m.pending, deleteKeys(tableObserved, oneKey(uid)))
		}
	}
	m.pending = append(m.pending, headChange(m.head))
	return m.commit()
}

// value converts one value of the old rows.db.
func (m *migration) value(path string, k, v []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if path == tableMeta {
		switch string(k) {
		case metaHead:
			m.head = fromBE8[Revision](v)
		case oldMetaID:
			m.id = bytes.Clone(v)
		}
		return nil
	}
	changes, err := m.convert(path, k, v)
	if err != nil {
		return fmt.Errorf("%s %q: %w", path, k, err)
	}
	return m.add(changes)
}

func (m *migration) convert(path string, k, v []byte) ([]change, error) {
	payload, err := unframe(v)
	if err != nil {
		return nil, err
	}
	if table, ok := strings.CutPrefix(path, oldRowsPrefix); ok {
		rev, r, err := decodeRowAt(table, k, v, m.head)
		if err != nil {
			return nil, err
		}
		return m.convertRow(rev, r)
	}
	if uid, ok := strings.CutPrefix(path, oldHistoryPrefix); ok {
		return []change{putKey(tableHistory, key(uid, string(k)), bytes.Clone(v))}, nil
	}
	switch path {
	case tableObserved:
		m.statuses = append(m.statuses, string(k))
		status, _ := unmarshal[StatusRow](payload) // saidBefore reports one that cannot be decoded
		return changesOf(0, Row{Table: tableObserved, Key: string(k), Header: payload}, status), nil
	case tableEpochs, tableAudit, tableStubs:
		return []change{putKey(path, string(k), bytes.Clone(v))}, nil
	case tableHistory:
		spec := putKey(path, string(k), bytes.Clone(v))
		spec.ifNew = true // the job's own bucket has the earlier row of a generation
		return []change{spec}, nil
	}
	return nil, errors.New("table is not known")
}

func (m *migration) convertRow(rev Revision, r Row) ([]change, error) {
	if r.Table == tableJobs {
		m.jobs[r.Key] = !r.Deleted
	}
	if r.Deleted {
		return changesOf(rev, r, nil), nil
	}
	value, err := decodeIndexed(r)
	return changesOf(rev, r, value), err
}

// decodeIndexed decodes a row of a table that has indexed fields. It returns nil for other tables.
func decodeIndexed(r Row) (any, error) {
	switch r.Table {
	case tableClusters:
		return unmarshal[Cluster](r.Header)
	case tableTokens:
		return unmarshal[Token](r.Header)
	case tableJobs:
		return unmarshal[Job](r.Header)
	case tableAssignments:
		return unmarshal[flink.Assignment](r.Header)
	case tableOrders:
		return unmarshal[FeedRow](r.Header)
	}
	return nil, nil
}

func unmarshal[T any](b []byte) (any, error) {
	var v T
	err := json.Unmarshal(b, &v)
	return v, err
}

// replay adds the writes that only the log has.
func (m *migration) replay(log oldLog) error {
	if len(m.id) == 0 || !bytes.Equal(log.id, m.id) {
		return fmt.Errorf("belongs to another hub than %s", rowsFile)
	}
	records, err := log.after(m.head)
	if err != nil {
		return err
	}
	for _, record := range records {
		for _, r := range record.Rows {
			changes, err := m.convertRow(record.Revision, r)
			if err == nil {
				err = m.add(changes)
			}
			if err != nil {
				return fmt.Errorf("revision %d: %w", record.Revision, err)
			}
		}
		m.head = record.Revision
	}
	return nil
}

func (m *migration) add(changes []change) error {
	m.pending = append(m.pending, changes...)
	for _, c := range changes {
		m.size += len(c.value)
	}
	if m.size < migrateBytes {
		return nil
	}
	return m.commit()
}

func (m *migration) commit() error {
	if m.failed == nil {
		m.step("migration: commit")
		m.failed = m.to.commit(m.pending)
	}
	m.pending, m.size = nil, 0
	return m.failed
}

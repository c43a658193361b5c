package store

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// The logs of older schemas. They have one record for each revision, without gaps, and always keep the last one.
const (
	oldLogFile     = "log.db"      // up to schema 3: a bbolt file, with tableMeta as in rows.db
	oldLogBucket   = "log"         // revision → record
	oldJournalFile = "log.journal" // schema 4 (oldjournal.go)
	journalSchema  = 4
)

// Log is a sequence of records that makes writes durable.
//
// Deprecated: the store keeps no log, and takes none. Use Store.Write and Store.View.
type Log interface {
	// Load gives every record after a revision, in order, until each returns an error.
	Load(ctx context.Context, after Revision, each func(Record) error) error
	// Append makes records durable if the log's head is after. An error means that the first of them, or all, may be durable.
	Append(ctx context.Context, after Revision, records []Record) (Revision, error)
	// Trim drops records up to a revision, as many as are worth it, but never the last.
	Trim(ctx context.Context, upTo Revision) error
	Close() error
}

// Record is one write in the log of an older schema: its rows, the audit record among them, all or none.
//
// Deprecated: the store reads records only to migrate an older store. Use Store.Write and Store.View.
type Record struct {
	Revision Revision
	Epoch    int64 // number of the epoch that wrote it
	At       time.Time
	Rows     []Row
}

// decodeRecord gives a record that shares b's memory.
func decodeRecord(b []byte) (Record, error) {
	payload, err := unframe(b)
	if err != nil {
		return Record{}, err
	}
	d := decoder{b: payload}
	r := Record{Revision: Revision(d.uint64()), Epoch: int64(d.uint64()), At: time.Unix(0, int64(d.uint64())).UTC()}
	for n := d.uvarint(); n > 0 && d.err == nil; n-- {
		r.Rows = append(r.Rows, d.row())
	}
	return r, d.end()
}

// oldLog is the content of a log.
type oldLog struct {
	id     []byte
	first  Revision
	frames [][]byte
}

// readOldLog reads the log beside a rows.db of a schema. A hub of schema 4 wrote its journal before it raised the schema.
func readOldLog(ctx context.Context, dir string, schema int) (path string, log oldLog, err error) {
	if path = filepath.Join(dir, oldJournalFile); schema >= journalSchema || exists(path) {
		b, err := os.ReadFile(path)
		if err == nil {
			log, err = parseJournal(b)
		}
		return path, log, err
	}
	path = filepath.Join(dir, oldLogFile)
	f, err := lock(ctx, path)
	if err != nil {
		return path, log, err
	}
	defer f.Close()
	err = inspectFile(ctx, f, func(bucket string, k, v []byte) error {
		switch {
		case bucket == tableMeta && string(k) == oldMetaID:
			log.id = bytes.Clone(v)
		case bucket == oldLogBucket:
			if len(log.frames) == 0 {
				log.first = fromBE8[Revision](k)
			}
			log.frames = append(log.frames, bytes.Clone(v))
		}
		return nil
	})
	return path, log, err
}

// after returns the records that follow the head of rows.db. It refuses a log that does not reach or continue that head.
func (l oldLog) after(head Revision) (records []Record, err error) {
	if l.first > head+1 {
		return nil, fmt.Errorf("revisions %d to %d are missing", head+1, l.first-1)
	}
	last := Revision(0)
	for i, b := range l.frames {
		last = l.first + Revision(i)
		r, err := decodeRecord(b)
		if err == nil && r.Revision != last {
			err = fmt.Errorf("revision %d stands in its place", r.Revision)
		}
		if err != nil {
			return nil, fmt.Errorf("revision %d: %w", last, err)
		}
		if last > head {
			records = append(records, r)
		}
	}
	if last < head {
		return nil, fmt.Errorf("ends at revision %d, but %s has %d: it is older", last, rowsFile, head)
	}
	return records, nil
}

// retireOldLogs removes the logs that remain beside a rows.db of the current schema. It leaves a small file of this schema
// as log.db: every older hub reads that name, and then reports a newer version instead of a lost log.
func retireOldLogs(ctx context.Context, dir string, step func(string)) error {
	journal, marker := filepath.Join(dir, oldJournalFile), filepath.Join(dir, oldLogFile)
	if !exists(journal) && (!exists(marker) || hasCurrentSchema(ctx, marker)) {
		return nil
	}
	step("migration: replace log.db")
	err := replaceWithFileOf(marker, putKey(oldLogBucket, "note", []byte("The store is in "+rowsFile+"."))) // schema 2 looks for the bucket first
	if err == nil {
		step("migration: remove the journal")
		err = removeFile(journal)
	}
	if err != nil {
		return fmt.Errorf("remove the log of an older version: %w", err)
	}
	return syncDir(dir)
}

func hasCurrentSchema(ctx context.Context, path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	schema, _ := inspectSchema(ctx, f)
	return schema == writtenSchema
}

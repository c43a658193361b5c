package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"

	"go.etcd.io/bbolt"
	"golang.org/x/sys/unix"
)

// boltFile is the backend in one bbolt file. Each table is a bucket, which is created with its first value.
type boltFile struct {
	path string
	step func(string)
	db   *bbolt.DB // set by load
}

func (b *boltFile) load(ctx context.Context, each func(table string, key, value []byte) error) error {
	f, schema, err := lockStoreFile(ctx, b.path)
	if err != nil {
		return err
	}
	if schema < oneFile {
		defer f.Close() // an older hub that waits for this lock must not get it while its log exists
		if err := migrate(ctx, f, schema, b.step); err != nil {
			return err
		}
		if f, schema, err = lockStoreFile(ctx, b.path); err != nil {
			return err
		}
	}
	if err := inspectFile(ctx, f, each); err != nil {
		return errors.Join(damaged(b.path, err), f.Close())
	}
	if err := retireOldLogs(ctx, filepath.Dir(b.path), b.step); err != nil {
		return errors.Join(err, f.Close())
	}
	if b.db, err = openBolt(f, bbolt.Open); err != nil || schema == writtenSchema {
		return err
	}
	if err := b.commit([]change{putKey(tableMeta, metaSchema, []byte{0, writtenSchema})}); err != nil {
		return errors.Join(fmt.Errorf("raise the schema of %s: %w", b.path, err), b.close())
	}
	return nil
}

func (b *boltFile) commit(changes []change) error {
	return b.db.Update(func(tx *bbolt.Tx) error {
		w := summedTx{tx: tx, sum: savedSum(tx)}
		for _, c := range changes {
			if err := w.apply(c); err != nil {
				return fmt.Errorf("%s %q: %w", c.table, c.keys.from, err)
			}
		}
		return w.saveSum()
	})
}

func (b *boltFile) read(table string, keys keyRange) (values [][]byte, err error) {
	err = b.db.View(func(tx *bbolt.Tx) error {
		if bucket := tx.Bucket([]byte(table)); bucket != nil {
			forRange(bucket, keys, func(_, value []byte) { values = append(values, bytes.Clone(value)) })
		}
		return nil
	})
	return values, err
}

func forRange(bucket *bbolt.Bucket, keys keyRange, each func(key, value []byte)) {
	c := bucket.Cursor()
	for k, v := c.Seek([]byte(keys.from)); k != nil && (keys.to == "" || string(k) < keys.to); k, v = c.Next() {
		each(k, v)
	}
}

func (b *boltFile) copyTo(w io.Writer) error {
	return b.db.View(func(tx *bbolt.Tx) error {
		_, err := tx.WriteTo(w)
		return err
	})
}

func (b *boltFile) close() error { return b.db.Close() }

// writeBoltFile creates a file of the current schema, lets fill commit to it, and syncs it once at the end.
func writeBoltFile(path string, fill func(backend) error) error {
	options := boltOptions()
	options.NoSync = true
	db, err := bbolt.Open(path, 0o600, options)
	if err != nil {
		return err
	}
	b := &boltFile{path: path, db: db}
	err = b.commit([]change{putKey(tableMeta, metaSchema, []byte{0, writtenSchema})})
	if err == nil {
		err = fill(b)
	}
	if err == nil {
		err = db.Sync()
	}
	return errors.Join(err, db.Close())
}

func boltOptions() *bbolt.Options {
	return &bbolt.Options{
		Timeout:        lockTimeout,
		NoFreelistSync: true, // 10 times less to write for a large file
		FreelistType:   bbolt.FreelistMapType,
		NoStatistics:   true,
	}
}

// mapRoom is the address space for the file to grow into. A commit that needs a larger map waits for all readers, and a
// backup reads for long.
const mapRoom = 1 << 30

type opener = func(path string, mode os.FileMode, o *bbolt.Options) (*bbolt.DB, error)

// openBolt opens a locked file with bbolt's Open, or leaves it unlocked.
func openBolt(f *os.File, open opener) (db *bbolt.DB, err error) {
	err = guarded(func() error {
		info, err := f.Stat()
		if err != nil {
			return err
		}
		options := boltOptions()
		options.InitialMmapSize = int(info.Size()) + mapRoom
		options.OpenFile = func(string, int, os.FileMode) (*os.File, error) { return f, nil }
		db, err = open(f.Name(), 0o600, options)
		return err
	})
	if err == nil {
		return db, nil
	}
	// A panic of bbolt leaves the file open and mapped, and a map keeps the lock even of a closed file.
	_ = unix.Flock(int(f.Fd()), unix.LOCK_UN)
	_ = f.Close()
	return nil, damaged(f.Name(), err)
}

// guarded turns a panic of bbolt over damaged pages, also one about memory that is not there, into an error.
func guarded(fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("damaged pages: %v", p)
		}
	}()
	return fn()
}

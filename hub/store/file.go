package store

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// rowsFile is the store's file in its directory.
const rowsFile = "rows.db"

// storeFiles are the files of a store of any schema.
var storeFiles = [...]string{rowsFile, oldJournalFile, oldLogFile}

// lockTimeout is how long Open waits for another process to let go of a file.
const lockTimeout = time.Second

// damaged says which file cannot be used, why, and what helps.
func damaged(path string, why error) error {
	if errors.Is(why, ErrDamaged) || errors.Is(why, ErrLocked) || errors.Is(why, context.Canceled) {
		return why
	}
	if errors.Is(why, fs.ErrNotExist) {
		why = errors.New("is missing")
	}
	if help := Remedy(why); help != "" {
		return fmt.Errorf("%w: %s: %w; %s", ErrDamaged, path, why, help)
	}
	return fmt.Errorf("%w: %s: %w; restore %s from a backup of this hub, or create a new hub in an empty directory with waterwheel-hub init"+
		" (its agents keep their jobs running)", ErrDamaged, path, why, filepath.Dir(path))
}

// lockStoreFile locks a bbolt file of a store and returns its schema.
func lockStoreFile(ctx context.Context, path string) (*os.File, int, error) {
	f, err := lock(ctx, path)
	if err != nil {
		return nil, 0, damaged(path, err)
	}
	schema, err := inspectSchema(ctx, f)
	if err != nil {
		return nil, 0, errors.Join(damaged(path, err), f.Close())
	}
	return f, schema, nil
}

// checkFile checks a file that no hub writes to, as Open does.
func checkFile(ctx context.Context, path string, l *loader) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	schema, err := inspectSchema(ctx, f)
	if err != nil {
		return err
	}
	if schema < oneFile {
		return fmt.Errorf("it is one of the two files of a store of schema %d; put both into the store's directory instead", schema)
	}
	return inspectFile(ctx, f, l.value)
}

// lock opens a file and takes the lock that bbolt takes.
func lock(ctx context.Context, path string) (*os.File, error) {
	for end := time.Now().Add(lockTimeout); ; time.Sleep(lockTimeout / 20) {
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		// A migration or a restore may have replaced the file before it released the lock.
		if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil && isAt(f, path) {
			return f, nil
		}
		_ = f.Close()
		if ctx.Err() != nil || time.Now().After(end) {
			return nil, fmt.Errorf("%w: %s", ErrLocked, filepath.Dir(path))
		}
	}
}

func isAt(f *os.File, path string) bool {
	open, openErr := f.Stat()
	named, namedErr := os.Stat(path)
	return openErr == nil && namedErr == nil && os.SameFile(open, named)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// create makes the file of a new store, or none that Open would take for one.
func create(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create the store's directory: %w", err)
	}
	for _, name := range storeFiles {
		if path := filepath.Join(dir, name); exists(path) {
			return fmt.Errorf("--init refused: %s exists; start without --init to use it, or choose an empty directory", path)
		}
	}
	if err := replaceWithFileOf(filepath.Join(dir, rowsFile)); err != nil {
		return fmt.Errorf("create %s: %w", rowsFile, err)
	}
	return nil
}

// replaceWithFileOf puts a file of the current schema at path, which has only these changes.
func replaceWithFileOf(path string, changes ...change) error {
	return replaceFile(path, func(making string) error {
		return writeBoltFile(making, func(b backend) error { return b.commit(changes) })
	})
}

// replaceFile has write create and sync a file beside path, and then renames it. A kill leaves the old file or the new one.
func replaceFile(path string, write func(making string) error) error {
	making := path + ".making"
	if err := removeFile(making); err != nil {
		return err
	}
	err := write(making)
	if err == nil {
		err = os.Rename(making, path)
	}
	if err != nil {
		return errors.Join(err, removeFile(making))
	}
	return syncDir(filepath.Dir(path))
}

func removeFile(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// freeBytes is how much an ordinary user may still write where dir is.
func freeBytes(dir string) (uint64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, fmt.Errorf("free space of %s: %w", dir, err)
	}
	return st.Bavail * uint64(st.Bsize), nil
}

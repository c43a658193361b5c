package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

// BackupInfo describes the content of a backup.
type BackupInfo struct {
	Revision  Revision
	LastWrite time.Time // of that revision; zero if nothing was written
	Jobs      int
	Clusters  int // without removed ones
	// PreviousDir is where Restore kept the store that it replaced. It is empty if there was none.
	PreviousDir string
	// Loss is what a restored hub has lost and kept. It is zero for a backup.
	Loss recovery.Loss
}

// Backup copies the store at one commit to a file, while writes go on, and checks the whole copy. It replaces a file at
// path only with a checked copy. Statuses that are not on disk yet are left out.
func (s *Store) Backup(ctx context.Context, path string) (info BackupInfo, err error) {
	if isStoreFile(s.dir, path) {
		return BackupInfo{}, fmt.Errorf("%s is a file of the hub's store; choose another path for the backup", path)
	}
	s.backups.Lock()
	defer s.backups.Unlock()
	err = replaceFile(path, func(making string) error {
		if err := writeFile(ctx, making, s.backend.copyTo); err != nil {
			return err
		}
		info, err = summarize(ctx, making)
		return err
	})
	if err != nil {
		return BackupInfo{}, fmt.Errorf("write backup %s: %w", path, err)
	}
	return info, nil
}

func isStoreFile(dir, path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return isAt(f, filepath.Join(dir, rowsFile))
}

// CheckBackup checks every page and value of a backup. It changes nothing.
func CheckBackup(path string) (BackupInfo, error) {
	info, err := summarize(context.Background(), path)
	if err != nil {
		return BackupInfo{}, fmt.Errorf("cannot use backup %s: %w", path, err)
	}
	return info, nil
}

// Restore checks a backup and makes it the store in dir, the Dir of Options. A kill leaves the previous store or the
// restored one. The previous store, also a damaged one, is kept in a new directory inside dir. It returns ErrLocked if a
// hub runs in dir.
func Restore(ctx context.Context, backupFile, dir string) (info BackupInfo, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return BackupInfo{}, fmt.Errorf("create the store's directory: %w", err)
	}
	path := filepath.Join(dir, rowsFile)
	switch previous, err := lock(ctx, path); {
	case err == nil:
		defer previous.Close()
	case !errors.Is(err, fs.ErrNotExist):
		return BackupInfo{}, fmt.Errorf("restore %s: %w", backupFile, err)
	}
	err = replaceFile(path, func(making string) error {
		if err := copyFile(ctx, backupFile, making); err != nil {
			return err
		}
		if info, err = summarize(ctx, making); err != nil { // the copy, because that is what the hub will open
			return err
		}
		info.PreviousDir, err = keepAside(ctx, dir)
		return err
	})
	if err != nil {
		return BackupInfo{}, fmt.Errorf("restore %s: %w", backupFile, err)
	}
	return info, nil
}

// keepAside links the files of a store into a new directory inside dir, and returns it; "" if there are no files.
func keepAside(ctx context.Context, dir string) (aside string, err error) {
	for _, name := range storeFiles {
		from := filepath.Join(dir, name)
		if !exists(from) {
			continue
		}
		if aside == "" {
			if aside, err = os.MkdirTemp(dir, "before-restore-"+time.Now().UTC().Format("20060102T150405Z")+"-"); err != nil {
				return "", err
			}
		}
		to := filepath.Join(aside, name)
		if os.Link(from, to) != nil { // some file systems have no links
			if err := copyFile(ctx, from, to); err != nil {
				return "", fmt.Errorf("keep the previous store: %w", err)
			}
		}
	}
	if aside == "" {
		return "", nil
	}
	return aside, cmp.Or(syncDir(aside), syncDir(dir))
}

// summarize checks a backup and counts its rows.
func summarize(ctx context.Context, path string) (info BackupInfo, err error) {
	l := loader{keep: func(_ Revision, r Row) {
		switch {
		case r.Table == tableJobs:
			info.Jobs++
		case r.Table == tableClusters && !r.indexed.flags.has(flagRemoved):
			info.Clusters++
		}
	}}
	if err := checkFile(ctx, path, &l); err != nil {
		return info, err
	}
	if len(l.head.spans) == 0 {
		return info, errors.New("no hub has used this file")
	}
	info.Revision, info.LastWrite = l.head.revision, l.head.writtenAt
	return info, nil
}

func copyFile(ctx context.Context, from, to string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	return writeFile(ctx, to, func(w io.Writer) error {
		_, err := io.Copy(w, f)
		return err
	})
}

// writeFile creates a file for its owner alone, and syncs it.
func writeFile(ctx context.Context, path string, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = write(contextWriter{ctx, f}); err == nil {
		err = f.Sync()
	}
	return errors.Join(cmp.Or(ctx.Err(), err), f.Close()) // bbolt's errors hide the context's
}

// contextWriter stops a long copy when its context ends.
type contextWriter struct {
	ctx context.Context
	to  io.Writer
}

func (w contextWriter) Write(b []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(b)
}

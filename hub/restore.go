package hub

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/backup"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// restoringDir holds a backup while it is checked and marked. The hub's store is replaced only after that.
const restoringDir = ".restoring"

// NewestBackup is the newest file that the schedule of the hub in dir has written to a directory.
func NewestBackup(dir, backups string) (string, error) {
	if err := needKeys(dir); err != nil {
		return "", err
	}
	authority, err := openAuthority(Config{Dir: dir})
	if err != nil {
		return "", err
	}

	return backup.Newest(backups, authority.Pin())
}

func needKeys(dir string) error {
	if missing(filepath.Join(dir, caDir)) && missing(filepath.Join(dir, macFile)) {
		return fmt.Errorf("%s does not have the hub's keys: first run `%s`", dir, shell.Line("waterwheel-hub", "keys", "import", "FILE", "--dir", dir))
	}

	return checkKeys(dir)
}

// Restore makes a backup the store of the hub in dir, which must have its keys and must not run. Changes then wait for each cluster
// until its agent has offered its jobs. If the previous store can be read, its revocations, removals, cordons and quotas stay.
// After an error or a kill, the hub has its previous store or the restored one.
func Restore(ctx context.Context, dir string, from io.Reader) (store.BackupInfo, error) {
	return restoreInto(ctx, dir, dir, from)
}

// restoreInto is Restore with the keys in another directory.
func restoreInto(ctx context.Context, keys, dir string, from io.Reader) (store.BackupInfo, error) {
	if err := needKeys(keys); err != nil {
		return store.BackupInfo{}, err
	}
	mac, err := openMAC(keys)
	if err != nil {
		return store.BackupInfo{}, err
	}
	draft := filepath.Join(dir, restoringDir)
	if err := errors.Join(os.RemoveAll(draft), os.Mkdir(draft, 0o700)); err != nil {
		return store.BackupInfo{}, fmt.Errorf("preparing the restore: %w", err)
	}
	defer os.RemoveAll(draft)
	file, opened := filepath.Join(draft, "backup"), filepath.Join(draft, storeDir)
	if err := copyTo(file, from); err != nil {
		return store.BackupInfo{}, err
	}
	info, err := store.Restore(ctx, file, opened)
	if err != nil {
		return store.BackupInfo{}, unusable(err)
	}
	previous, _ := store.Peek(ctx, filepath.Join(keys, storeDir)) // a damaged store is a reason to restore
	mark := func(t *store.Txn) error {
		t.RecordLoss(recovery.Restored, previous)
		info.Loss = t.Loss()

		return errors.Join(keepRoots(t, keys, previous), markRestored(t))
	}
	if err := errors.Join(os.Remove(file), markBackup(ctx, opened, mac, mark, file), os.RemoveAll(opened)); err != nil {
		return store.BackupInfo{}, err
	}
	done, err := store.Restore(ctx, file, filepath.Join(dir, storeDir))
	if errors.Is(err, store.ErrLocked) {
		return store.BackupInfo{}, fmt.Errorf("a hub runs in %s: stop it first; in Kubernetes, set restoreMode=true in its chart", dir)
	}
	info.PreviousDir = done.PreviousDir

	return info, err
}

// unusable is an error about the copy of a backup, without the copy's name.
func unusable(err error) error {
	if cause := errors.Unwrap(err); cause != nil {
		err = cause
	}
	if store.Remedy(err) != "" {
		return err
	}

	return fmt.Errorf("this is no complete backup of a hub (%w): use another one. Nothing was changed", err)
}

func copyTo(name string, from io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		_, err = io.Copy(f, from)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("copying the backup: %w", err)
	}

	return nil
}

// markBackup marks the store in dir as restored, and copies it to a file.
func markBackup(ctx context.Context, dir string, mac macKey, mark func(*store.Txn) error, file string) error {
	return withStore(ctx, store.Options{Dir: dir}, func(ctx context.Context, s *store.Store) error {
		if !signedBy(s.View(), mac) {
			return fmt.Errorf("the backup belongs to another hub than the %s here: use that hub's keys, in an empty directory. Nothing was changed", macFile)
		}
		if _, err := s.Write(ctx, store.Audit{Who: "restore", Verb: "hub.restore", Object: "hub"}, mark); err != nil {
			return err
		}
		_, err := s.Backup(ctx, file)

		return err
	})
}

// signedBy reports whether the orders in a store have the MAC of a key. One tells it for all.
func signedBy(view store.View, mac macKey) bool {
	for _, c := range view.Clusters() {
		for _, uid := range view.JobsOf(c.UID) {
			if row, ok := view.Order(c.UID, uid); ok {
				return mac.signed(row)
			}
		}
	}

	return true
}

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
	"strings"
	"sync"
	"testing"
	"time"
)

// backupOf backs up the store in a directory, and returns all that the store tells.
func backupOf(t *testing.T, dir string) (path, want string) {
	t.Helper()
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	path = filepath.Join(t.TempDir(), "backup")
	if _, err := s.Backup(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	return path, told(t, s)
}

// interrupted calls a function once, when a copy has begun.
type interrupted struct {
	backend
	during func()
}

func (b interrupted) copyTo(w io.Writer) error {
	var once sync.Once
	return b.backend.copyTo(writerFunc(func(p []byte) (int, error) {
		once.Do(b.during)
		return w.Write(p)
	}))
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestABackupHasOneRevisionWhileWritesGoOn(t *testing.T) {
	var s *running
	writes := func() {
		for g := range int32(20) {
			s.write(t, func(txn *Txn) {
				putJob(txn, "c1", "j1", "clicks", g+2)
				txn.PutOrder(FeedRow{ClusterUID: "c1", UID: fmt.Sprint(g), Body: make([]byte, 100<<10)}) // the file grows
			})
		}
	}
	s = withJob(t, Options{Dir: t.TempDir(), Init: true, faults: faults{wrap: func(b backend) backend { return interrupted{b, writes} }}})
	defer s.stop(t)
	var at time.Time
	s.write(t, func(txn *Txn) {
		at = txn.Now()
		putJob(txn, "c1", "j2", "views", 1)
		txn.PutCluster(Cluster{UID: "c1", Name: "eu-1", State: ClusterJoined})
		txn.PutCluster(Cluster{UID: "c0", Name: "eu-1", State: ClusterRemoved})
	})
	path, dir, want := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "new", "store"), told(t, s.Store)
	written, backupErr := s.Backup(t.Context(), path)
	checked, checkErr := CheckBackup(path)
	restored, restoreErr := Restore(t.Context(), path, dir)
	if err := errors.Join(backupErr, checkErr, restoreErr); err != nil || s.View().Head() != 22 {
		t.Fatalf("%v; the store is at revision %d", err, s.View().Head())
	}
	for _, info := range []BackupInfo{written, checked, restored} {
		if info != (BackupInfo{Revision: 2, LastWrite: at, Jobs: 2, Clusters: 1}) {
			t.Errorf("info: %+v, want the write at %v", info, at)
		}
	}
	if got := contents(t, dir); got != want {
		t.Errorf("restored:\n%s\nwant\n%s", got, want)
	}
	for _, name := range []string{path, dir, filepath.Join(dir, rowsFile)} {
		if info, err := os.Stat(name); err != nil || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
}

func TestAFailedBackupLeavesTheLastOne(t *testing.T) {
	dir := settled(t, 2)
	path, _ := backupOf(t, dir)
	before := filesOf(t, filepath.Dir(path))
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Backup(ended, path); !errors.Is(err, context.Canceled) {
		t.Errorf("with an ended context: %v", err)
	}
	if _, err := s.Backup(t.Context(), filepath.Join(dir, rowsFile)); err == nil || !strings.Contains(err.Error(), "another path") {
		t.Errorf("onto the store's own file: %v", err)
	}
	f, err := os.OpenFile(filepath.Join(dir, rowsFile), os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, _ := usedBytes(t, f.Name())
	if _, err := f.WriteAt(flip(t, "j1 generation")(b), 0); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Backup(t.Context(), path); err == nil || !strings.Contains(err.Error(), "checksum") {
		t.Errorf("of a store that was damaged while it is open: %v", err)
	}
	if !maps.EqualFunc(before, filesOf(t, filepath.Dir(path)), bytes.Equal) {
		t.Error("the directory of the backup was changed")
	}
}

func TestABadBackupIsRefusedAndChangesNothing(t *testing.T) {
	dir, older := settled(t, 2), t.TempDir()
	good, _ := backupOf(t, dir)
	unpackStore(t, 4, older)
	before := filesOf(t, dir)
	altered := func(fn func([]byte) []byte) func(string) { return func(path string) { alter(t, path, fn) } }
	for says, spoil := range map[string]func(path string){
		"no such file":       func(path string) { _ = os.Remove(path) },
		"is empty":           altered(cut(0)),
		"cut off":            altered(func(b []byte) []byte { return b[:len(b)-1] }),
		"not a store's file": altered(otherFormat),
		"checksum":           altered(flip(t, "admin/test")),
		"one of the two":     altered(func([]byte) []byte { return filesOf(t, older)[rowsFile] }),
		"no hub has used":    func(path string) { _ = replaceWithFileOf(path) },
	} {
		path := filepath.Join(dirWith(t, filesOf(t, filepath.Dir(good))), filepath.Base(good))
		spoil(path)
		_, checkErr := CheckBackup(path)
		_, restoreErr := Restore(t.Context(), path, dir)
		for _, err := range []error{checkErr, restoreErr} {
			if err == nil || !strings.Contains(err.Error(), says) || !strings.Contains(err.Error(), path) {
				t.Errorf("%v, want %q about %s", err, says, path)
			}
		}
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 1 || !maps.EqualFunc(before, filesOf(t, dir), bytes.Equal) {
		t.Errorf("the store's directory was changed: %v", entries)
	}
}

func TestRestoreRefusesARunningHub(t *testing.T) {
	dir := settled(t, 2)
	path, _ := backupOf(t, dir)
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	if _, err := Restore(t.Context(), path, dir); !errors.Is(err, ErrLocked) {
		t.Errorf("restore: %v, want ErrLocked", err)
	}
}

func TestRestoreKeepsThePreviousStoreAside(t *testing.T) {
	path, want := backupOf(t, settled(t, 2))
	older := t.TempDir()
	unpackStore(t, 4, older)
	for name, dir := range map[string]string{"current": settled(t, 3), "older": older, "damaged": dirWith(t, map[string][]byte{rowsFile: {}})} {
		before := filesOf(t, dir)
		info, err := Restore(t.Context(), path, dir)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		s := start(t, Options{Dir: dir})
		if got := told(t, s.Store); got != want {
			t.Errorf("%s: restored:\n%s\nwant\n%s", name, got, want)
		}
		s.write(t, func(txn *Txn) { txn.PutTenant(Tenant{Name: "later"}) })
		s.stop(t)
		_ = mustOpen(t, Options{Dir: dir}).Close()
		if filepath.Dir(info.PreviousDir) != dir || !maps.EqualFunc(before, filesOf(t, info.PreviousDir), bytes.Equal) {
			t.Errorf("%s: the previous store is not whole in %q", name, info.PreviousDir)
		}
	}
}

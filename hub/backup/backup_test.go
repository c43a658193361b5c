package backup_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/backup"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const pin = "sha256:0123456789abcdef"

// disk writes backups, or half of one while it is full.
type disk struct{ full atomic.Bool }

func (d *disk) write(_ context.Context, path string) (store.BackupInfo, error) {
	if err := os.WriteFile(path, []byte("rows"), 0o600); err != nil || d.full.Load() {
		return store.BackupInfo{}, errors.Join(err, errors.New("no space"))
	}

	return store.BackupInfo{Revision: 7}, nil
}

func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the directory has %q, %v; want %q", got, err, want)
	}
}

// runFor runs an hourly schedule that keeps two backups, as one life of a hub.
func runFor(t *testing.T, d time.Duration, dir string, write backup.Write) (newest time.Time) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	s := backup.Schedule{
		Dir: dir, Every: time.Hour, Keep: 2, Hub: pin, Write: write, Newest: func(at time.Time) { newest = at }, Logger: slog.New(slog.DiscardHandler),
	}
	if err := s.Run(ctx); err != nil {
		t.Fatal(err)
	}

	return newest
}

func TestTheScheduleOutlastsRestartsAndDeletesOnlyItsOwnBackups(t *testing.T) {
	dir := t.TempDir()
	const others = "hub-ffffffff-19990101T000000Z.backup"
	if err := os.WriteFile(filepath.Join(dir, others), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		for range 6 {
			runFor(t, 25*time.Minute, dir, new(disk).write)
		}
	})
	wantFiles(t, dir, "hub-01234567-20000101T010000Z.backup", "hub-01234567-20000101T020000Z.backup", others)
	if got, err := backup.Newest(dir, pin); err != nil || filepath.Base(got) != "hub-01234567-20000101T020000Z.backup" {
		t.Errorf("the newest is %s, %v", got, err)
	}
	if got, err := backup.Newest(dir, "sha256:aaaaaaaaaa"); err == nil {
		t.Errorf("a hub without backups gets %s", got)
	}
}

func TestAFailedBackupLeavesNothingDeletesNothingAndIsRepeated(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var d disk
		last := runFor(t, 90*time.Minute, dir, d.write)
		d.full.Store(true)
		if newest := runFor(t, 3*time.Hour, dir, d.write); !newest.Equal(last) {
			t.Errorf("the newest is said to be of %s, want %s", newest, last)
		}
		wantFiles(t, dir, "hub-01234567-20000101T000000Z.backup", "hub-01234567-20000101T010000Z.backup")
		time.AfterFunc(30*time.Second, func() { d.full.Store(false) })
		runFor(t, 10*time.Minute, dir, d.write)
		wantFiles(t, dir, "hub-01234567-20000101T010000Z.backup", "hub-01234567-20000101T043100Z.backup")
	})
}

func TestOneDownloadAtATimeAndNoFileStays(t *testing.T) {
	var d disk
	dir := t.TempDir()
	downloads := backup.Downloads{Scratch: filepath.Join(dir, "scratch"), Write: d.write}
	d.full.Store(true)
	if _, _, err := downloads.Open(t.Context()); !errors.Is(err, backup.ErrFailed) {
		t.Errorf("on a full disk: %v", err)
	}
	d.full.Store(false)
	for range 2 {
		copied, revision, err := downloads.Open(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		wantFiles(t, dir)
		if _, _, err := downloads.Open(t.Context()); !errors.Is(err, backup.ErrBusy) {
			t.Errorf("a second one: %v", err)
		}
		if got, err := io.ReadAll(copied); errors.Join(err, copied.Close()) != nil || string(got) != "rows" || revision != 7 {
			t.Errorf("%q of revision %d, %v", got, revision, err)
		}
	}
}

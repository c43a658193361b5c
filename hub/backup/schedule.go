package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	timeFormat = "20060102T150405Z"
	extension  = ".backup"
	retryAfter = time.Minute
)

// Write copies a store to a file, and checks the copy: see store.Store.Backup.
type Write func(ctx context.Context, path string) (store.BackupInfo, error)

// Schedule writes backups into a directory.
type Schedule struct {
	Dir   string
	Every time.Duration
	Keep  int    // the newest ones
	Hub   string // pin of the hub's root

	Write  Write
	Newest func(time.Time) // is told the time of the newest backup
	Logger *slog.Logger
}

// Run writes a backup whenever the newest one is Every old, until ctx ends. After a failure it logs and tries again.
func (s Schedule) Run(ctx context.Context) error {
	for {
		wait, err := s.step(ctx, time.Now())
		if err != nil && ctx.Err() == nil {
			s.Logger.Error("the scheduled backup failed", "dir", s.Dir, telemetry.Err(err))
			wait = retryAfter
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// step writes a backup if one is due, and says when to look again.
func (s Schedule) step(ctx context.Context, now time.Time) (time.Duration, error) {
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return 0, err
	}
	have, err := list(s.Dir, s.Hub)
	if err != nil {
		return 0, err
	}
	if newest := lastBefore(have, now); !newest.IsZero() {
		s.Newest(newest)
		if wait := newest.Add(s.Every).Sub(now); wait > 0 {
			return wait, nil
		}
	}
	path := filepath.Join(s.Dir, fileName(s.Hub, now))
	info, err := s.write(ctx, path)
	if err != nil {
		return 0, err
	}
	s.Newest(now)
	s.Logger.Info("backup written", "file", path, telemetry.KeyRevision, int64(info.Revision))
	var errs []error
	for _, at := range have[:max(0, len(have)+1-s.Keep)] {
		errs = append(errs, os.Remove(filepath.Join(s.Dir, fileName(s.Hub, at))))
	}

	return 0, errors.Join(errs...)
}

// write makes a backup in a directory of its own, so that the next one removes whatever a kill has left.
func (s Schedule) write(ctx context.Context, path string) (info store.BackupInfo, err error) {
	err = inScratch(ctx, filepath.Join(s.Dir, "."+prefix(s.Hub)+"writing"), s.Write, func(written string, i store.BackupInfo) error {
		info = i

		return os.Rename(written, path)
	})
	if err != nil {
		return info, err
	}
	dir, err := os.Open(s.Dir)
	if err != nil {
		return info, err
	}

	return info, errors.Join(dir.Sync(), dir.Close())
}

// lastBefore is the last of some times that is not after now; zero: none is. A clock that was wrong once stops no backups.
func lastBefore(times []time.Time, now time.Time) (last time.Time) {
	for _, at := range times {
		if !at.After(now) {
			last = at
		}
	}

	return last
}

// prefix begins the names of a hub's backups.
func prefix(hub string) string { return fmt.Sprintf("hub-%.8s-", strings.TrimPrefix(hub, "sha256:")) }

func fileName(hub string, at time.Time) string {
	return prefix(hub) + at.UTC().Format(timeFormat) + extension
}

// list gives the times of a hub's backups in a directory, oldest first.
func list(dir, hub string) ([]time.Time, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var times []time.Time
	for _, e := range entries {
		at, err := time.Parse(timeFormat, strings.TrimSuffix(strings.TrimPrefix(e.Name(), prefix(hub)), extension))
		if err == nil && e.Name() == fileName(hub, at) {
			times = append(times, at)
		}
	}

	return times, nil
}

// Newest is the path of a hub's newest backup in a directory. hub is the pin of its root.
func Newest(dir, hub string) (string, error) {
	have, err := list(dir, hub)
	if err != nil {
		return "", err
	}
	if len(have) == 0 {
		return "", fmt.Errorf("%s has no backup of the hub with these keys: their names are %sTIME%s", dir, prefix(hub), extension)
	}

	return filepath.Join(dir, fileName(hub, have[len(have)-1])), nil
}

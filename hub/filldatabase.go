package hub

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// movedDir is the name of a store after its import, so that no hub starts from it by mistake.
const movedDir = "store.moved"

func checkNotMoved(dir string) error {
	if missing(filepath.Join(dir, storeDir)) && !missing(filepath.Join(dir, movedDir)) {
		return fmt.Errorf("the store in %s was moved to PostgreSQL: set database.urlFile, or come back with `waterwheel backup` and `waterwheel-hub restore`", dir)
	}

	return nil
}

// withDatabase opens the database of a configuration for as long as use takes.
func withDatabase(ctx context.Context, cfg Config, use func(store.Export) error) error {
	db, keys, err := openDatabase(ctx, cfg)
	if err != nil {
		return err
	}
	defer db.Close()

	return use(store.Export{To: db, Keys: keys})
}

// holdsHub reports whether a database has the hub of these keys. One that has another hub is an error.
func holdsHub(ctx context.Context, e store.Export) (bool, error) {
	switch state, err := e.To.State(ctx); {
	case errors.Is(err, postgres.ErrEmpty):
		return false, nil
	case err != nil:
		return false, err
	case state.Keys != e.Keys:
		return false, fmt.Errorf("%s: %w: use that hub's keys, or an empty database", e.To, store.ErrOtherHub)
	}

	return true, nil
}

// inScratch gives use a directory that is removed afterwards.
func inScratch(use func(dir string) error) error {
	dir, err := os.MkdirTemp("", "waterwheel-hub-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	return use(dir)
}

// InitDatabase makes a new hub in an empty database, for the keys in cfg.Dir. One that has this hub stays as it is.
func InitDatabase(ctx context.Context, cfg Config) (created bool, err error) {
	err = withDatabase(ctx, cfg, func(e store.Export) error {
		if holds, err := holdsHub(ctx, e); holds || err != nil {
			return err
		}
		if dir := filepath.Join(cfg.Dir, storeDir); !missing(dir) {
			return fmt.Errorf("%s holds a store, and a new hub would not have its jobs: move it with `waterwheel-hub database import`", cfg.Dir)
		}
		err := inScratch(func(dir string) error {
			if err := initStore(ctx, dir, slog.New(slog.DiscardHandler)); err != nil {
				return err
			}
			_, err := store.CopyToDatabase(ctx, dir, e)

			return err
		})
		if created = err == nil; errors.Is(err, postgres.ErrExists) { // another replica was first
			_, err = holdsHub(ctx, e)
		}

		return err
	})

	return created, err
}

// ErrImported says that the store was imported before.
var ErrImported = errors.New("the database already holds this hub")

// ImportStore copies the store in cfg.Dir into an empty database, and renames it to info.PreviousDir. Its hub must not run.
// After an error or a kill the database is empty or complete, and the call can be repeated.
func ImportStore(ctx context.Context, cfg Config, progress func(rows int)) (info store.BackupInfo, err error) {
	dir, moved := filepath.Join(cfg.Dir, storeDir), filepath.Join(cfg.Dir, movedDir)
	err = withDatabase(ctx, cfg, func(e store.Export) error {
		switch holds, err := holdsHub(ctx, e); {
		case err != nil:
			return err
		case missing(dir) && holds:
			return ErrImported
		case missing(dir):
			return fmt.Errorf("%s has no %s to import: for a backup use `waterwheel-hub restore`, for a new hub `waterwheel-hub database init`", cfg.Dir, storeDir)
		case !missing(moved):
			return fmt.Errorf("%s is left from an earlier import: move it away first", moved)
		}
		e.Progress, e.Then = progress, func() error { return errors.Join(os.Rename(dir, moved), syncDir(cfg.Dir)) }
		info, err = store.CopyToDatabase(ctx, dir, e)

		return needsEmpty(err)
	})
	info.PreviousDir = moved

	return info, err
}

func needsEmpty(err error) error {
	if errors.Is(err, postgres.ErrExists) {
		return fmt.Errorf("%w, which is never overwritten: create an empty database, and put its URL into database.urlFile", err)
	}

	return err
}

// RestoreDatabase is Restore for a hub on PostgreSQL. The database must be empty.
func RestoreDatabase(ctx context.Context, cfg Config, from io.Reader) (info store.BackupInfo, err error) {
	err = withDatabase(ctx, cfg, func(e store.Export) error {
		return inScratch(func(dir string) error {
			if info, err = restoreInto(ctx, cfg.Dir, dir, from); err != nil {
				return err
			}
			_, err := store.CopyToDatabase(ctx, filepath.Join(dir, storeDir), e)

			return needsEmpty(err)
		})
	})

	return info, err
}

// ReportRestoredDatabase says that the database was set back by its own means. The next leader then waits for the agents, as after Restore.
func ReportRestoredDatabase(ctx context.Context, cfg Config) error {
	return withDatabase(ctx, cfg, func(e store.Export) error {
		if _, err := holdsHub(ctx, e); err != nil {
			return err
		}

		return e.To.ReportLoss(ctx)
	})
}

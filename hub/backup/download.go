package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Refusals of Open.
var (
	ErrBusy   = errors.New("another backup is being downloaded: try again when it is done")
	ErrFailed = errors.New("the hub cannot make a backup")
)

// Downloads makes the copies that admins download. There is one at a time, because each is as large as the store.
type Downloads struct {
	Scratch string // a directory that exists only while a copy is written
	Write   Write

	busy sync.Mutex
}

// Open makes a checked copy. It has no name, so it is gone when it is closed or the hub ends.
func (d *Downloads) Open(ctx context.Context) (io.ReadSeekCloser, store.Revision, error) {
	if !d.busy.TryLock() {
		return nil, 0, ErrBusy
	}
	copied := download{done: d.busy.Unlock}
	var revision store.Revision
	err := inScratch(ctx, d.Scratch, d.Write, func(written string, info store.BackupInfo) (err error) {
		revision = info.Revision
		copied.File, err = os.Open(written)

		return err
	})
	if err != nil {
		d.busy.Unlock()

		return nil, 0, fmt.Errorf("%w: %w", ErrFailed, err)
	}

	return copied, revision, nil
}

type download struct {
	*os.File
	done func()
}

// Close implements io.Closer. Call it once.
func (d download) Close() error {
	defer d.done()

	return d.File.Close()
}

// inScratch writes a backup into a directory that is emptied before, and removed after use.
func inScratch(ctx context.Context, scratch string, write Write, use func(path string, info store.BackupInfo) error) error {
	if err := errors.Join(os.RemoveAll(scratch), os.Mkdir(scratch, 0o700)); err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	path := filepath.Join(scratch, "hub"+extension)
	info, err := write(ctx, path)
	if err != nil {
		return err
	}

	return use(path, info)
}

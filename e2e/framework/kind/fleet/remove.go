package fleet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/storage"
	"github.com/waterwheel-io/waterwheel/e2e/offline/engine"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

// claim makes a world this process's alone for as long as it lives.
func claim(name string) error {
	root, err := cluster.Root()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(root, 0o755); err != nil {
		return fmt.Errorf("claim world %s: %w", name, err)
	}
	if err := filecache.Hold(filepath.Join(root, lockOf+name)); err != nil {
		return fmt.Errorf("world %s: %w", name, err)
	}
	return nil
}

// lockOf begins the names of worlds' locks.
const lockOf = "lock-"

// RemoveAll removes every world, and the engine that was started for them. It is refused while one is in use.
func RemoveAll(ctx context.Context, progress io.Writer) error {
	root, err := cluster.Root()
	if err != nil {
		return err
	}
	locks, err := filepath.Glob(filepath.Join(root, lockOf+"*"))
	if err != nil {
		return err
	}
	for _, path := range locks {
		if err := Remove(ctx, strings.TrimPrefix(filepath.Base(path), lockOf), progress); err != nil {
			return err
		}
	}
	return nil
}

// Left is what a removal left, as engines and kernel list it.
type Left struct {
	Containers int // nodes of the world's clusters
	Processes  int // of its storage, and of the engine that this module started, if that was to go
}

// Remove removes a world by its name, finished or not: clusters, storage, the files of who typed. The engine goes too if
// this module started it, no other world's clusters are in it, and no other process works with it.
func Remove(ctx context.Context, name string, progress io.Writer) error {
	if err := claim(name); err != nil {
		return err
	}
	root, err := cluster.Root()
	if err != nil {
		return err
	}
	ended := []string{filepath.Join(root, "storage-"+name)} // no process may name these any more
	say := &teller{to: progress, began: time.Now()}
	o := engine.Options{Progress: say.line}
	errs := []error{engine.Revive(ctx, o)}
	var stay []*engine.Engine
	for _, e := range engine.Running(ctx, o) {
		more, err := removeClusters(e, name, say.line)
		if e.Own && !more {
			if _, err = engine.Stop(ctx, o); errors.Is(err, engine.ErrUsed) {
				more, err = true, nil
			}
		}
		errs = append(errs, err)
		if e.Own && !more {
			ended = append(ended, engine.DefaultState)
			continue
		}
		stay = append(stay, e)
		if e.Own {
			say.line("Docker stays: it is used for more than this")
		}
	}
	errs = append(errs, forget(ctx, name))
	left, err := look(ctx, name, stay, ended)
	if left != (Left{}) {
		errs = append(errs, fmt.Errorf("%d containers and %d processes remain", left.Containers, left.Processes))
	}
	return errors.Join(append(errs, err)...)
}

// look counts what is left of a world in the engines that stay, and of what was ended: that may take a moment to be gone.
func look(ctx context.Context, name string, stay []*engine.Engine, ended []string) (left Left, err error) {
	var errs []error
	for _, e := range stay {
		names, err := cluster.List(e)
		errs = append(errs, err)
		for _, full := range names {
			if belongs(full, name) {
				left.Containers++
			}
		}
	}
	_ = framework.Poll(ctx, 10*time.Second, func(context.Context) error {
		left.Processes = 0
		for _, path := range ended {
			left.Processes += len(host.Find("", path+"/"))
		}
		return framework.Unless(left.Processes == 0, nil, "processes remain")
	})
	return left, errors.Join(errs...)
}

// removeLeft removes what an earlier world of the name left: one that was killed, whose clusters, jobs, invitations and
// storage would be taken for this one's.
func (b *Base) removeLeft(ctx context.Context) error {
	if _, err := removeClusters(b.Engine, b.o.Name, func(line string) { b.Say("left by an earlier world: " + line) }); err != nil {
		return fmt.Errorf("remove what an earlier world left: %w", err)
	}
	return forget(ctx, b.o.Name)
}

// removeClusters removes a world's clusters from an engine. more says that there are others in it, or may be.
func removeClusters(e *engine.Engine, world string, say func(line string)) (more bool, err error) {
	names, err := cluster.List(e)
	if err != nil {
		return true, err
	}
	var errs []error
	for _, full := range names {
		if !belongs(full, world) {
			more = true
			continue
		}
		c, err := cluster.Handle(e, full)
		if err == nil {
			err = c.Delete()
		}
		if err == nil {
			say("cluster " + full + " is removed")
		}
		errs = append(errs, err)
	}
	return more, errors.Join(errs...)
}

// belongs reports whether a cluster is one of a fleet's: of a world of that name, and not of one whose name begins with it.
func belongs(full, world string) bool {
	rest, ok := strings.CutPrefix(full, cluster.Prefix+world+"-")
	if rest == "vendor" {
		return ok
	}
	number, customer := strings.CutPrefix(rest, "c")
	_, err := strconv.ParseUint(number, 10, 16)
	return ok && customer && err == nil
}

// forget ends a world's storage and removes its files.
func forget(ctx context.Context, name string) error {
	root, err := cluster.Root()
	if err != nil {
		return err
	}
	dir := filepath.Join(root, "storage-"+name)
	s, err := storage.Attach(dir, nil)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return err
	default:
		if err := s.Stop(ctx); err != nil {
			return fmt.Errorf("end the storage: %w", err)
		}
	}
	return errors.Join(os.RemoveAll(dir), os.RemoveAll(filepath.Join(root, "home-"+name)))
}

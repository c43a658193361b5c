package fleet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// UseRelease gives a compact fleet the programs and charts of a commit, or with none those of this checkout. Unless it has
// them already, it loses its jobs and its second cluster.
func (f *Fleet) UseRelease(ctx context.Context, commit string) error {
	root, err := sourcesOf(ctx, commit)
	if err != nil || root == f.root {
		return err
	}
	f.root = root
	err = f.task("programs of "+root, func() (err error) {
		if f.Hub, err = image.HubPrograms.Image(ctx, f.log, root); err != nil {
			return err
		}
		if f.Agent, err = image.AgentPrograms.Image(ctx, f.log, root); err != nil {
			return err
		}
		return f.prepare(ctx)
	})
	if err != nil {
		return err
	}
	if err := f.RemoveSecond(); err != nil {
		return err
	}
	return f.makeCompact(ctx)
}

// sourcesOf unpacks a commit of this repository into the cache.
func sourcesOf(ctx context.Context, commit string) (string, error) {
	root, err := source.Root(ctx)
	if err != nil || commit == "" {
		return root, err
	}
	releases, err := filecache.Dir("releases")
	if err != nil {
		return "", err
	}
	dir := filepath.Join(releases, commit)
	_, err = filecache.Fill(ctx, dir, func(ctx context.Context, temporary string) error {
		if out, err := run.Command(ctx, "git", "-C", root, "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
			return fmt.Errorf("the history of %s lacks the release %s; get it with `git fetch --unshallow`, or use a full clone: %w: %s", root, commit, err, out)
		}
		if err := os.Mkdir(temporary, 0o755); err != nil {
			return err
		}
		if out, err := run.Command(ctx, "bash", "-o", "pipefail", "-c", `git -C "$0" archive "$1" | tar -x -C "$2"`, root, commit, temporary).CombinedOutput(); err != nil {
			return fmt.Errorf("unpack the release %s: %w: %s", commit, err, out)
		}
		return nil
	})
	return dir, err
}

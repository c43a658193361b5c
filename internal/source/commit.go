package source

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Of unpacks a commit of this repository into the cache. Without a commit it is Root.
func Of(ctx context.Context, commit string) (string, error) {
	root, err := Root(ctx)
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

package fleet

import (
	"context"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// UseRelease gives a compact fleet the programs and charts of a commit, or with none those of this checkout. Unless it has
// them already, it loses its jobs and its second cluster.
func (f *Fleet) UseRelease(ctx context.Context, commit string) error {
	root, err := source.Of(ctx, commit)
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

package host

import (
	"context"
	"fmt"
	"os"

	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// Build compiles the product's programs into a directory.
func Build(ctx context.Context, bin string) error { return BuildRelease(ctx, bin, "") }

// BuildRelease is Build for a commit, or with none for this checkout.
func BuildRelease(ctx context.Context, bin, commit string) error {
	root, err := source.Of(ctx, commit)
	if err != nil {
		return err
	}
	cmd := run.Command(ctx, "go", "build", "-o", bin+"/", source.Module+"/cmd/...")
	cmd.Dir, cmd.Env = root, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build the programs: %w\n%s", err, out)
	}
	return nil
}

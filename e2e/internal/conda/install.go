package conda

import (
	"context"
	"fmt"
	"os"
	"os/exec"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Install puts packages such as NAME=VERSION into a new directory. It returns exec.ErrNotFound if the machine has no client.
func Install(ctx context.Context, prefix string, packages ...string) error {
	for _, client := range []string{"micromamba", "mamba", "conda"} {
		if _, err := exec.LookPath(client); err != nil {
			continue
		}
		if err := os.RemoveAll(prefix); err != nil {
			return err
		}
		args := append([]string{"create", "-y", "-q", "-p", prefix, "--override-channels", "-c", "conda-forge"}, packages...)
		if out, err := run.Command(ctx, client, args...).CombinedOutput(); err != nil {
			return fmt.Errorf("install %s with %s: %w: %s", packages[0], client, err, out)
		}
		return nil
	}
	return exec.ErrNotFound
}

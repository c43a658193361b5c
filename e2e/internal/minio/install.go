package minio

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// release is the version of conda-forge's package minio-server.
const release = "2025.01.20.14.49.07"

// Binary returns the server's program. It installs the pinned release from conda-forge, once for each machine. Without a
// client for that, it takes the minio in PATH.
func Binary(ctx context.Context) (string, error) {
	dir, err := filecache.Dir("minio")
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "minio-"+release)
	_, err = filecache.Fill(ctx, path, install)
	if errors.Is(err, exec.ErrNotFound) {
		if path, err = exec.LookPath("minio"); err != nil {
			return "", errors.New("MinIO is missing: put micromamba, mamba, conda or minio into PATH")
		}
	}
	return path, err
}

// install keeps only the program of the package, which needs no library.
func install(ctx context.Context, path string) error {
	for _, client := range []string{"micromamba", "mamba", "conda"} {
		if _, err := exec.LookPath(client); err != nil {
			continue
		}
		prefix := path + ".prefix"
		if err := os.RemoveAll(prefix); err != nil {
			return err
		}
		cmd := run.Command(ctx, client, "create", "-y", "-q", "-p", prefix, "--override-channels", "-c", "conda-forge", "minio-server="+release)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("install MinIO with %s: %w: %s", client, err, out)
		}
		return errors.Join(os.Rename(filepath.Join(prefix, "bin", "minio"), path), os.RemoveAll(prefix))
	}
	return exec.ErrNotFound
}

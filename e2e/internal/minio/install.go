package minio

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/e2e/internal/conda"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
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
	prefix := path + ".prefix"
	if err := conda.Install(ctx, prefix, "minio-server="+release); err != nil {
		return err
	}
	return errors.Join(os.Rename(filepath.Join(prefix, "bin", "minio"), path), os.RemoveAll(prefix))
}

package counter

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// pythons are the interpreters that PyFlink is installed for: its packages exist for few versions of Python.
var pythons = []string{"python3.11", "python3.10", "python3.9", "python3"}

// PyFlink is a Python with PyFlink of a Flink version. It is installed once, with pip, and kept in the cache.
func PyFlink(ctx context.Context, version string) (python string, err error) {
	cache, err := flinkdist.DefaultCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "pyflink", version)
	python, complete := filepath.Join(dir, "bin", "python"), filepath.Join(dir, "complete")
	if _, err := os.Stat(complete); err == nil {
		return python, nil
	}
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	var failed error
	for _, base := range pythons {
		err := install(ctx, base, dir, python, version)
		if err == nil {
			return python, os.WriteFile(complete, nil, 0o644)
		}
		failed = errors.Join(failed, err)
	}
	return "", fmt.Errorf("install PyFlink %s: %w", version, failed)
}

func install(ctx context.Context, base, dir, python, version string) error {
	for _, words := range [][]string{
		{base, "-m", "venv", "--clear", dir},
		{python, "-m", "pip", "install", "-q", "--disable-pip-version-check", "apache-flink==" + version},
	} {
		if out, err := run.Command(ctx, words[0], words[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%q: %w: %s", words, err, out)
		}
	}
	return nil
}

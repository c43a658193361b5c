package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// binaries is a directory that has all the named ones; what is missing is built.
func binaries(ctx context.Context, names []string) (string, error) {
	if dir := os.Getenv("WATERWHEEL_KUBE_BIN"); dir != "" {
		for _, name := range names {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				return "", fmt.Errorf("WATERWHEEL_KUBE_BIN=%s: %w", dir, err)
			}
		}
		return dir, nil
	}
	module, err := moduleDir()
	if err != nil {
		return "", err
	}
	cmd := run.Command(ctx, "go", append([]string{"run", ".", "bin", "-out", "-"}, names...)...)
	cmd.Dir = module
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("build %s: %w: %s", strings.Join(names, ", "), err, strings.TrimSpace(errs.String()))
	}
	return strings.TrimSpace(out.String()), nil
}

// moduleDir is the directory of the module that builds Kubernetes: looked for from the working directory upwards, since a
// binary built with -trimpath does not know where its sources are.
func moduleDir() (string, error) {
	start, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("find the module that builds Kubernetes: %w", err)
	}
	for dir := start; ; dir = filepath.Dir(dir) {
		module := filepath.Join(dir, "e2e", "offline", "node")
		if _, err := os.Stat(filepath.Join(module, "go.mod")); err == nil {
			return module, nil
		}
		if dir == filepath.Dir(dir) {
			return "", fmt.Errorf("find the module that builds Kubernetes: no e2e/offline/node/go.mod in %s or above it", start)
		}
	}
}

// KubectlDir is a directory that has kubectl.
func KubectlDir(ctx context.Context) (string, error) { return binaries(ctx, []string{"kubectl"}) }

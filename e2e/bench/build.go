package main

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// Directories, from the top of the repository.
const (
	checkout = "."
	peers    = "e2e/bench/peers"
)

// build builds a program, without flags: so it uses what the go command has compiled for others.
func build(ctx context.Context, module, pkg, to string) (string, error) {
	root, err := source.Root(ctx)
	if err != nil {
		return "", err
	}
	path := filepath.Join(to, filepath.Base(pkg))
	say("building %s", filepath.Base(pkg))
	cmd := run.Command(ctx, "go", "build", "-o", path, pkg)
	cmd.Dir = filepath.Join(root, module)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w: %s", pkg, err, out)
	}
	return path, nil
}

package source

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Module is the path of the product's module.
const Module = "github.com/waterwheel-io/waterwheel"

// Root returns the directory of the checkout.
func Root(ctx context.Context) (string, error) {
	out, err := run.Command(ctx, "go", "list", "-m", "-f", "{{.Dir}}", Module).Output()
	if err != nil {
		return "", fmt.Errorf("find the sources of %s (run this inside its checkout): %w", Module, err)
	}
	return strings.TrimSpace(string(out)), nil
}

// Build runs go build in a directory, for a program of other people.
func Build(ctx context.Context, dir string, env []string, args ...string) error {
	_, err := patient(ctx, dir, env, append([]string{"build"}, args...)...)
	return err
}

// Tool returns the path of a tool that a module file of .ci/tools pins. The go command builds it when its cache has none.
func Tool(ctx context.Context, root, file, name string) (string, error) {
	out, err := patient(ctx, root, nil, "tool", "-n", "-modfile=.ci/tools/"+file+".mod", name)
	return strings.TrimSpace(out), err
}

// LongTool returns the path of a tool that takes long to compile: the one on PATH, or else the one that .ci/tools/long pins.
func LongTool(ctx context.Context, name string) (string, error) {
	if path, err := exec.LookPath(name); err == nil {
		return path, nil
	}
	root, err := Root(ctx)
	if err != nil {
		return "", err
	}
	return Tool(ctx, root, "long/"+name, name)
}

// patient runs the go command and returns its output. It tries a few times: the go command gives up at the first request
// for a module that fails, and what it has got stays.
func patient(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	for pauses := []time.Duration{5 * time.Second, 20 * time.Second, time.Minute}; ; pauses = pauses[1:] {
		cmd := run.Command(ctx, "go", args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
		var out, said bytes.Buffer
		cmd.Stdout, cmd.Stderr = &out, &said
		err := cmd.Run()
		if err == nil {
			return out.String(), nil
		}
		err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(append(out.Bytes(), said.Bytes()...)))
		if len(pauses) == 0 {
			return "", err
		}
		select {
		case <-ctx.Done():
			return "", err
		case <-time.After(pauses[0]):
		}
	}
}

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"

	"github.com/waterwheel-io/waterwheel/internal/source"
)

// cosign signs or verifies with one key. It uses no transparency log: that would make the names of private repositories
// public, and Flux does not ask it about a signature by a key.
type cosign struct{ path, key string }

func (r release) findCosign(ctx context.Context, key string) (cosign, error) {
	c := cosign{key: key}
	err := r.step("finding or compiling cosign", func() (err error) {
		c.path, err = source.LongTool(ctx, "cosign")

		return err
	})

	return c, err
}

func (c cosign) sign(ctx context.Context, ref name.Digest) error {
	return c.run(ctx, "sign", "--use-signing-config=false", "--tlog-upload=false", ref.String())
}

func (c cosign) signFile(ctx context.Context, file, signature string) error {
	return c.run(ctx, "sign-blob", "--use-signing-config=false", "--tlog-upload=false", "--bundle", signature, file)
}

func (c cosign) verify(ctx context.Context, ref name.Digest) error {
	return c.run(ctx, "verify", "--insecure-ignore-tlog", ref.String())
}

func (c cosign) run(ctx context.Context, verb string, args ...string) error {
	cmd := exec.CommandContext(ctx, c.path, append([]string{verb, "--key", c.key}, args...)...)
	cmd.Env = append(os.Environ(), "COSIGN_PASSWORD="+os.Getenv("COSIGN_PASSWORD")) // nobody would see a prompt
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cosign %s: %w\n%s", verb, err, strings.TrimSpace(string(out)))
	}

	return nil
}

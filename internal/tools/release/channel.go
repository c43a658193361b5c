package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/waterwheel-io/waterwheel/internal/build"
)

// moveChannel gives the channel's tag to the agent's chart of this release, if the clusters' key verifies that chart.
func (r release) moveChannel(ctx context.Context, registry, channel, publicKey string) error {
	tag, err := tagIn(registry, chartsPath+agentChart, r.version)
	if err != nil {
		return err
	}
	if err := build.CheckChannel(channel); err != nil {
		return fmt.Errorf("CHANNEL %w", err)
	}
	if publicKey == "" {
		return errors.New("PUBLIC_KEY is required: the key that the clusters have, such as PUBLIC_KEY=cosign.pub")
	}
	chart, err := remote.Get(tag, withLogin(ctx)...)
	if isNotFound(err) {
		return fmt.Errorf("%s does not exist: run make publish first, or name another RELEASE", tag)
	}
	if err != nil {
		return err
	}
	verifier, err := r.findCosign(ctx, publicKey)
	if err != nil {
		return err
	}
	if err := verifier.verify(ctx, tag.Digest(chart.Digest.String())); err != nil {
		return fmt.Errorf("channel %s was not moved, because %s does not verify %s: %w", channel, publicKey, tag, err)
	}
	if err := remote.Tag(tag.Tag(channel), chart, withLogin(ctx)...); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "Channel %s of oci://%s is now release %s.\n", channel, tag.Context(), r.version)

	return nil
}

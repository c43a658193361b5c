package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// publish pushes and signs the images and charts of a package, and signs its checksums. It can be repeated after a failure.
func (r release) publish(ctx context.Context, from, registry, key string) error {
	if key == "" {
		return errors.New("KEY is required: a file from `cosign generate-key-pair`, or the URI of a KMS")
	}
	scratch, err := os.MkdirTemp("", "waterwheel-publish-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	r.dir = &directory{path: from}
	artifacts, err := r.artifacts(registry, scratch)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "Waterwheel %s from %s into %s\n", r.version, from, registry)
	for _, a := range artifacts {
		if err := a.checkTag(ctx); err != nil {
			return err
		}
	}
	signer, err := r.findCosign(ctx, key)
	if err != nil {
		return err
	}
	if err := signer.signFile(ctx, r.dir.file(sums), r.dir.file(sumsSignature)); err != nil {
		return fmt.Errorf("nothing was pushed: check KEY, COSIGN_PASSWORD, and that cosign has version 3: %w", err)
	}
	for _, a := range artifacts {
		if err := r.step("pushing and signing "+a.tag.String(), func() error { return a.publish(ctx, signer) }); err != nil {
			return fmt.Errorf("publish %s: %w", a.tag, err)
		}
	}
	fmt.Fprintf(r.out, "\n%s signs the other files. Upgrade the hub, and then move a channel with make channel.\n", r.dir.file(sumsSignature))

	return nil
}

// checkTag refuses a tag that the user may not push, or that names other content.
func (a artifact) checkTag(ctx context.Context) error {
	if err := checkPush(ctx, a.tag); err != nil {
		return err
	}
	switch before, err := remote.Head(a.tag, withLogin(ctx)...); {
	case isNotFound(err):
		return nil
	case err != nil:
		return err
	case before.Digest != a.digest:
		return fmt.Errorf("%s exists with other content, and a release never changes: package and publish with a new RELEASE", a.tag)
	default:
		return nil
	}
}

// publish sets the tag last, so that it never names something unsigned.
func (a artifact) publish(ctx context.Context, signer cosign) error {
	byDigest := a.tag.Digest(a.digest.String())
	if err := remote.Push(byDigest, a.content, withLogin(ctx)...); err != nil {
		return err
	}
	if err := signer.sign(ctx, byDigest); err != nil {
		return err
	}

	return remote.Tag(a.tag, a.content, withLogin(ctx)...)
}

func isNotFound(err error) bool {
	refusal, ok := errors.AsType[*transport.Error](err)

	return ok && refusal.StatusCode == http.StatusNotFound
}

package fleet

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/e2e/offline/flinkimage"
	"github.com/waterwheel-io/waterwheel/internal/example"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

// The Dockerfile with which a user puts a job, and PyFlink, into the official image.
const (
	withJar    = "FROM %s\nCOPY ledger.jar /opt/flink/usrlib/\n"
	withPython = `USER root
RUN apt-get update && apt-get install -y --no-install-recommends python3 python3-pip python3-dev gcc default-jdk-headless
RUN JAVA_HOME=/usr/lib/jvm/default-java PIP_BREAK_SYSTEM_PACKAGES=1 pip3 install --no-cache-dir apache-flink==%s
`
)

// envOfficialImage names the variable that forbids the stand-in, for a run that must prove the official image.
const envOfficialImage = "WATERWHEEL_OFFICIAL_IMAGE"

// FlinkImage returns the official Flink image with the ledger job, or a stand-in where Docker cannot get that image.
func (b *Base) FlinkImage(ctx context.Context, python bool) (image.Archive, error) {
	dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: b.o.Version, Progress: b.Say})
	if err != nil {
		return image.Archive{}, err
	}
	jar, err := example.Build(ctx, example.Options{FlinkLib: dist.Lib})
	if err != nil {
		return image.Archive{}, err
	}
	official := "flink:" + dist.Version + "-java17"
	pulled, err := b.pullOfficial(ctx, official)
	if err != nil {
		return image.Archive{}, err
	}
	if !pulled {
		return flinkimage.Build(ctx, b.log, dist, jar, python)
	}
	dockerfile := fmt.Sprintf(withJar, official)
	if python {
		dockerfile += fmt.Sprintf(withPython, dist.Version)
	}
	return b.dockerBuild(ctx, files.Tree{"Dockerfile": {Mode: 0o644, Content: dockerfile}, "ledger.jar": {Mode: 0o644, Source: jar}})
}

// pullOfficial gets an image unless Docker has it. It returns false if a stand-in must do, and an error if none may.
func (b *Base) pullOfficial(ctx context.Context, name string) (bool, error) {
	_, err := b.Engine.Docker(ctx, "image", "inspect", name)
	if err != nil {
		_, err = b.Engine.Docker(ctx, "pull", "-q", name)
	}
	switch {
	case err == nil:
		return true, nil
	case os.Getenv(envOfficialImage) != "":
		return false, fmt.Errorf("%s forbids a stand-in, and Docker cannot get %s: %w", envOfficialImage, name, err)
	}
	b.Say(fmt.Sprintf("using a stand-in for %s: %v", name, err))
	return false, nil
}

// dockerBuild builds an image and saves it into the cache, once for each build context.
func (b *Base) dockerBuild(ctx context.Context, tree files.Tree) (image.Archive, error) {
	var input bytes.Buffer
	dir, err := filecache.Dir("images")
	if err := errors.Join(err, tree.Write(&input)); err != nil {
		return image.Archive{}, err
	}
	tag := fmt.Sprintf("%.6x", sha256.Sum256(input.Bytes()))
	a := image.Archive{Ref: "waterwheel-flink:" + tag, Path: filepath.Join(dir, "official-flink-"+tag+".tar")}
	a.Cached, err = filecache.Fill(ctx, a.Path, func(ctx context.Context, temporary string) error {
		if _, err := b.Engine.DockerWith(ctx, &input, "build", "-t", a.Ref, "-"); err != nil {
			return err
		}
		_, err := b.Engine.Docker(ctx, "save", "-o", temporary, a.Ref)
		return err
	})
	return a, err
}

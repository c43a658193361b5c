package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// chartsPath keeps a chart apart from the image with the same name and tag.
const chartsPath = "charts/"

// artifact is an image or a chart, as a registry gets it.
type artifact struct {
	tag     name.Tag
	digest  v1.Hash
	content remote.Taggable
}

// artifacts are the package's images, and then the charts that name them. They need the directory scratch until they are pushed.
func (r release) artifacts(registry, scratch string) (all []artifact, err error) {
	images := map[string]artifact{}
	for _, programs := range products {
		product := programs[0]
		if images[product], err = r.imageArtifact(registry, product, filepath.Join(scratch, product)); err != nil {
			return nil, err
		}
		all = append(all, images[product])
	}
	for _, c := range charts {
		chart, err := r.chartArtifact(registry, c.name, images[c.image])
		if err != nil {
			return nil, err
		}
		all = append(all, chart)
	}

	return all, nil
}

func (r release) imageArtifact(registry, product, scratch string) (a artifact, err error) {
	if a.tag, err = tagIn(registry, product, r.version); err != nil {
		return a, err
	}
	archive, err := r.dir.read(r.imageFile(product))
	if err != nil {
		return a, err
	}
	if err := extract(archive, scratch); err != nil {
		return a, fmt.Errorf("%s: %w", r.imageFile(product), err)
	}
	top, err := layout.ImageIndexFromPath(scratch)
	if err != nil {
		return a, err
	}
	listed, err := top.IndexManifest()
	if err != nil {
		return a, err
	}
	if len(listed.Manifests) != 1 {
		return a, fmt.Errorf("%s has %d images, and must have one", r.imageFile(product), len(listed.Manifests))
	}
	a.digest = listed.Manifests[0].Digest
	a.content, err = top.ImageIndex(a.digest)

	return a, err
}

func (r release) chartArtifact(registry, chart string, image artifact) (a artifact, err error) {
	if a.tag, err = tagIn(registry, chartsPath+chart, r.version); err != nil {
		return a, err
	}
	packed, err := r.dir.read(r.chartFile(chart))
	if err != nil {
		return a, err
	}
	pinned, err := pinnedChart(packed, chart, image.tag.Context().Name(), image.digest)
	if err != nil {
		return a, fmt.Errorf("%s: %w", r.chartFile(chart), err)
	}
	a.content = pinned
	a.digest, err = pinned.Digest()

	return a, err
}

func extract(archive []byte, dir string) error {
	tree, err := untar(bytes.NewReader(archive))
	if err != nil {
		return err
	}
	for file, node := range tree {
		if !filepath.IsLocal(file) {
			return fmt.Errorf("%q is outside of the archive", file)
		}
		path := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(node.Content), node.Mode); err != nil {
			return err
		}
	}

	return nil
}

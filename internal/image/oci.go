package image

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

// Release is what the images of a release are made of.
type Release struct {
	Version  string
	Bins     map[string]string // the directory with the programs, by architecture
	Licences files.Tree        // go into /licenses
}

// Index is the programs' image for several architectures.
func (p Programs) Index(r Release) (v1.ImageIndex, error) {
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, arch := range slices.Sorted(maps.Keys(r.Bins)) {
		img, err := p.oci(r, arch)
		if err != nil {
			return nil, fmt.Errorf("image %s for %s: %w", p[0], arch, err)
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Platform: &v1.Platform{OS: "linux", Architecture: arch}})
	}
	return index, nil
}

// WriteOCI writes an Index into an OCI archive.
//
// An engine that does not know OCI archives reads the older list in it, and has
// one image for each architecture, with the architecture at the end of its tag.
func WriteOCI(path, repository, tag string, index v1.ImageIndex) error {
	dir, err := os.MkdirTemp(filepath.Dir(path), ".oci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ref := repository + ":" + tag
	older, err := olderList(index, ref)
	if err != nil {
		return fmt.Errorf("image %s: %w", ref, err)
	}
	top := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: index, Annotations: map[string]string{
		"org.opencontainers.image.ref.name": tag,
		"io.containerd.image.name":          ref,
	}})
	if _, err := layout.Write(dir, top); err != nil {
		return fmt.Errorf("image %s: %w", ref, err)
	}
	list, err := json.Marshal(older)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "manifest.json"), list, 0o644); err != nil {
		return err
	}
	return pack(path, dir)
}

// oci is the image for one architecture, in OCI's formats and compressed.
func (p Programs) oci(r Release, arch string) (v1.Image, error) {
	programs, err := p.part(r.Bins[arch], r.Licences)
	if err != nil {
		return nil, err
	}
	if programs.Layer, err = tarball.LayerFromOpener(programs.Layer.Uncompressed, tarball.WithMediaType(types.OCILayer)); err != nil {
		return nil, err
	}
	config := p.config()
	config.Labels = map[string]string{"org.opencontainers.image.version": r.Version}
	img, err := assemble(config, arch, types.OCILayer, []Part{programs})
	if err != nil {
		return nil, err
	}
	return mutate.ConfigMediaType(mutate.MediaType(img, types.OCIManifestSchema1), types.OCIConfigJSON), nil
}

// olderList has an entry for each image of the index.
func olderList(index v1.ImageIndex, ref string) ([]tarball.Descriptor, error) {
	images, err := index.IndexManifest()
	if err != nil {
		return nil, err
	}
	blob := func(h v1.Hash) string { return "blobs/" + h.Algorithm + "/" + h.Hex }
	var list []tarball.Descriptor
	for _, d := range images.Manifests {
		img, err := index.Image(d.Digest)
		if err != nil {
			return nil, err
		}
		manifest, err := img.Manifest()
		if err != nil {
			return nil, err
		}
		entry := tarball.Descriptor{Config: blob(manifest.Config.Digest), RepoTags: []string{ref + "-" + d.Platform.Architecture}}
		for _, l := range manifest.Layers {
			entry.Layers = append(entry.Layers, blob(l.Digest))
		}
		list = append(list, entry)
	}
	return list, nil
}

// pack writes all that is in the directory as a tar file.
func pack(path, dir string) error {
	t := files.Tree{}
	err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		inside, err := filepath.Rel(dir, name)
		t[filepath.ToSlash(inside)] = files.Node{Mode: 0o644, Source: name}
		return err
	})
	if err != nil {
		return err
	}
	return t.Save(path)
}

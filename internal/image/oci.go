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

// WriteOCI writes the programs' image for several architectures into one OCI
// archive. bins has, by architecture, the directory with the programs.
//
// An engine that does not know OCI archives reads the older list in it, and has
// one image for each architecture, with the architecture at the end of its tag.
func (p Programs) WriteOCI(path, repository, tag string, bins map[string]string) error {
	dir, err := os.MkdirTemp(filepath.Dir(path), ".oci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ref := repository + ":" + tag
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	var older []tarball.Descriptor
	for _, arch := range slices.Sorted(maps.Keys(bins)) {
		img, err := p.oci(bins[arch], arch)
		if err != nil {
			return fmt.Errorf("image %s for %s: %w", ref, arch, err)
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: arch}}})
		entry, err := describe(img, ref+"-"+arch)
		if err != nil {
			return fmt.Errorf("image %s for %s: %w", ref, arch, err)
		}
		older = append(older, entry)
	}
	top := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: index, Descriptor: v1.Descriptor{Annotations: map[string]string{
		"org.opencontainers.image.ref.name": tag,
		"io.containerd.image.name":          ref,
	}}})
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
func (p Programs) oci(bin, arch string) (v1.Image, error) {
	programs, err := p.part(bin)
	if err != nil {
		return nil, err
	}
	if programs.Layer, err = tarball.LayerFromOpener(programs.Layer.Uncompressed, tarball.WithMediaType(types.OCILayer)); err != nil {
		return nil, err
	}
	img, err := assemble(p.config(), arch, types.OCILayer, []Part{programs})
	if err != nil {
		return nil, err
	}
	return mutate.ConfigMediaType(mutate.MediaType(img, types.OCIManifestSchema1), types.OCIConfigJSON), nil
}

// describe is the image's entry in the older list.
func describe(img v1.Image, ref string) (tarball.Descriptor, error) {
	manifest, err := img.Manifest()
	if err != nil {
		return tarball.Descriptor{}, err
	}
	blob := func(h v1.Hash) string { return "blobs/" + h.Algorithm + "/" + h.Hex }
	entry := tarball.Descriptor{Config: blob(manifest.Config.Digest), RepoTags: []string{ref}}
	for _, l := range manifest.Layers {
		entry.Layers = append(entry.Layers, blob(l.Digest))
	}
	return entry, nil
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

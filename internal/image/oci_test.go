package image

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

// ociArchive writes an image of made-up programs, which are new files each time.
func ociArchive(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	bins := map[string]string{}
	for _, arch := range []string{"amd64", "arm64"} {
		bins[arch] = filepath.Join(dir, arch)
		if err := os.Mkdir(bins[arch], 0o755); err != nil {
			t.Fatal(err)
		}
		for _, program := range HubPrograms {
			if err := os.WriteFile(filepath.Join(bins[arch], program), bytes.Repeat([]byte(program+arch), 10_000), 0o755); err != nil {
				t.Fatal(err)
			}
		}
	}
	path := filepath.Join(dir, "hub.tar")
	index, err := HubPrograms.Index(Release{Version: "0.2.0", Bins: bins})
	if err != nil {
		t.Fatal(err)
	}
	if err := WriteOCI(path, "example.org/waterwheel-hub", "0.2.0", index); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAnOCIArchiveHasAnImageForEachArchitecture(t *testing.T) {
	path, dir := ociArchive(t), t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "tar", "-xf", path, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	top, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := validate.Index(top); err != nil {
		t.Error(err)
	}
	named, err := top.IndexManifest()
	if err != nil || len(named.Manifests) != 1 || named.Manifests[0].Annotations["io.containerd.image.name"] != "example.org/waterwheel-hub:0.2.0" {
		t.Fatalf("the archive names %+v, %v", named, err)
	}
	inner, err := top.ImageIndex(named.Manifests[0].Digest)
	if err != nil {
		t.Fatal(err)
	}
	images, err := inner.IndexManifest()
	if err != nil || len(images.Manifests) != 2 {
		t.Fatalf("%+v, %v", images, err)
	}
	for i, arch := range []string{"amd64", "arm64"} {
		if p := images.Manifests[i].Platform; p == nil || !p.Equals(v1.Platform{OS: "linux", Architecture: arch}) {
			t.Errorf("image %d is for %v", i, p)
		}
		older, err := name.NewTag("example.org/waterwheel-hub:0.2.0-" + arch)
		if err != nil {
			t.Fatal(err)
		}
		img, err := tarball.ImageFromPath(path, &older) // as an engine reads it that does not know OCI archives
		if err != nil {
			t.Fatal(err)
		}
		if err := validate.Image(img); err != nil {
			t.Errorf("%s: %v", arch, err)
		}
		config, err := img.ConfigFile()
		if err != nil || config.Architecture != arch || config.Config.Entrypoint[0] != "/usr/local/bin/waterwheel-hub" {
			t.Errorf("%s: %+v, %v", arch, config, err)
		}
	}
}

func TestTwoOCIArchivesOfOneContentAreEqual(t *testing.T) {
	first, err := os.ReadFile(ociArchive(t))
	if err != nil {
		t.Fatal(err)
	}
	second, err := os.ReadFile(ociArchive(t))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first, second) {
		t.Errorf("they differ, %d and %d bytes", len(first), len(second))
	}
}

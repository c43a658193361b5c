//go:build long

package install

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

func TestPushedImagesRun(t *testing.T) {
	_, version := findRelease(t) // its programs are compiled already
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	target, docker := server.Listener.Addr().String()+"/team", t.TempDir()
	check(t, os.WriteFile(filepath.Join(docker, "config.json"), []byte("{}"), 0o600))
	push := run.Command(t.Context(), "go", "run", "./internal/tools/release", "images", "-registry", target, "-version", version, "-arch", runtime.GOARCH)
	push.Dir, push.Env = "../..", append(os.Environ(), "DOCKER_CONFIG="+docker)
	push.Stdout, push.Stderr = t.Output(), t.Output()
	check(t, push.Run())

	for _, program := range []string{"waterwheel-hub", "waterwheel-agent"} {
		tag, err := name.NewTag(target + "/" + program + ":" + version)
		check(t, err)
		img, err := remote.Image(tag, remote.WithContext(t.Context()), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH}))
		check(t, err)
		config, err := img.ConfigFile()
		check(t, err)
		root := t.TempDir()
		unpack := exec.CommandContext(t.Context(), "tar", "-xf", "-", "-C", root)
		unpack.Stdin, unpack.Stderr = mutate.Extract(img), t.Output()
		check(t, unpack.Run())
		checkVersion(t, filepath.Join(root, config.Config.Entrypoint[0]), program, version)
		if got := config.Config.Labels["org.opencontainers.image.version"]; got != version {
			t.Errorf("%s has the label of version %q", tag, got)
		}
		_, err = os.Stat(filepath.Join(root, "licenses/NOTICES.txt"))
		check(t, err)
	}
}

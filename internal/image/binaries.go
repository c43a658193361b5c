package image

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// Programs are the commands in the image of hub or agent; the first is what the
// image runs. The hub's has the command line by which its first start tells how
// to reach it.
type Programs []string

// The two images of the product.
var (
	HubPrograms   = Programs{"waterwheel-hub", "waterwheel"}
	AgentPrograms = Programs{"waterwheel-agent"}
)

// Hub returns the image waterwheel-hub.
func Hub(ctx context.Context, log *slog.Logger) (Archive, error) {
	return HubPrograms.ofCheckout(ctx, log)
}

// Agent returns the image waterwheel-agent.
func Agent(ctx context.Context, log *slog.Logger) (Archive, error) {
	return AgentPrograms.ofCheckout(ctx, log)
}

func (p Programs) ofCheckout(ctx context.Context, log *slog.Logger) (Archive, error) {
	root, err := source.Root(ctx)
	if err != nil {
		return Archive{}, err
	}
	return p.Image(ctx, log, root)
}

// Image builds the programs for this machine from the sources in root, and makes an image of nothing else.
func (p Programs) Image(ctx context.Context, log *slog.Logger, root string) (Archive, error) {
	repository := p[0]
	bin, err := filecache.Dir(filepath.Join("images", "bin-"+runtime.GOARCH))
	if err != nil {
		return Archive{}, fmt.Errorf("image %s: %w", repository, err)
	}
	// Until the archive is written no other process builds into the directory.
	unlock, err := filecache.Lock(ctx, bin+".lock")
	if err != nil {
		return Archive{}, fmt.Errorf("image %s: %w", repository, err)
	}
	defer unlock()
	began := time.Now()
	if err := compileIn(ctx, root, bin, Linux(runtime.GOARCH), "", p...); err != nil {
		return Archive{}, fmt.Errorf("image %s: %w", repository, err)
	}
	log.InfoContext(ctx, "commands built", "names", strings.Join(p, " "), "seconds", time.Since(began).Seconds())
	layer, err := p.part(bin, nil)
	if err != nil {
		return Archive{}, fmt.Errorf("image %s: %w", repository, err)
	}
	return Write(ctx, log, repository, p.config(), layer)
}

// part is the only layer: the programs in bin, their texts, and what a system has at least.
func (p Programs) part(bin string, texts files.Tree) (Part, error) {
	t := files.Tree{
		"etc/passwd": {Mode: 0o644, Content: "root:x:0:0::/:/sbin/nologin\nwaterwheel:x:65532:65532::/:/sbin/nologin\n"},
		"etc/group":  {Mode: 0o644, Content: "root:x:0:\nwaterwheel:x:65532:\n"},
		"tmp":        {Mode: 0o777 | os.ModeSticky},
	}
	for _, name := range p {
		t["usr/local/bin/"+name] = files.Node{Source: filepath.Join(bin, name)}
	}
	for name, node := range texts {
		t["licenses/"+name] = node
	}
	return TreePart(strings.Join(p, ", "), t)
}

func (p Programs) config() v1.Config {
	return v1.Config{
		User:       "65532:65532",
		Env:        []string{"PATH=/usr/local/bin"},
		WorkingDir: "/",
		Entrypoint: []string{"/usr/local/bin/" + p[0]},
	}
}

// Platform is a system and an architecture, as Go names them.
type Platform struct{ OS, Arch string }

// Linux is the platform of an image.
func Linux(arch string) Platform { return Platform{OS: "linux", Arch: arch} }

func (p Platform) String() string { return p.OS + "/" + p.Arch }

// BuildEnv is the environment in which the go command builds for the platform.
func (p Platform) BuildEnv() []string {
	return append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.OS, "GOARCH="+p.Arch, "GOWORK=off", "GOFLAGS=")
}

// File is the name of a program's file.
func (p Platform) File(program string) string {
	if p.OS == "windows" {
		return program + ".exe"
	}
	return program
}

// Compile builds the module's commands of those names for a platform into the
// directory bin, where an unchanged one is not linked again. With a version it is
// a release: its bytes depend on the source, the version and the Go toolchain,
// and not on the directory it was built in. Without one it is for tests, and has
// what other programs here were compiled with.
func Compile(ctx context.Context, bin string, p Platform, version string, names ...string) error {
	root, err := source.Root(ctx)
	if err != nil {
		return err
	}
	return compileIn(ctx, root, bin, p, version, names...)
}

func compileIn(ctx context.Context, root, bin string, p Platform, version string, names ...string) error {
	args := []string{"build", "-buildvcs=false", "-ldflags=-s -w"}
	if version != "" {
		args = []string{"build", "-buildvcs=false", "-trimpath", "-ldflags=-s -w -X main.version=" + version}
	}
	for _, name := range names {
		cmd := run.Command(ctx, "go", append(slices.Clone(args), "-o", filepath.Join(bin, p.File(name)), "./cmd/"+name)...)
		cmd.Dir, cmd.Env = root, p.BuildEnv()
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build %s for %s: %w: %s", name, p, err, strings.TrimSpace(string(out)))
		}
	}
	return nil
}

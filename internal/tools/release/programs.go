package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/image"
)

// products are the images. Each has a chart, named after its first program.
var products = []image.Programs{image.HubPrograms, image.AgentPrograms}

// chooseArchs reads a list of architectures; an empty one means all.
func chooseArchs(told string) ([]string, error) {
	archs := strings.Split(cmp.Or(told, "amd64,arm64"), ",")
	if slices.ContainsFunc(archs, func(a string) bool { return a != "amd64" && a != "arm64" }) {
		return nil, fmt.Errorf("ARCH %q: must be amd64, arm64 or amd64,arm64", told)
	}
	slices.Sort(archs)

	return slices.Compact(archs), nil
}

// chooseSystems reads a list of operating systems; an empty one means all.
func chooseSystems(told string) ([]string, error) {
	systems := strings.Split(cmp.Or(told, "linux,darwin,windows"), ",")
	isUnknown := func(s string) bool { return s != "linux" && s != "darwin" && s != "windows" }
	if slices.ContainsFunc(systems, isUnknown) || !slices.Contains(systems, "linux") {
		return nil, fmt.Errorf("SYSTEMS %q: must have linux for the images, and can add darwin and windows, as in linux,darwin", told)
	}

	return systems, nil
}

var allPlatforms = []image.Platform{
	image.Linux("amd64"),
	image.Linux("arm64"),
	{OS: "darwin", Arch: "amd64"},
	{OS: "darwin", Arch: "arm64"},
	{OS: "windows", Arch: "amd64"},
}

// platforms are those that were asked for.
func (r release) platforms() []image.Platform {
	return slices.DeleteFunc(slices.Clone(allPlatforms), func(p image.Platform) bool {
		return !slices.Contains(r.archs, p.Arch) || !slices.Contains(r.systems, p.OS)
	})
}

// programs are those that run on a platform.
func programs(p image.Platform) []string {
	if p.OS != "linux" {
		return []string{"waterwheel"}
	}

	return []string{"waterwheel", "waterwheel-hub", "waterwheel-agent"}
}

// compile builds a platform's programs into a directory that is kept, and is this release's until done is called.
func (r release) compile(ctx context.Context, p image.Platform) (bin string, done func(), err error) {
	if bin, err = filecache.Dir(filepath.Join("release", p.OS+"-"+p.Arch)); err != nil {
		return "", nil, err
	}
	if done, err = filecache.Lock(ctx, bin+".lock"); err != nil {
		return "", nil, err
	}
	for _, name := range programs(p) {
		if err := r.step("compiling "+name+" for "+p.String(), func() error { return r.compiler(ctx, bin, p, r.version, name) }); err != nil {
			done()

			return "", nil, err
		}
	}

	return bin, done, nil
}

// step prints what it does, and again from time to time until that is done.
func (r release) step(what string, do func() error) error {
	fmt.Fprintf(r.out, "  %s\n", what)
	began, done := time.Now(), make(chan error)
	go func() { done <- do() }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(20 * time.Second):
			fmt.Fprintf(r.out, "  still %s, %s\n", what, time.Since(began).Round(time.Second))
		}
	}
}

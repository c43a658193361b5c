package main

import (
	"context"
	_ "embed" // the archive's README
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

// registry is where the charts look for the images.
const registry = "ghcr.io/waterwheel-io/"

//go:embed archive.md
var readme string

// release is one that is being made.
type release struct {
	root    string // of the repository
	version string
	dir     *directory
	out     io.Writer
}

// make writes everything but the checksums.
func (r release) make(ctx context.Context, archs []string) error {
	fmt.Fprintf(r.out, "Waterwheel %s into %s\n", r.version, r.dir.path)
	beside, err := r.charts(ctx)
	if err != nil {
		return err
	}
	if err := r.texts(beside); err != nil {
		return err
	}
	bins := map[string]string{}
	for _, arch := range archs {
		bin, done, err := r.compile(ctx, arch)
		if err != nil {
			return err
		}
		defer done() // the images need them too
		bins[arch] = bin
		if err := r.archive(arch, bin, beside); err != nil {
			return err
		}
	}
	for _, programs := range []image.Programs{image.HubPrograms, image.AgentPrograms} {
		if err := r.write(programs[0]+"-"+r.version+"-oci.tar", func(path string) error {
			return programs.WriteOCI(path, registry+programs[0], r.version, bins)
		}); err != nil {
			return err
		}
	}

	return nil
}

// write writes one file and tells its size.
func (r release) write(name string, write func(path string) error) error {
	began := time.Now()
	size, err := r.dir.add(name, write)
	if err == nil {
		fmt.Fprintf(r.out, "  %-52s %8.2f MB %6.1f s\n", name, float64(size)/1e6, time.Since(began).Seconds())
	}

	return err
}

// charts writes both charts, and returns their files as they lie in a checkout.
func (r release) charts(ctx context.Context) (files.Tree, error) {
	all := files.Tree{}
	for _, name := range []string{"waterwheel-hub", "waterwheel-agent"} {
		var chart files.Tree
		if err := r.write(name+"-"+r.version+".tgz", func(path string) (err error) {
			if chart, err = packageChart(ctx, r.root, name, r.version); err != nil {
				return err
			}

			return chart.Save(path)
		}); err != nil {
			return nil, err
		}
		for file, node := range chart {
			all["charts/"+file] = node
		}
	}

	return all, nil
}

// texts adds what people read.
func (r release) texts(to files.Tree) error {
	to["README.md"] = files.Node{Mode: 0o644, Content: strings.ReplaceAll(readme, "VERSION", r.version)}
	to["LICENSE"] = files.Node{Mode: 0o644, Source: filepath.Join(r.root, "LICENSE")}

	return filepath.WalkDir(filepath.Join(r.root, "docs"), func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(d.Name(), ".") {
			return err
		}
		inside, err := filepath.Rel(r.root, name)
		to[filepath.ToSlash(inside)] = files.Node{Mode: 0o644, Source: name}

		return err
	})
}

// compile builds the three programs into a directory that is kept, and is this release's until done is called.
func (r release) compile(ctx context.Context, arch string) (bin string, done func(), err error) {
	if bin, err = filecache.Dir(filepath.Join("release", arch)); err != nil {
		return "", nil, err
	}
	if done, err = filecache.Lock(ctx, bin+".lock"); err != nil {
		return "", nil, err
	}
	for _, name := range programs() {
		fmt.Fprintf(r.out, "  compiling %s for linux/%s\n", name, arch)
		if err := image.Compile(ctx, bin, arch, r.version, name); err != nil {
			done()

			return "", nil, err
		}
	}

	return bin, done, nil
}

func programs() []string { return []string{"waterwheel", "waterwheel-hub", "waterwheel-agent"} }

// archive writes the programs for one architecture, and what goes with them, in one directory.
func (r release) archive(arch, bin string, beside files.Tree) error {
	all := maps.Clone(beside)
	for _, name := range programs() {
		all["bin/"+name] = files.Node{Source: filepath.Join(bin, name)}
	}
	name := "waterwheel-" + r.version + "-linux-" + arch
	below := files.Tree{}
	for file, node := range all {
		below[path.Join(name, file)] = node
	}

	return r.write(name+".tar.gz", below.Save)
}

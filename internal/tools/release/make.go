package main

import (
	"context"
	_ "embed" // the archive's README
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

// defaultRegistry is where the charts look for the images.
const defaultRegistry = "ghcr.io/waterwheel-io/"

//go:embed archive.md
var readme string

// pack writes a release into a directory.
func (r release) pack(ctx context.Context, out string) (err error) {
	if r.dir, err = open(out); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "Waterwheel %s into %s\n", r.version, r.dir.path)
	if r.helmPath, err = source.Tool(ctx, r.root, "helm", "helm"); err != nil {
		return err
	}
	beside, err := r.charts(ctx)
	if err != nil {
		return err
	}
	if err := r.texts(beside); err != nil {
		return err
	}
	components, err := r.components(ctx)
	if err != nil {
		return err
	}
	if err := r.describe(components); err != nil {
		return err
	}
	built := image.Release{Version: r.version, Bins: map[string]string{}, Licences: r.licences(components)}
	maps.Copy(beside, built.Licences)
	for _, p := range r.platforms() {
		bin, done, err := r.compile(ctx, p)
		if err != nil {
			return err
		}
		defer done() // the images need them too
		if p.OS == "linux" {
			built.Bins[p.Arch] = bin
		}
		if err := r.archive(p, bin, beside); err != nil {
			return err
		}
	}
	images, err := r.imageArchives(built)
	if err != nil {
		return err
	}
	if err := r.mirrorLists(ctx, images); err != nil {
		return err
	}

	return r.dir.seal()
}

func (r release) imageFile(name string) string { return name + "-" + r.version + "-oci.tar" }

func (r release) chartFile(name string) string { return name + "-" + r.version + ".tgz" }

// imageArchives writes the images, and returns the name of each with its digest.
func (r release) imageArchives(built image.Release) (images []string, err error) {
	for _, programs := range products {
		index, err := programs.Index(built)
		if err != nil {
			return nil, err
		}
		digest, err := index.Digest()
		if err != nil {
			return nil, err
		}
		repository := defaultRegistry + programs[0]
		if err := r.write(r.imageFile(programs[0]), func(path string) error { return image.WriteOCI(path, repository, r.version, index) }); err != nil {
			return nil, err
		}
		images = append(images, repository+":"+r.version+"@"+digest.String())
	}

	return images, nil
}

func (r release) writeText(name, text string) error {
	return r.write(name, func(path string) error { return os.WriteFile(path, []byte(text), 0o644) })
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

// charts writes the charts, and returns their files as they lie in a checkout.
func (r release) charts(ctx context.Context) (files.Tree, error) {
	all := files.Tree{}
	for _, c := range charts {
		var chart files.Tree
		if err := r.write(r.chartFile(c.name), func(path string) (err error) {
			if chart, err = r.packageChart(ctx, c.name); err != nil {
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

	return filepath.WalkDir(filepath.Join(r.root, "docs"), func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(d.Name(), ".") {
			return err
		}
		inside, err := filepath.Rel(r.root, name)
		to[filepath.ToSlash(inside)] = files.Node{Mode: 0o644, Source: name}

		return err
	})
}

// archive writes the programs for one platform, and what goes with them, in one directory.
func (r release) archive(p image.Platform, bin string, beside files.Tree) error {
	all := maps.Clone(beside)
	for _, name := range programs(p) {
		all["bin/"+p.File(name)] = files.Node{Source: filepath.Join(bin, p.File(name))}
	}
	name := "waterwheel-" + r.version + "-" + p.OS + "-" + p.Arch
	below := files.Tree{}
	for file, node := range all {
		below[path.Join(name, file)] = node
	}
	if p.OS == "windows" {
		return r.write(name+".zip", below.Save)
	}

	return r.write(name+".tar.gz", below.Save)
}

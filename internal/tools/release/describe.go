package main

import (
	"context"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
	"github.com/waterwheel-io/waterwheel/internal/tools/release/contents"
)

const noticesFile = "NOTICES.txt"

// components are those of all platforms, so that no file's bytes depend on which others are built with it.
func (r release) components(ctx context.Context) ([]contents.Component, error) {
	all := map[image.Platform][]string{}
	for _, p := range allPlatforms {
		all[p] = programs(p)
	}

	return r.lister(ctx, r.root, all)
}

// licences go with each copy of the programs.
func (r release) licences(components []contents.Component) files.Tree {
	return files.Tree{
		"LICENSE":   {Mode: 0o644, Source: filepath.Join(r.root, "LICENSE")},
		noticesFile: {Mode: 0o644, Content: contents.Notices(components)},
	}
}

// describe writes the SPDX file and the notices.
func (r release) describe(components []contents.Component) error {
	document, err := contents.SPDX(r.version, components)
	if err != nil {
		return err
	}
	if err := r.writeText("waterwheel-"+r.version+".spdx.json", document); err != nil {
		return err
	}

	return r.writeText(noticesFile, contents.Notices(components))
}

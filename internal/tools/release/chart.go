package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/image/files"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// agentChart is the chart that channels name.
const agentChart = "waterwheel-agent"

// charts are those of a release, each with the image that it runs.
var charts = []struct{ name, image string }{
	{"waterwheel-hub", "waterwheel-hub"}, {agentChart, "waterwheel-agent"}, {"waterwheel-controller", "waterwheel-agent"},
}

// helm runs the pinned Helm, and returns its output.
func (r release) helm(ctx context.Context, args ...string) ([]byte, error) {
	cmd := run.Command(ctx, r.helmPath, args...)
	var said strings.Builder
	cmd.Dir, cmd.Stderr = r.root, &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("helm %s: %w: %s", strings.Join(args, " "), err, &said)
	}

	return out, nil
}

// packageChart is what Helm packs of a chart, with the release's version for the chart and for the images that it names.
func (r release) packageChart(ctx context.Context, name string) (files.Tree, error) {
	dir, err := os.MkdirTemp("", "waterwheel-chart-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if _, err := r.helm(ctx, "package", "charts/"+name, "--version", r.version, "--app-version", r.version, "--destination", dir); err != nil {
		return nil, err
	}
	packed, err := os.Open(filepath.Join(dir, r.chartFile(name)))
	if err != nil {
		return nil, err
	}
	defer packed.Close()

	return unpack(packed)
}

// unpack reads a compressed tar file of regular files. Their times, which differ from one packing to the next, are dropped.
func unpack(packed io.Reader) (files.Tree, error) {
	plain, err := gzip.NewReader(packed)
	if err != nil {
		return nil, err
	}

	return untar(plain)
}

func untar(plain io.Reader) (files.Tree, error) {
	t, in := files.Tree{}, tar.NewReader(plain)
	for {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return t, nil
		}
		if err != nil {
			return nil, err
		}
		if h.Typeflag == tar.TypeDir {
			continue
		}
		text, err := io.ReadAll(in)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", h.Name, err)
		}
		if h.Typeflag != tar.TypeReg || len(text) == 0 {
			return nil, fmt.Errorf("%s is empty, or no file", h.Name)
		}
		t[h.Name] = files.Node{Mode: 0o644, Content: string(text)}
	}
}

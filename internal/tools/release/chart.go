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

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/internal/image/files"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// chartTag is the tag that the checkout's charts pull unless they are given another. Both have the same.
func chartTag(root string) (string, error) {
	path := filepath.Join(root, "charts", "waterwheel-hub", "Chart.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	var chart struct {
		AppVersion string `json:"appVersion"`
	}
	if err := yaml.Unmarshal(text, &chart); err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}

	return chart.AppVersion, nil
}

// packageChart is what Helm packs of a chart, with the release's version for the chart and for the images that it names.
func packageChart(ctx context.Context, root, name, version string) (files.Tree, error) {
	dir, err := os.MkdirTemp("", "waterwheel-chart-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	cmd := run.Command(ctx, "go", "tool", "-modfile=.ci/tools/helm.mod", "helm", "package", "charts/"+name,
		"--version", version, "--app-version", version, "--destination", dir)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("pack the chart %s: %w: %s", name, err, out)
	}
	packed, err := os.Open(filepath.Join(dir, name+"-"+version+".tgz"))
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
	t, in := files.Tree{}, tar.NewReader(plain)
	for {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return t, nil
		}
		if err != nil {
			return nil, err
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

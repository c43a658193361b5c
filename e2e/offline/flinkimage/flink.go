package flinkimage

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

// Build returns an image of a Flink with one job's jar in usrlib, and with PyFlink if python is set. That needs the same
// pip and python3 on this machine as a host that runs programs in Python.
func Build(ctx context.Context, log *slog.Logger, dist flinkdist.Dist, ledgerJar string, python bool) (image.Archive, error) {
	name := "waterwheel-flink-" + dist.Version
	parts, err := flinkParts(ctx, log, dist, ledgerJar)
	if err == nil && python {
		part := image.Part{Holds: "Python and PyFlink"}
		part.Layer, err = pythonLayer(ctx, log, dist.Version)
		name, parts = "waterwheel-pyflink-"+dist.Version, append(parts, part)
	}
	if err != nil {
		return image.Archive{}, fmt.Errorf("image %s: %w", name, err)
	}
	return image.Write(ctx, log, name, v1.Config{
		User: "9999:9999",
		Env: []string{
			"PATH=/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
			"JAVA_HOME=/opt/java/openjdk", "FLINK_HOME=/opt/flink", "LANG=C.UTF-8",
		},
		WorkingDir: "/opt/flink",
		Cmd:        []string{"java", "-version"},
	}, parts...)
}

// flinkParts are the layers: what changes most often is on top.
func flinkParts(ctx context.Context, log *slog.Logger, dist flinkdist.Dist, job string) ([]image.Part, error) {
	tell := func(line string) { log.InfoContext(ctx, "flink distribution", "said", line) }
	system, err := system(ctx, log)
	if err != nil {
		return nil, err
	}
	plugins, err := flinkdist.PluginsOrInstall(ctx, flinkdist.Options{Version: dist.Version, Progress: tell})
	if err != nil {
		return nil, err
	}
	lib, err := libTree(dist.Lib)
	if err != nil {
		return nil, err
	}
	beside := files.Tree{"opt/flink/conf": {}, "opt/flink/log": {}, "opt/flink/opt": {}}
	for _, p := range plugins {
		dir := "opt/flink/opt/" // the official image enables only the reporters of metrics
		if strings.HasPrefix(p.Name, "metrics-") {
			dir = "opt/flink/plugins/" + p.Name + "/"
		}
		beside[dir+filepath.Base(p.Jar)] = files.Node{Mode: 0o644, Source: p.Jar}
	}
	parts := []image.Part{{Holds: "system and Java", Layer: system}}
	for _, add := range []struct {
		holds string
		tree  files.Tree
	}{
		{"Flink " + dist.Version, lib},
		{"plugins", beside},
		{"the ledger job", files.Tree{"opt/flink/usrlib/ledger.jar": {Mode: 0o644, Source: job}}},
	} {
		p, err := image.TreePart(add.holds, add.tree)
		if err != nil {
			return nil, err
		}
		parts = append(parts, p)
	}
	return parts, nil
}

func libTree(lib string) (files.Tree, error) {
	jars, err := os.ReadDir(lib)
	if err != nil {
		return nil, err
	}
	t := files.Tree{}
	for _, jar := range jars {
		if jar.Type().IsRegular() && strings.HasSuffix(jar.Name(), ".jar") {
			t["opt/flink/lib/"+jar.Name()] = files.Node{Mode: 0o644, Source: filepath.Join(lib, jar.Name())}
		}
	}
	return t, nil
}

package main

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
	"github.com/waterwheel-io/waterwheel/internal/launchersource"
)

// Keys in the manifests of the jars.
const (
	sourcesKey  = "Sources: "
	compilerKey = "Compiler: "
)

// launcherJars compiles the agent's Java parts against the newest and the oldest Flink, to see that both have what they use.
// TestFlinkVersionCompilesTheLauncher in e2e/suite does that for those between.
func launcherJars(ctx context.Context, jdk flinkdist.JDK) (map[string][]byte, error) {
	work, err := os.MkdirTemp("", "waterwheel-launcher-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	jars, versions := map[string][]byte{}, flinkdist.Versions()
	sources, err := launchersource.Read("agent/launcher")
	if err != nil {
		return nil, err
	}
	for name, java := range sources {
		fresh := filepath.Join(work, name)
		// The oldest comes last: its jar stays.
		for _, version := range []string{versions[len(versions)-1], versions[0]} {
			if err := build(ctx, jdk, version, java, fresh); err != nil {
				return nil, fmt.Errorf("build %s for Flink %s: %w", name, version, err)
			}
		}
		if jars[filepath.Join("agent/launcher", name)], err = os.ReadFile(fresh); err != nil {
			return nil, err
		}
	}
	return jars, nil
}

func build(ctx context.Context, jdk flinkdist.JDK, version string, sources fs.FS, out string) error {
	dist, err := fetch(ctx, version)
	if err != nil {
		return err
	}
	sum, err := javajar.Sum(sources)
	if err != nil {
		return err
	}
	return javajar.Build(ctx, javajar.Options{
		Javac: jdk.Javac, ClassPath: filepath.Join(dist.Lib, "*"),
		Manifest: []string{sourcesKey + sum, compilerKey + strconv.Itoa(jdk.Version)},
	}, sources, out)
}

// jarIsCurrent compares a committed jar with a fresh one. Two versions of javac write different bytes for the same sources,
// so between them only the sum of the sources counts.
func jarIsCurrent(committed, fresh []byte) bool {
	if compiler := manifestValue(committed, compilerKey); compiler == "" || compiler == manifestValue(fresh, compilerKey) {
		return bytes.Equal(committed, fresh)
	}
	return manifestValue(committed, sourcesKey) == manifestValue(fresh, sourcesKey)
}

// manifestValue is empty if the jar cannot be read, or lacks the key.
func manifestValue(jar []byte, key string) string {
	files, err := zip.NewReader(bytes.NewReader(jar), int64(len(jar)))
	if err != nil {
		return ""
	}
	manifest, err := fs.ReadFile(files, "META-INF/MANIFEST.MF")
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(manifest)) {
		if value, ok := strings.CutPrefix(line, key); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

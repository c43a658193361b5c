package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
)

// launcherJars compiles the agent's Java parts against the newest and the oldest Flink, to see that both have what they use.
// TestFlinkVersion in e2e/suite does that for those between.
func launcherJars(ctx context.Context, jdk flinkdist.JDK) (map[string][]byte, error) {
	work, err := os.MkdirTemp("", "waterwheel-launcher-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	jars, versions := map[string][]byte{}, flinkdist.Versions()
	for dir, name := range map[string]string{"agent/launcher": launcher.FileName, "agent/launcher/sql": sql.FileName} {
		fresh := filepath.Join(work, name)
		// The oldest comes last: its jar stays.
		for _, version := range []string{versions[len(versions)-1], versions[0]} {
			if err := build(ctx, jdk, version, filepath.Join(dir, "java"), fresh); err != nil {
				return nil, fmt.Errorf("build %s for Flink %s: %w", name, version, err)
			}
		}
		if jars[filepath.Join(dir, name)], err = os.ReadFile(fresh); err != nil {
			return nil, err
		}
	}
	return jars, nil
}

func build(ctx context.Context, jdk flinkdist.JDK, version, java, out string) error {
	dist, err := fetch(ctx, version)
	if err != nil {
		return err
	}
	sources := os.DirFS(java)
	sum, err := javajar.Sum(sources)
	if err != nil {
		return err
	}
	return javajar.Build(ctx, javajar.Options{
		Javac: jdk.Javac, ClassPath: filepath.Join(dist.Lib, "*"),
		Manifest: []string{"Sources: " + sum, "Compiler: " + strconv.Itoa(jdk.Version)},
	}, sources, out)
}

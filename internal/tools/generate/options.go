package main

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

//go:embed Options.java
var lister []byte

// optionLists lists the options of each supported Flink, as its classes declare them.
func optionLists(ctx context.Context, jdk flinkdist.JDK) (map[string][]byte, error) {
	lists := map[string][]byte{}
	for _, version := range flinkdist.Versions() {
		list, err := options(ctx, jdk.Java, version)
		if err != nil {
			return nil, fmt.Errorf("list the options of Flink %s: %w", version, err)
		}
		lists["flink/option/flink-"+version[:strings.LastIndex(version, ".")]+".txt"] = list
	}
	return lists, nil
}

// options runs the lister against a distribution.
func options(ctx context.Context, java, version string) ([]byte, error) {
	dist, err := fetch(ctx, version)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "waterwheel-options-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	source := filepath.Join(dir, "Options.java")
	if err := os.WriteFile(source, lister, 0o600); err != nil {
		return nil, err
	}
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(ctx, java, "-Xmx512m", "-XX:TieredStopAtLevel=1", source, dist.Lib, dist.Version, dir)
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, errs.String())
	}
	return append([]byte("# Options of Flink "+version+", written by `make options`: key, default, type. A value after = is the key that replaced this one.\n"), out.Bytes()...), nil
}

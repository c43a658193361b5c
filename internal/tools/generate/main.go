// Command generate writes the committed files that are made with Flink and a JDK. Run it at the top of the repository:
//
//	go run ./internal/tools/generate launcher [-check]    the jars of agent/launcher
//	go run ./internal/tools/generate options [-check]     the lists of options in flink/option
//	go run ./internal/tools/generate connectors [-check]  the checksums in flink/connector; needs Maven
//
// With -check it writes nothing, and fails if a file is out of date. A jar from another version of the compiler is out of date
// only if its sources differ.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// generator returns the contents of its files by path.
type generator func(context.Context, flinkdist.JDK) (map[string][]byte, error)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	what, check := strings.CutSuffix(strings.Join(args, " "), " -check")
	var generate generator
	var remedy string
	current := bytes.Equal
	switch what {
	case "launcher":
		generate, current, remedy = launcherJars, jarIsCurrent, "run `make generate` and commit it"
	case "options":
		generate, remedy = optionLists, "run `make options`, and decide about new options in flink/option"
	case "connectors":
		generate, remedy = connectorSums, "run `go run ./internal/tools/generate connectors` and commit it"
	default:
		return fmt.Errorf("arguments %q: use `launcher [-check]`, `options [-check]` or `connectors [-check]`", args)
	}
	jdk, err := flinkdist.FindJDK(ctx, flinkdist.Compiler, nil)
	if err != nil {
		return err
	}
	files, err := generate(ctx, jdk)
	if err != nil {
		return err
	}
	var errs []error
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if check {
			errs = append(errs, compare(path, files[path], current, remedy))
		} else {
			errs = append(errs, os.WriteFile(path, files[path], 0o644))
		}
	}
	return errors.Join(errs...)
}

func compare(path string, want []byte, current func(have, want []byte) bool, remedy string) error {
	have, err := os.ReadFile(path)
	if err == nil && !current(have, want) {
		return fmt.Errorf("%s is out of date: %s", path, remedy)
	}
	return err
}

func fetch(ctx context.Context, version string) (flinkdist.Dist, error) {
	return flinkdist.Fetch(ctx, flinkdist.Options{Version: version, Progress: func(line string) { fmt.Fprintln(os.Stderr, line) }})
}

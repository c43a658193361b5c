package main

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// tool is the command line of a pinned tool, built by the Go command and cached by it.
func tool(file string, args ...string) []string {
	return append([]string{"go", "tool", "-modfile=.ci/tools/" + file + ".mod"}, args...)
}

// fetchSteps get what later steps need and a machine keeps.
func fetchSteps() []step {
	return []step{
		{name: "cc", deadline: 10 * time.Minute, do: compiler},
		{name: "modules", deadline: 15 * time.Minute, do: modules},
		{name: "fetch", deadline: 15 * time.Minute, do: command("go", "run", "./e2e/fetch", "-install")},
		{name: "apiserver", deadline: 30 * time.Minute, do: in("e2e/offline/node", "go", "run", ".", "bin", "-out", "-", "etcd", "kube-apiserver", "kube-controller-manager")},
		{name: "helm", deadline: 30 * time.Minute, do: command(tool("helm", "helm", "version")...)},
	}
}

// clusterStep is the story in real clusters. Most of its time it waits, so the other steps run beside it.
func clusterStep() step {
	return step{
		name: "story-kind", deadline: 50 * time.Minute, beside: true,
		do: in("e2e/kind", "go", "run", "./story", "-short", "-artifacts", "../../artifacts/story-kind", "-deadline", "47m"),
	}
}

// checkSteps prove that the tree is in order.
func checkSteps() []step {
	return []step{
		{name: "format", deadline: 20 * time.Minute, do: formatted}, // compiles buf
		{name: "tidy", deadline: 10 * time.Minute, do: tidy(".")},
		{name: "tidy-kind", deadline: 15 * time.Minute, do: tidy("e2e/kind")},
		{name: "tidy-node", deadline: 15 * time.Minute, do: tidy("e2e/offline/node")},
		{name: "tidy-bench", deadline: 10 * time.Minute, do: tidy("e2e/bench")},
		{name: "generated", deadline: 15 * time.Minute, do: generated},
		{name: "buf-lint", deadline: 10 * time.Minute, do: command(tool("buf", "buf", "lint")...)},
		{name: "buf-breaking", deadline: 10 * time.Minute, do: unbroken},
		{name: "lint", deadline: 40 * time.Minute, do: command(tool("lint", "golangci-lint", "run")...)},
		{name: "lint-kind", deadline: 30 * time.Minute, do: in("e2e/kind", "go", "tool", "-modfile=../../.ci/tools/lint.mod", "golangci-lint", "run", "--config=../../.golangci.yml")},
	}
}

// testSteps prove that the product works. Each package is tested once. The story on a host leaves some processor time to
// the short steps after it; beside the race detector both take twice as long.
func testSteps(version string) []step {
	return []step{
		{name: "pure", deadline: 15 * time.Minute, do: tests(isPure, "-short")},
		{name: "unit", deadline: 45 * time.Minute, do: tests(isUnit, "-short", "-race", "-shuffle=on")},
		{name: "story", deadline: 30 * time.Minute, beside: true, do: command("go", "run", "./e2e/story", "-short", "-version", version, "-deadline", "28m")},
		{name: "whole", deadline: 15 * time.Minute, do: tests(isWhole, "-short", "-shuffle=on")},
		{name: "unit-kind", deadline: 15 * time.Minute, do: in("e2e/kind", "go", "test", "-vet=off", "-shuffle=on", "./...")},
		{name: "unit-bench", deadline: 15 * time.Minute, do: in("e2e/bench", "go", "test", "-vet=all", "-shuffle=on", "./...")},
	}
}

// longSteps are what `make test` has no time for: all rounds, random seeds, every chapter, each version of Flink.
func longSteps() []step {
	steps := []step{
		{name: "unit-long", deadline: time.Hour, do: tests(isRaced, "-race", "-shuffle=on")},
		{name: "charts-long", deadline: 15 * time.Minute, do: tests(isCharts, "-shuffle=on")},
		{name: "explore", deadline: 30 * time.Minute, do: command("make", "explore")},
		{name: "ground", deadline: 15 * time.Minute, do: command("go", "run", "./e2e/ground")},
		{name: "package", deadline: 40 * time.Minute, do: command("make", "package", "test-package")},
		{name: "bench-hub", deadline: 40 * time.Minute, do: command("make", "bench-hub", "FLAGS=-quick")}, // compiles the peers
	}
	for _, v := range flinkdist.Versions() {
		steps = append(steps, step{name: "story-" + v, deadline: 80 * time.Minute, do: command("go", "run", "./e2e/story", "-version", v)})
	}
	steps = append(steps, step{name: "ground-kind", deadline: 30 * time.Minute, do: in("e2e/kind", "go", "run", "./ground", "-artifacts", "../../artifacts")})

	return append(steps, step{name: "story-kind-long", deadline: 80 * time.Minute, do: in("e2e/kind", "go", "run", "./story", "-artifacts", "../../artifacts/story-kind")})
}

// choose turns the arguments into steps.
func choose(args []string, version string) ([]step, error) {
	test := slices.Concat(fetchSteps(), []step{clusterStep()}, checkSteps(), testSteps(version))
	lists := map[string][]step{
		"test":  test,
		"check": checkSteps(),
		"long":  slices.Concat(fetchSteps(), longSteps()),
	}
	if len(args) == 1 && lists[args[0]] != nil {
		return lists[args[0]], nil
	}
	all := slices.Concat(test, longSteps())
	var chosen []step
	for _, name := range args {
		i := slices.IndexFunc(all, func(s step) bool { return s.name == name })
		if i < 0 {
			return nil, fmt.Errorf("no step %q: use test, check, long, or of %s", name, names(all))
		}
		chosen = append(chosen, all[i])
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no steps named: use test, check, long, or of %s", names(all))
	}

	return chosen, nil
}

func names(steps []step) string {
	var out []string
	for _, s := range steps {
		out = append(out, s.name)
	}

	return strings.Join(out, " ")
}

// isPure tells the packages that internal/archtest keeps free of goroutines and I/O, and the one that tries their rules on
// simulated loads. The race detector finds nothing there, and the Go command may answer from its cache: their tests read no
// file outside their directory.
func isPure(path string) bool {
	_, in, _ := strings.Cut(path, "/waterwheel/")

	return in == "flink" || strings.HasPrefix(in, "flink/") || in == "agent/render" || in == "e2e/loads"
}

// isCharts tells the package whose tests render and install the charts: nearly all of its work is Helm's.
func isCharts(path string) bool { return strings.HasSuffix(path, "/waterwheel/e2e/charts") }

// isRaced tells the packages that are tested with the race detector, at least by `make test-long`.
func isRaced(path string) bool { return !isPure(path) && !isCharts(path) }

// isWhole tells the packages whose tests are of the whole product. That of a hub with its agents takes several times as
// long with the race detector, which each part of it has in its own tests and in e2e/protocol.
func isWhole(path string) bool {
	return isCharts(path) || strings.HasSuffix(path, "/waterwheel/e2e/sim")
}

// isUnit tells all other packages.
func isUnit(path string) bool { return !isPure(path) && !isWhole(path) }

// each is how long the tests of one package may take: less than their step, so that one that hangs says where.
const each = "-timeout=20m"

// tests runs the tests of the packages whose import path is wanted.
func tests(wanted func(path string) bool, flags ...string) func(context.Context, io.Writer) error {
	return func(ctx context.Context, out io.Writer) error {
		list, err := run.Command(ctx, "go", "list", "./...").Output()
		if err != nil {
			return fmt.Errorf("listing the packages: %w", err)
		}
		packages := slices.DeleteFunc(strings.Fields(string(list)), func(p string) bool { return !wanted(p) })

		// Many tests wait for real servers and processes, so more packages than there are processors are tested at once.
		atOnce := "-p=" + strconv.Itoa(2*runtime.GOMAXPROCS(0))

		test := []string{"go", "test", "-vet=off", each, atOnce} // lint has vetted them
		if slices.Contains(flags, "-race") {
			test = append([]string{"env", "CGO_ENABLED=1"}, test...)
		}

		return command(slices.Concat(test, flags, packages)...)(ctx, out)
	}
}

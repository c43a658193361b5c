package main

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

func pass(_ context.Context, out io.Writer) error {
	_, err := io.WriteString(out, "all well\n")

	return err
}

func fail(context.Context, io.Writer) error { return errors.New("no") }

func TestStepsAreNamedLoggedAndTimed(t *testing.T) {
	var out strings.Builder
	var results []result
	var err error
	dir := filepath.Join(t.TempDir(), "a", "b")
	synctest.Test(t, func(t *testing.T) { // where writing a file takes no time
		results, err = runner{out: &out, dir: dir}.run(t.Context(), []step{{name: "one", deadline: time.Minute, do: pass}})
	})
	if err != nil || len(results) != 1 || !results[0].reached {
		t.Fatalf("got %+v, %v", results, err)
	}
	for _, want := range []string{"step name=one deadline=1m0s\n", "one | all well\n", "step name=one ok=true s=0.0\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in %q", want, out.String())
		}
	}
	if log, err := os.ReadFile(filepath.Join(dir, "one.log")); err != nil || string(log) != "all well\n" {
		t.Errorf("log: %q, %v", log, err)
	}
}

func TestFailureStopsTestButNotCheck(t *testing.T) {
	steps := []step{{name: "bad", deadline: time.Minute, do: fail}, {name: "next", deadline: time.Minute, do: pass}}
	for _, stop := range []bool{true, false} {
		results, err := runner{out: io.Discard, dir: t.TempDir(), stopAtFirst: stop}.run(t.Context(), steps)
		if err == nil || !strings.Contains(err.Error(), "bad: no") {
			t.Errorf("stop=%t: error %v must name the step", stop, err)
		}
		if results[1].reached == stop {
			t.Errorf("stop=%t: next step reached: %t", stop, results[1].reached)
		}
		var out strings.Builder
		table(&out, results)
		if !strings.Contains(out.String(), "FAILED") || strings.Contains(out.String(), "not reached") != stop {
			t.Errorf("stop=%t: table\n%s", stop, out.String())
		}
	}
}

func TestStepsRunBesideAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wait := func(d time.Duration) func(context.Context, io.Writer) error {
			return func(ctx context.Context, _ io.Writer) error {
				select {
				case <-time.After(d):
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
		steps := []step{
			{name: "long", deadline: time.Hour, do: wait(10 * time.Minute), beside: true},
			{name: "a", deadline: time.Hour, do: wait(2 * time.Minute)},
			{name: "b", deadline: time.Hour, do: wait(3 * time.Minute)},
		}
		r := runner{out: io.Discard, dir: t.TempDir(), stopAtFirst: true}
		results, err := r.run(t.Context(), steps)
		if err != nil || results[0].took != 10*time.Minute || results[1].began != 0 || results[2].began != 2*time.Minute {
			t.Errorf("got %+v, %v", results, err)
		}
		var out strings.Builder
		table(&out, results)
		if !strings.Contains(out.String(), "total         600.0 s") {
			t.Errorf("the total is not the time from begin to end:\n%s", out.String())
		}

		// One that fails ends the one beside it, which is not to blame.
		results, err = r.run(t.Context(), []step{steps[0], steps[1], {name: "bad", deadline: time.Hour, do: fail}, steps[2]})
		if err == nil || err.Error() != "bad: no" || results[0].took != 2*time.Minute || results[3].reached {
			t.Errorf("got %+v, %v", results, err)
		}
	})
}

func TestOutputOfStepsIsNotMixedWithinALine(t *testing.T) {
	var out strings.Builder
	all := &console{to: &out}
	a, b := &prefixed{to: all, name: "a"}, &prefixed{to: all, name: "b"}
	for _, w := range []struct {
		to   *prefixed
		text string
	}{{a, "one "}, {b, "two\nthree"}, {a, "line\n"}, {b, "\n\n"}, {a, "last"}} {
		if _, err := io.WriteString(w.to, w.text); err != nil {
			t.Fatal(err)
		}
	}
	a.flush()
	b.flush()
	if want := "b | two\na | one line\nb | three\nb | \na | last\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestTheTimeOfProgramsIsCounted(t *testing.T) {
	steps := []step{{name: "busy", deadline: time.Minute, do: command("sh", "-c", "i=0; while [ $i -lt 200000 ]; do i=$((i+1)); done")}}
	results, err := runner{out: io.Discard, dir: t.TempDir()}.run(t.Context(), steps)
	if err != nil || results[0].cpu <= 0 {
		t.Errorf("got %+v, %v", results, err)
	}
}

func TestEveryPackageIsTestedOnce(t *testing.T) {
	for path, want := range map[string]string{
		"flink": "pure", "flink/plan": "pure", "agent/render": "pure", "e2e/loads": "pure", "agent/flinkrest": "unit", "internal/flinkdist": "unit",
		"e2e/charts": "whole", "e2e/chartstest": "unit", "e2e/sim": "whole", "e2e/protocol": "unit",
	} {
		full := "github.com/waterwheel-io/waterwheel/" + path
		got := map[string]bool{"pure": isPure(full), "unit": isUnit(full), "whole": isWhole(full)}
		if !maps.Equal(got, map[string]bool{"pure": want == "pure", "unit": want == "unit", "whole": want == "whole"}) {
			t.Errorf("%s: got %v, want it to be %s alone", path, got, want)
		}
		if raced := isRaced(full); raced != (want == "unit" || path == "e2e/sim") {
			t.Errorf("%s: with the race detector: %t", path, raced)
		}
	}
}

func TestDeadlineEndsACommandAndSaysSo(t *testing.T) {
	steps := []step{{name: "slow", deadline: 50 * time.Millisecond, do: command("sleep", "600")}}
	results, err := runner{out: io.Discard, dir: t.TempDir()}.run(t.Context(), steps)
	if err == nil || !strings.Contains(err.Error(), "not done within 50ms") || results[0].took > tidyUp {
		t.Errorf("got %v after %s", err, results[0].took)
	}
}

func TestChooseKnowsItsSteps(t *testing.T) {
	test, err := choose([]string{"test"}, "2.3.0")
	if err != nil || names(test) != "cc modules fetch apiserver helm story-kind format tidy tidy-kind tidy-node tidy-bench generated buf-lint buf-breaking lint lint-kind pure unit story whole unit-kind unit-bench" {
		t.Errorf("test: %s, %v", names(test), err)
	}
	if two, err := choose([]string{"lint", "unit"}, "2.3.0"); err != nil || names(two) != "lint unit" {
		t.Errorf("two: %s, %v", names(two), err)
	}
	for _, args := range [][]string{nil, {"nothing"}, {"test", "check"}} {
		if _, err := choose(args, ""); err == nil {
			t.Errorf("%v: accepted", args)
		}
	}
}

func TestSettingsOfTheCallerStay(t *testing.T) {
	got := environment([]string{"HOME=/x", "RAPID_SEED=7"})
	if !slices.Equal(got, []string{"HOME=/x", "RAPID_SEED=7", "RAPID_CHECKS=50", "CGO_ENABLED=0"}) {
		t.Errorf("got %q", got)
	}
}

func TestWhatNeedsTheNetworkIsTriedAgain(t *testing.T) {
	for fails, want := range map[int]int{0: 1, 2: 3, 9: 4} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			err := again(t.Context(), io.Discard, func(context.Context, io.Writer) error {
				if tries++; tries <= fails {
					return errors.New("no answer")
				}

				return nil
			})
			if tries != want || (err != nil) != (fails > 3) {
				t.Errorf("fails %d times: %d tries, %v", fails, tries, err)
			}
		})
	}
}

func TestAnUntidyModuleIsNotTriedAgain(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module a\n\ngo 1.26\n\nrequire b v0.0.0\n\nreplace b => ./b\n", "a.go": "package a\n",
		"b/go.mod": "module b\n\ngo 1.26\n",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Join(dir, "b"), 0o750), os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	if err := tidy(dir)(t.Context(), &out); err == nil || !strings.Contains(out.String(), "-require b v0.0.0") || strings.Contains(out.String(), "again in") {
		t.Errorf("got %v\n%s", err, out.String())
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module a\n\ngo 1.26\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := tidy(dir)(t.Context(), &out); err != nil {
		t.Errorf("tidy: %v\n%s", err, out.String())
	}
}

func TestDifferencesOfTrees(t *testing.T) {
	file := func(s string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(s)} }
	got, err := differences(
		fstest.MapFS{"a/same.go": file("x"), "a/old.go": file("x"), "b/changed.go": file("x")},
		fstest.MapFS{"a/same.go": file("x"), "b/changed.go": file("y"), "c/new.go": file("z")},
	)
	want := []string{"differs: b/changed.go", "left over: a/old.go", "missing: c/new.go"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

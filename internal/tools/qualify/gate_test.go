package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// In this Makefile, a part fails while artifacts/broken exists. That is no change of the commit.
const makefile = `
steady seeds:
	@test -z "$(SHARD)"
unsteady:
	@if test -e artifacts/broken; then echo '--- FAIL: TestMove (1s)'; exit 1; fi
endless:
	@echo >artifacts/began; sleep 600
tidy:
	@sh -c 'sleep 600 & trap "sleep 0.3; echo >artifacts/removed; exit" TERM; echo >artifacts/began; wait' & wait
edits:
	@echo >>Makefile
tests:
	@go test -vet=off ./...
`

type checkout struct {
	gate

	t *testing.T
}

func newCheckout(t *testing.T, targets ...string) *checkout {
	c := &checkout{t: t, root: t.TempDir(), turnFile: filepath.Join(t.TempDir(), "turn"), release: "1.0.0-rc.1", out: t.Output()}
	for _, target := range targets {
		c.shards = append(c.shards, part{name: target, proves: "it works", calls: []string{target + " SEED=" + seedMark}}.divide(nil)...)
	}
	c.write("Makefile", makefile)
	c.write(".gitignore", "artifacts/")
	c.write(pageFile, "")
	c.write("charts/hub/Chart.yaml", "version: "+c.release)
	c.mustGit("init", "-q")
	c.commit()
	return c
}

func (c *checkout) write(file, text string) {
	path := filepath.Join(c.root, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *checkout) mustGit(args ...string) {
	if _, err := c.git(c.t.Context(), args...); err != nil {
		c.t.Fatal(err)
	}
}

func (c *checkout) commit() {
	c.mustGit("add", ".")
	c.mustGit("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false", "commit", "-qm", "change")
}

func (c *checkout) qualify(patterns ...string) error { return c.run(c.t.Context(), patterns) }

func (c *checkout) wantOnPage(texts ...string) {
	c.t.Helper()
	page, _ := os.ReadFile(filepath.Join(c.root, pageFile))
	for _, text := range texts {
		if !strings.Contains(string(page), text) {
			c.t.Fatalf("the page lacks %q:\n%s", text, page)
		}
	}
}

func (c *checkout) attemptsOf(name string) attempts {
	r, err := c.load()
	if err != nil {
		c.t.Fatal(err)
	}
	return r.Shards[name]
}

func TestTheGateGoesOnWhereItStopped(t *testing.T) {
	t.Setenv("SHARD", "1/9") // it must not reach a part
	c := newCheckout(t, "steady", "unsteady")
	if err := c.qualify("steady"); err != nil {
		t.Fatal(err)
	}
	c.wantOnPage("has not passed", "`steady` |  | it works | passed |", "`unsteady` |  | it works | not run |")
	c.release = "1.0.0"
	if err := c.qualify(); err != nil || len(c.attemptsOf("steady")) != 1 {
		t.Fatalf("got %v and %+v, want no second attempt", err, c.attemptsOf("steady"))
	}
	c.wantOnPage("All 2 parts have passed")

	c.release = "1.1.0-rc.1"
	c.qualify("unsteady")
	c.wantOnPage("release 1.1.0", "`steady` |  | it works | not run |")
}

func TestOnlyANamedMendEndsAFailure(t *testing.T) {
	c := newCheckout(t, "unsteady", "steady")
	c.write("artifacts/broken", "")
	c.qualify()
	os.Remove(filepath.Join(c.root, "artifacts/broken"))
	if err := c.qualify(); !errors.Is(err, errNotPassed) {
		t.Fatalf("got %v, want that the gate does not retry by itself", err)
	}
	c.wantOnPage("`unsteady` |  | it works | failed (TestMove) |", "`steady` |  | it works | passed |")

	c.commit() // only the page
	c.mend = "nothing"
	c.qualify("unsteady")
	c.wantOnPage("`unsteady` |  | it works | passed only at a second try (TestMove) |")

	c.write("move.go", "")
	c.commit()
	c.mend = ""
	c.qualify("unsteady")
	c.wantOnPage("`unsteady` |  | it works | passed only at a second try (TestMove) |")

	c.mend = "a move waits"
	c.qualify("unsteady")
	c.wantOnPage("All 2 parts have passed", "Attempts that failed: 1.", "✓ | 1 |")
	if all := c.attemptsOf("unsteady"); all[0].Faults[0] != "TestMove" || all[3].Mend != c.mend {
		t.Errorf("want the fault and its mend in the record: %+v", all)
	}
	c.qualify("unsteady")
	if all := c.attemptsOf("unsteady"); all[3].Seed != all[0].Seed || all[4].Seed == all[0].Seed {
		t.Errorf("want the failure's seed until its mend, and then the commit's: %+v", all)
	}
}

func TestAPartThatAChangeCanAffectIsDueAgain(t *testing.T) {
	c := newCheckout(t, "steady", "unsteady")
	if err := errors.Join(c.qualify(), c.outdate(t.Context(), []string{"unsteady"}, "a move | waits\nfor <it>")); err != nil {
		t.Fatal(err)
	}
	c.wantOnPage("Of 2 parts: 1 passed, 1 due again.", `| due again (a move \| waits for \<it\>) | 20`)
	if err := c.qualify(); err != nil || len(c.attemptsOf("steady")) != 1 {
		t.Fatalf("got %v and %+v, want that only the affected part runs", err, c.attemptsOf("steady"))
	}
	c.wantOnPage("All 2 parts have passed")

	if err := c.outdate(t.Context(), nil, "a move waits"); err == nil || !strings.Contains(err.Error(), "with PART") {
		t.Errorf("got %v, want a refusal of a change without parts", err)
	}
	c.mend = "a move waits"
	if err := c.outdate(t.Context(), []string{"steady"}, "a move waits"); err == nil || !strings.Contains(err.Error(), "runs nothing") {
		t.Errorf("got %v, want a refusal of a mend that would not be recorded", err)
	}
}

func TestAChangeHidesNoFailure(t *testing.T) {
	c := newCheckout(t, "unsteady")
	c.write("artifacts/broken", "")
	if err := c.qualify(); !errors.Is(err, errNotPassed) {
		t.Fatalf("got %v, want a failure", err)
	}
	if err := c.outdate(t.Context(), []string{"unsteady"}, "a move waits"); err != nil {
		t.Fatal(err)
	}
	if err := c.qualify(); !errors.Is(err, errNotPassed) || len(c.attemptsOf("unsteady")) != 1 {
		t.Errorf("got %v and %+v, want the failure and no further attempt", err, c.attemptsOf("unsteady"))
	}
}

func TestEachAttemptRunsAllOfItsTests(t *testing.T) {
	t.Setenv("GOFLAGS", "-run=Nothing") // it must not reach a part
	c := newCheckout(t, "tests")
	c.write("go.mod", "module part\n")
	// Go's test cache does not see the files that another process reads.
	c.write("part_test.go", `package part
import ("os/exec"; "testing")
func TestMove(t *testing.T) { if exec.Command("test", "-e", "artifacts/broken").Run() == nil { t.Fail() } }`)
	c.commit()
	if err := c.qualify(); err != nil {
		t.Fatal(err)
	}
	c.write("artifacts/broken", "")
	c.qualify("tests")
	c.wantOnPage("`tests` |  | it works | failed (TestMove) |")
}

// interrupt runs the gate, and stops it once its part has begun.
func (c *checkout) interrupt() {
	ctx, interrupt := context.WithCancel(c.t.Context())
	go func() {
		defer interrupt()
		for range time.Tick(10 * time.Millisecond) {
			if _, err := os.Stat(filepath.Join(c.root, "artifacts/began")); err == nil || ctx.Err() != nil {
				return
			}
		}
	}()
	c.run(ctx, nil)
}

func TestAStoppedPartRemovesItsClustersBeforeTheGateGoesOn(t *testing.T) {
	c := newCheckout(t, "tidy")
	c.interrupt()
	if _, err := os.Stat(filepath.Join(c.root, "artifacts/removed")); err != nil {
		t.Errorf("the part's test is still at work: %v", err)
	}
}

func TestAnInterruptedPartIsNotRunAndALateOneFails(t *testing.T) {
	c := newCheckout(t, "endless")
	c.interrupt()
	c.wantOnPage("`endless` |  | it works | not run |")

	c.shards[0].limit = 50 * time.Millisecond
	c.qualify()
	c.wantOnPage("`endless` |  | it works | failed (not done within 50ms) |")
	if first := c.attemptsOf("endless")[0]; first.Result != interrupted {
		t.Errorf("the first attempt is %+v, want it interrupted", first)
	}
}

func TestOnlyASimulatedPartRunsBesideThatOfAnotherCheckout(t *testing.T) {
	c, other := newCheckout(t, "steady", "seeds"), newCheckout(t, "steady")
	other.turnFile = c.turnFile
	endTurn, err := other.awaitTurn(t.Context(), other.shards[0])
	if err != nil {
		t.Fatal(err)
	}
	c.qualify("seeds")
	impatient, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if err := c.run(impatient, []string{"steady"}); err == nil || len(c.attemptsOf("steady")) > 0 {
		t.Errorf("got %v and the attempts %v, want no attempt out of turn", err, c.attemptsOf("steady"))
	}

	endTurn()
	c.qualify("steady")
	c.wantOnPage("`steady` |  | it works | passed |", "`seeds` |  | it works | passed |")
}

func TestOnlyACommitCanPass(t *testing.T) {
	c := newCheckout(t, "edits", "steady")
	if err := c.qualify(); err == nil || !strings.Contains(err.Error(), "M Makefile") {
		t.Errorf("got %v, want the changed file", err)
	}
	c.wantOnPage("`edits` |  | it works | not run |", "`steady` |  | it works | not run |")
	if faults := c.attemptsOf("edits")[0].Faults; !slices.Equal(faults, []string{"files changed meanwhile"}) {
		t.Errorf("got the faults %q, want the change", faults)
	}
}

func TestPatternsNamePartsAndTheirShards(t *testing.T) {
	shards := shardsOf(t)
	for pattern, want := range map[string][]string{
		"ipv6":    {"test-long PART=ipv6 SEED=16"},
		"*/2.0":   {"test-long PART=versions SEED=16 VERSION=2.0 SHARD=1/2", "test-long PART=versions SEED=1016 VERSION=2.0 SHARD=2/2"},
		"seeds/3": {"seeds SEED=2016 COUNT=500"},
		"host-o*/1.20": {
			"test-long PART=host-oldest SEED=16 VERSION=1.20 SHARD=1/2", "test-long PART=host-oldest SEED=1016 VERSION=1.20 SHARD=2/2",
		},
	} {
		chosen, err := named(shards, []string{pattern})
		var got []string
		for _, s := range chosen {
			seed, _ := attempts{}.nextSeed(s, "00000010")
			got = append(got, strings.Join(s.makeArgs(seed), " "))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q and %v, want %q", pattern, got, err, want)
		}
	}
	if _, err := named(shards, []string{"ipv6", "host"}); err == nil || !strings.Contains(err.Error(), "PART=host") {
		t.Errorf("got %v, want a refusal of the unknown part", err)
	}
}

// shardsOf divides the real parts, with the long ones that the Makefile names.
func shardsOf(t *testing.T) []shard {
	t.Helper()
	text, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	long := regexp.MustCompile(`(?m)^PARTS := (.*)$`).FindSubmatch(text)[1]
	shards, err := allShards(parts, strings.Fields(string(long)), []string{"1.20", "2.0", "2.3"})
	if err != nil {
		t.Fatal(err)
	}
	return shards
}

func TestNoPartCanBeForgotten(t *testing.T) {
	known := []part{{name: "ipv6"}}
	for want, long := range map[string][]string{"the gate lacks the part spire": {"ipv6", "spire"}, "the Makefile lacks the part ipv6": nil} {
		if _, err := allShards(known, long, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAPartHasOneRowAndTheResultOfItsWorstShard(t *testing.T) {
	slow := part{name: "slow", proves: "it works", on: oldestAndNewest}.divide([]string{"1.20", "2.3"})
	r := record{Shards: map[string]attempts{}}
	wantRow := func(want string) {
		t.Helper()
		if got := page(r, slow); !strings.Contains(got, "| `slow` | 1.20, 2.3 | it works | "+want+" |\n") {
			t.Fatalf("the page lacks %q:\n%s", want, got)
		}
	}
	r.add(shard{name: "slow"}, attempt{Result: failed, Faults: []string{"TestMove"}}) // before the part was divided
	wantRow("not run |  | 1")

	day := time.Date(2030, 1, 31, 0, 0, 0, 0, time.UTC)
	r.add(slow[1], attempt{Commit: "first", Began: day, Result: passed})
	wantRow("not run (1 of 2 shards passed) |  | 1")
	r.add(slow[0], attempt{Commit: "second", Began: day.AddDate(0, 0, 1), Result: passed})
	wantRow("passed | 2030-01-31 at `first` ✓ | 1")
	r.add(slow[0], attempt{Result: failed, Faults: []string{"TestSeek"}})
	wantRow("failed (1 of 2 shards passed; TestSeek) | 2030-01-31 at `first` | 2")
}

func TestThePageCountsThePartsThatPassedOnTheProductItself(t *testing.T) {
	c := newCheckout(t, "steady", "unsteady")
	c.qualify("steady")
	for _, file := range []string{"README.md", "docs/jobs.md", "hub/move_test.go", "hub/testdata/move.txt", "e2e/suite/job.go"} {
		c.write(file, "changed")
	}
	c.release = "1.0.0"
	c.write("charts/hub/Chart.yaml", "version: "+c.release)
	c.commit()
	c.qualify("unsteady")
	c.wantOnPage("`: 2. They are marked")

	c.write("hub/move.go", "changed")
	c.commit()
	c.qualify("unsteady")
	c.wantOnPage("All 2 parts have passed", "`: 1. They are marked")
}

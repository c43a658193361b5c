package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/bench/figures"
)

func TestFlagsThatMakeNoSenseAreRefusedByName(t *testing.T) {
	for args, want := range map[string]string{
		"-only changes":             `-only: nothing is called "changes"`,
		"-peers kafka":              `-peers: nothing is called "kafka"`,
		"-jobs many":                `-jobs: "many" is not a number`,
		"-jobs 1500":                "1500 jobs: use 2000",
		"-duration 0s":              "-duration: 0s",
		"-rounds 0":                 "-rounds: 0",
		"-agents 10 -clusters 10":   "-agents: 10: use 1 to 9",
		"-tenants 0":                "0 tenants",
		"-bin /nowhere":             `-bin: "/nowhere" is not a program`,
		"-bin a=/bin/sh,a=/bin/cat": `-bin: two hubs are called "a"`,
		"change":                    `unexpected argument "change"`,
	} {
		if _, err := parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", args, err, want)
		}
	}
}

func TestQuickLeavesWhatIsGiven(t *testing.T) {
	o, err := parse([]string{"-quick", "-agents", "50", "-bin", "old=/bin/sh,."})
	if err != nil {
		t.Fatal(err)
	}
	if o.agents != 50 || o.layout.Clusters != 51 || o.rounds != 1 || !slices.Equal(o.starts, []int{3000}) {
		t.Errorf("got %+v", o)
	}
	if !slices.Equal(o.hubs, []program{{"old", "/bin/sh"}, {"hub", thisCheckout}}) {
		t.Errorf("hubs: %+v", o.hubs)
	}
}

func TestTheTableHasTenRowsByDefault(t *testing.T) {
	o, err := parse(nil)
	if rows := figures.Rows(o.agents, o.starts); err != nil || len(rows) != 10 {
		t.Errorf("%d rows, %v", len(rows), err)
	}
}

func TestOnlyTheTableOfAPageIsReplaced(t *testing.T) {
	page := "# Title\n\n" + beginMark + "old\n" + endMark + "\nMore.\n"
	if got, want := replaced(page, "new\n"), strings.Replace(page, "old", "new", 1); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := replaced("anything", "new\n"); got != "new\n" {
		t.Errorf("without marks: %q", got)
	}
}

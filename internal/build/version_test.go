package build

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestOnlyAReleaseHasTheBareNumber(t *testing.T) {
	for recorded, want := range map[string]string{
		"v" + Release:                                Release,
		"v" + Release + "+dirty":                     Release + "+dev",
		"v0.0.0-20261218174200-f30ad84b1c2d":         Release + "+f30ad84b1c2d",
		"v0.2.1-0.20261218174200-f30ad84b1c2d+dirty": Release + "+f30ad84b1c2d.dirty",
		"(devel)": Release + "+dev",
	} {
		if got := recordedVersion(&debug.BuildInfo{Main: debug.Module{Version: recorded}}); got != want {
			t.Errorf("recorded %s: got %s, want %s", recorded, got, want)
		}
	}
	if got := Version("7.0.0"); got != "7.0.0" {
		t.Errorf("linked as 7.0.0: got %s", got)
	}
}

func TestChartsAndManualHaveTheNumberOfTheRelease(t *testing.T) {
	inChart := "\nversion: " + Release + "\nappVersion: \"" + Release + "\"\n"
	for file, want := range map[string]string{
		"charts/waterwheel-hub/Chart.yaml":        inChart,
		"charts/waterwheel-agent/Chart.yaml":      inChart,
		"charts/waterwheel-controller/Chart.yaml": inChart,
		"docs/operations/versions.md":             "describes release " + Release + ". ",
	} {
		if text, err := os.ReadFile("../../" + file); !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q (%v): run make version RELEASE=%s", file, want, err, Release)
		}
	}
}

func TestTheFlagPrintsWhatTheCommandPrints(t *testing.T) {
	printed := func(args ...string) string {
		var out strings.Builder
		root := &cobra.Command{Use: "hub", RunE: func(*cobra.Command, []string) error {
			_, err := out.WriteString("serving")
			return err
		}}
		root.AddCommand(Command("hub", "7.0.0"))
		AddFlag(root, "7.0.0")
		root.SetOut(&out)
		root.SetArgs(args)
		if err := root.Execute(); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	if got, want := printed("--version"), printed("version"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := printed("--version=false"); got != "serving" {
		t.Errorf("without the flag: %q", got)
	}
}

func TestShortIsTheCommitBetweenReleases(t *testing.T) {
	for version, want := range map[string]string{
		"0.0.0-20261218174200-f30ad84b1c2d":         "f30ad84b1c2d",
		"0.2.1-0.20261218174200-f30ad84b1c2d+dirty": "f30ad84b1c2d+dirty",
		"0.2.0":       "0.2.0",
		"0.2.0-rc.1":  "0.2.0-rc.1",
		"dev":         "dev",
		"not a build": "not a build",
		"":            "",
	} {
		if got := Short(version); got != want {
			t.Errorf("%q: got %q, want %q", version, got, want)
		}
	}
}

func TestCommandPrintsForPeopleAndPrograms(t *testing.T) {
	for args, want := range map[string]string{
		"":          "waterwheel-hub 0.2.0 go1.",
		"-o json":   `"version": "0.2.0"`,
		"-o yaml":   "version: 0.2.0\n",
		"-o wide":   "want json or yaml",
		"something": "unknown command",
	} {
		c := Command("waterwheel-hub", "0.2.0")
		var out strings.Builder
		c.SetOut(&out)
		c.SetErr(&out)
		c.SetArgs(strings.Fields(args))
		err := c.Execute()
		if failed := args == "-o wide" || args == "something"; !strings.Contains(out.String(), want) || (err != nil) != failed {
			t.Errorf("version %s: %v, printed %q", args, err, out.String())
		}
	}
}

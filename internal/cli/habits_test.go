package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"connectrpc.com/connect/v2"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// olderHub ignores filters and knows no actions. Of its jobs, a and b have the label team=ads.
func olderHub() *fakeHub {
	f := new(fakeHub)
	for name, team := range []string{"ads", "ads", "web"} {
		j := runningJob()
		j.GetMetadata().SetName(string(rune('a' + name)))
		j.GetMetadata().SetLabels(map[string]string{"team": team})
		f.jobs = append(f.jobs, j)
	}
	return f
}

func TestAnOlderHubDoesNotWidenASelector(t *testing.T) {
	const declared = "{apiVersion: waterwheel.dev/v1, kind: Job, metadata: {name: a, labels: {team: ads}}}"
	for line, want := range map[string]string{
		"get jobs -l team=ads -o name":    "job/a\njob/b\n",
		"suspend -l team=web":             "job/c suspending\n",
		"delete jobs -l team=ads --yes":   "job/a deleting\njob/b deleting\n",
		"delete job/a job/c":              "job/a deleting\njob/c deleting\n",
		"apply -f - --prune -l team==ads": "job/a configured\njob/b deleting\n",
	} {
		if got := olderHub().do(t.Context(), declared, strings.Fields(line)...); got.code != ExitOK || got.out != want {
			t.Errorf("%s: %+v, want %q", line, got, want)
		}
	}
}

func TestAnEmptyOrWrongSelectorChoosesNothing(t *testing.T) {
	for _, command := range []string{"get jobs", "suspend", "delete jobs --yes", "apply -f - --prune"} {
		for _, selector := range []string{"", " ", "a=(b"} {
			f := olderHub()
			if got := f.do(t.Context(), "", append(strings.Fields(command), "-l", selector)...); got.code != ExitUsage || len(f.calls) > 0 {
				t.Errorf("%s -l %q: %+v, calls %v", command, selector, got, f.calls)
			}
		}
	}
}

func TestOnlyYesDeletesManyJobs(t *testing.T) {
	for typed, want := range map[string]int{"y\n": 2, "YES\n": 2, "\n": 0, "yesterday\n": 0, "": 0} {
		f := olderHub()
		a := &app{attended: func(io.Reader) bool { return true }, dial: func(string) (*hub, error) { return newHub(f.client()), nil }}
		var out strings.Builder
		root := newRoot(a)
		root.SetOut(&out)
		root.SetErr(&out)
		root.SetIn(strings.NewReader(typed))
		code := execute(t.Context(), root, []string{"delete", "jobs", "-l", "team=ads"})
		if len(f.deleted) != want || (code == ExitOK) != (want > 0) || !strings.Contains(out.String(), "job/b of tenant default\nDelete these 2 jobs?") {
			t.Errorf("%q: exit %d, deleted %v: %s", typed, code, f.deleted, &out)
		}
	}
}

func TestEscapeSequencesStayText(t *testing.T) {
	const bad = "x\x1b]0;title\a\x1b[2J\u009b2J\r"
	f := olderHub()
	f.first(func(j *flinkv1.Job) {
		j.GetMetadata().SetLabels(map[string]string{bad: bad})
		j.GetStatus().SetMessage(bad)
		j.GetStatus().SetConditions([]*flinkv1.Condition{flinkv1.Condition_builder{Type: "AgentRefused", Status: "True", Message: bad}.Build()})
	})
	f.jobs[1].GetMetadata().SetName("b" + bad)
	f.fail = func(call string) error {
		if call == "DeleteJob" {
			return connect.NewError(connect.CodeFailedPrecondition, bad)
		}
		return nil
	}
	manifest := fmt.Sprintf("{apiVersion: waterwheel.dev/v1, kind: Job, metadata: {name: a, labels: {%q: [1]}}}", bad)
	for _, line := range []string{
		"get jobs -o wide", "get jobs -o name", "get jobs -o yaml", "get jobs -o json", "describe job a", "why a",
		"suspend -l team=ads", "delete jobs -l team=ads", "delete jobs -l team", "apply -f -",
	} {
		got := f.do(t.Context(), manifest, strings.Fields(line)...)
		if all := got.out + got.err; strings.ContainsAny(all, "\x1b\a\u009b\r") || !strings.Contains(all, "title") {
			t.Errorf("%s: %q", line, all)
		}
	}
}

// The flag library takes a word in backticks for the name of the flag's value.
func TestNoSwitchLooksAsIfItTookAValue(t *testing.T) {
	for commands := []*cobra.Command{New("test")}; len(commands) > 0; commands = append(commands[1:], commands[0].Commands()...) {
		commands[0].Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "bool" && strings.Contains(f.Usage, "`") {
				t.Errorf("the help of %s --%s has backticks: %s", commands[0].CommandPath(), f.Name, f.Usage)
			}
		})
	}
}

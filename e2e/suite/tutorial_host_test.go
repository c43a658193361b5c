//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

var (
	// A step is a block of commands, and the block of output that may follow it.
	tutorialStep  = regexp.MustCompile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?")
	installation  = regexp.MustCompile("(?s)\n## Install\n.*?\n## ")
	typedAnswer   = regexp.MustCompile("Type `(.+?)`")
	failingOutput = regexp.MustCompile(`(?m)^(error:|FAIL) `)
)

// The tutorials for Kafka in a row, from their pages. The reader has the programs, but no environment and no context.
func TestTutorials(t *testing.T) {
	shell := newReadersShell(t)
	shell.followPage(t, "tutorial.md", shell.follow)
	shell.followPage(t, "tutorial-jar.md", shell.follow)
}

// readersShell keeps its directory and its exported variables from one step to the next.
type readersShell struct {
	home, input string
	env         []string
	wrapper     []string // is the command that runs each step's shell
}

func newReadersShell(t *testing.T) *readersShell {
	t.Helper()
	home, err := os.MkdirTemp("", "waterwheel-") //nolint:usetesting // the path of a socket below it must be short
	framework.Must(t, err)
	home, err = filepath.EvalSymlinks(home)
	framework.Must(t, err)
	s := &readersShell{home: home, env: append(os.Environ(),
		"XDG_DATA_HOME="+home, "WATERWHEEL_CONFIG="+filepath.Join(home, "config.yaml"), "PATH="+bin+":"+os.Getenv("PATH"))}
	framework.Must(t, os.WriteFile(filepath.Join(home, "shell"), []byte(`mkdir "$XDG_DATA_HOME/clone" && cd "$_"`), 0o600))

	// This process waits for the end of its input, so that no Flink outlives a test that is killed.
	down := exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-c", `read end; waterwheel dev down --purge; rm -r "$0"`, home)
	down.Env, down.SysProcAttr = s.env, &syscall.SysProcAttr{Setsid: true}
	end, err := down.StdinPipe()
	framework.Must(t, errors.Join(err, down.Start()))
	t.Cleanup(func() { framework.Must(t, errors.Join(end.Close(), down.Wait())) })
	return s
}

// followPage takes each step after the installation. The last one must have ended all of Waterwheel's processes.
func (s *readersShell) followPage(t *testing.T, name string, follow func(t *testing.T, commands, shown string)) {
	t.Helper()
	page := installation.ReplaceAllString(tutorialPage(t, name), "\n## ")
	if m := typedAnswer.FindStringSubmatch(page); m != nil {
		s.input = m[1] + "\n"
	}
	steps := tutorialStep.FindAllStringSubmatch(page, -1)
	if len(steps) == 0 {
		t.Fatalf("%s has no commands", name)
	}
	for _, step := range steps {
		follow(t, step[1], step[2])
	}
	if left := host.Find("", filepath.Join(s.home, "waterwheel", "dev")); len(left) > 0 {
		t.Fatalf("processes %v remain after %s", left, name)
	}
}

func (s *readersShell) run(ctx context.Context, commands string) (string, error) {
	const resume = `. "$0"; trap '{ export -p; printf "cd %q" "$PWD"; } >"$0"' EXIT` + "\n"
	args := append(slices.Clone(s.wrapper), "bash", "-ec", resume+commands, filepath.Join(s.home, "shell"))
	cmd := run.Command(ctx, args[0], args[1:]...)
	cmd.Env, cmd.Stdin = s.env, strings.NewReader(s.input)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// follow fails unless the commands end as the page says. A topic must come to have exactly the rows that it shows.
func (s *readersShell) follow(t *testing.T, commands, shown string) {
	t.Helper()
	if strings.HasPrefix(commands, "waterwheel dev kafka read ") {
		framework.Eventually(t, commands+shown, func(ctx context.Context) error {
			out, err := s.run(ctx, commands)
			return framework.Unless(out == shown, err, "it prints\n%s", out)
		})
		return
	}
	out, err := s.run(t.Context(), commands)
	t.Logf("\n%s\n%s", commands, out)
	if mustFail := failingOutput.MatchString(shown); mustFail != (err != nil) {
		t.Fatalf("the commands must fail: %t; their error: %v", mustFail, err)
	}
	if !linesInOrder(shown).MatchString(out) {
		t.Errorf("the page shows\n%s", shown)
	}
}

// linesInOrder matches an output that has these lines, and perhaps others. In them, … stands for any text.
func linesInOrder(lines string) *regexp.Regexp {
	pattern := "(?m)"
	for line := range strings.Lines(lines) {
		pattern += `(?s:.*)^` + strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSuffix(line, "\n")), "…", ".*") + "$"
	}
	return regexp.MustCompile(pattern)
}

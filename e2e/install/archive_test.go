//go:build long

package install

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// The user has only the release's files, and pastes each command that `dev up` prints. One runs a job on real Flink.
func TestTheArchiveRunsAJob(t *testing.T) {
	dist, version := findRelease(t)
	archive := "waterwheel-" + version + "-linux-" + runtime.GOARCH
	u := newUser(t)
	u.shell(t, "cd "+shell.Word(dist)+"\nsha256sum --check SHA256SUMS\ncd\ntar -xzf "+shell.Word(filepath.Join(dist, archive+".tar.gz")))
	bin := filepath.Join(u.home, archive, "bin")
	for _, name := range []string{"waterwheel", "waterwheel-hub", "waterwheel-agent"} {
		checkVersion(t, filepath.Join(bin, name), name, version)
	}

	cli, world := filepath.Join(bin, "waterwheel"), filepath.Join(u.home, "my world") // every printed command must survive the blank
	t.Cleanup(func() {
		down := shell.Line(cli, "dev", "down", "--dir", world)
		if !t.Failed() {
			down += " --purge"
		}
		u.shell(t, down)
	})
	var commands strings.Builder
	for line := range strings.Lines(u.shell(t, shell.Line(cli, "dev", "up", "--clusters", "1", "--dir", world))) {
		if command, indented := strings.CutPrefix(line, "  "); indented {
			commands.WriteString(command)
		}
	}
	for _, want := range []string{"waterwheel apply ", "waterwheel dev status ", "waterwheel dev down "} {
		if !strings.Contains(commands.String(), want) {
			t.Fatalf("`dev up` does not print the command %q", want)
		}
	}
	u.shell(t, commands.String())
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// findRelease returns the release's directory, and the version in the name of its archive.
func findRelease(t *testing.T) (dist, version string) {
	t.Helper()
	dist, err := filepath.Abs(cmp.Or(os.Getenv("WATERWHEEL_DIST"), "../../dist"))
	check(t, err)
	const prefix, suffix = "waterwheel-", "-linux-" + runtime.GOARCH + ".tar.gz"
	found, err := fs.Glob(os.DirFS(dist), prefix+"*"+suffix)
	check(t, err)
	if len(found) != 1 {
		t.Fatalf("%s has %d archives for this machine, want 1: run `make package`, or set WATERWHEEL_DIST", dist, len(found))
	}

	return dist, strings.TrimSuffix(strings.TrimPrefix(found[0], prefix), suffix)
}

func checkVersion(t *testing.T, path, name, version string) {
	t.Helper()
	for _, arg := range []string{"version", "--version"} {
		out, err := exec.CommandContext(t.Context(), path, arg).CombinedOutput()
		if want := name + " " + version + " "; err != nil || !strings.HasPrefix(string(out), want) {
			t.Errorf("%s %s: %q, %v; want %s", path, arg, out, err, want)
		}
	}
}

// user has an empty home, the system's programs, Java, and the cache of Flink. Nothing of the repository is on the PATH.
type user struct {
	home string
	env  []string
}

func newUser(t *testing.T) user {
	t.Helper()
	cache, err := flinkdist.DefaultCacheDir()
	check(t, err)
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	check(t, err)
	home, err := os.MkdirTemp("", "waterwheel-install-") //nolint:usetesting // a failure keeps the logs
	check(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("files and logs are in %s", home)
		} else {
			check(t, os.RemoveAll(home))
		}
	})

	return user{home: home, env: []string{
		"HOME=" + home, "XDG_CACHE_HOME=" + filepath.Dir(cache), "PATH=" + filepath.Dir(jdk.Javac) + ":/usr/local/bin:/usr/bin:/bin",
	}}
}

// shell runs lines in a new shell, also during cleanup, and returns what they print. The first that fails ends the test.
func (u user) shell(t *testing.T, lines string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 10*time.Minute)
	defer cancel()
	var out strings.Builder
	cmd := exec.CommandContext(ctx, "bash", "-e", "-x", "-c", lines)
	cmd.Dir, cmd.Env, cmd.WaitDelay = u.home, u.env, 10*time.Second
	cmd.Stdout, cmd.Stderr = io.MultiWriter(t.Output(), &out), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v in:\n%s", err, lines)
	}

	return out.String()
}

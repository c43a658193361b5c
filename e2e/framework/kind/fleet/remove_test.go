package fleet

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
	"github.com/waterwheel-io/waterwheel/e2e/offline/engine"
)

func TestWhatIsLeftIsLookedUp(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("DOCKER_HOST", "") // is set by the engines
	root, err := cluster.Root()
	if err != nil {
		t.Fatal(err)
	}
	one := "#!/bin/sh\n[ \"$DOCKER_HOST\" = unix:///one ] && echo ww-demo-c1 || echo ww-story-c1\n"
	if err := errors.Join(os.MkdirAll(filepath.Join(root, "clusters", "ww-demo-c1"), 0o755), os.WriteFile(filepath.Join(bin, "docker"), []byte(one), 0o755)); err != nil {
		t.Fatal(err)
	}
	ended := filepath.Join(root, "storage-demo")
	lives := exec.CommandContext(t.Context(), "sh", "-c", "read forever", "server", ended+"/data")
	in, err := lives.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := lives.Start(); err != nil {
		t.Fatal(err)
	}
	stay := []*engine.Engine{{Host: "unix:///one", Own: true}, {}}
	for _, want := range []Left{{Containers: 1, Processes: 1}, {Containers: 1}} {
		synctest.Test(t, func(t *testing.T) {
			if got, err := look(t.Context(), "demo", stay, []string{ended}); err != nil || got != want {
				t.Errorf("got %+v, %v; want %+v", got, err, want)
			}
		})
		if err := in.Close(); err != nil && !errors.Is(err, os.ErrClosed) {
			t.Fatal(err)
		}
		_ = lives.Wait() // it read nothing
	}
}

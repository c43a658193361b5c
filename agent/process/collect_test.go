package process_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestOnlyTheEndedRunOfACheckLeavesNothing(t *testing.T) {
	t.Parallel()
	w, root := newWorld(t), t.TempDir()
	r := w.agent()
	job, check := launch("job", 1, 1), launch("check", 1, 1)
	check.Annotations = map[string]string{flink.CheckAnnotation: "clicks"}
	// left collects a run, and counts which of its directory and its state directory remain.
	left := func(l flink.Launch) (n int) {
		if err := r.Collect(t.Context(), l.Run.UID, nil); err != nil {
			t.Fatal(err)
		}
		for _, dir := range []string{filepath.Join(w.cfg.Dir, "runs", l.Run.Name()), filepath.Join(root, "default", l.Run.UID)} {
			if _, err := os.Stat(dir); err == nil {
				n++
			}
		}
		return n
	}
	for want, l := range map[int]flink.Launch{2: job, 0: check} {
		l.Spec.StateStorage.Root = "file://" + root
		if err := os.MkdirAll(filepath.Join(root, "default", l.Run.UID, "t1", "r1", "checkpoints"), 0o750); err != nil {
			t.Fatal(err)
		}
		w.up(r, l)
		if n := left(l); n != 2 {
			t.Errorf("%s lost a directory while it runs", l.Run)
		}
		w.end(r, l)
		if n := left(l); n != want {
			t.Errorf("%s left %d directories, want %d", l.Run, n, want)
		}
	}
}

package process_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

func TestARunStartsOnlyWithThePluginsThatItNames(t *testing.T) {
	const azure, gs = "flink-azure-fs-hadoop", "flink-gs-fs-hadoop"
	w := newWorld(t)
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.Env = []flink.Variable{{Name: plugins.EnvNames, Value: azure + "-2.3.0.jar"}}
	l.Spec.Jar.Args = []string{"--out=gs://results"}
	err := r.Ensure(t.Context(), l)
	if no, ok := errors.AsType[*flink.Refusal](err); !ok || !no.Permanent() || !strings.Contains(no.Error(), azure) {
		t.Fatalf("without the jar: %v", err)
	}
	for _, name := range []string{azure, gs} {
		w.write(filepath.Join(w.cfg.Dists["2.3"], "opt", name+"-2.3.0.jar"), "PK")
	}
	w.ensure(r, l)
	run := filepath.Join(w.cfg.Dir, "runs", l.Run.Name())
	w.variables(run, plugins.EnvDir+"="+filepath.Join(run, "plugins"))
	for _, name := range []string{azure, gs} {
		if _, err := os.Stat(filepath.Join(run, "plugins", "built-in-"+name, name+"-2.3.0.jar")); err != nil {
			t.Error(err)
		}
	}
	w.end(r, l)
}

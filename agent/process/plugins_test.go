package process_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/process"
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

// mirror serves wrong bytes for each jar, and ends its answer only when release is closed.
func mirror(t *testing.T, release <-chan struct{}) process.Mirror {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "3000000")
		_, _ = w.Write(make([]byte, 1_500_000))
		<-release
		_, _ = w.Write(make([]byte, 1_500_000))
	}))
	t.Cleanup(server.Close)
	return process.Mirror{URL: server.URL}
}

func TestADownloadOfAPluginShowsItsProgressAndChecksItsSum(t *testing.T) {
	release := make(chan struct{})
	w := newWorld(t)
	w.cfg.FetchPlugins = true
	w.cfg.Maven = mirror(t, release)
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.StateStorage.Root = "gs://state"

	err := r.Ensure(t.Context(), l)
	close(release)
	var download interface{ Fetching() string }
	if want := "downloading the plugin flink-gs-fs-hadoop-2.3.0.jar: 1 of 3 MB"; !errors.As(err, &download) || download.Fetching() != want {
		t.Errorf("during the download: %v, want %q", err, want)
	}
	err = r.Ensure(t.Context(), l)
	if text := fmt.Sprint(err); !strings.Contains(text, "flink-gs-fs-hadoop cannot be downloaded: its SHA-256 is") || len(w.pids("")) > 0 {
		t.Errorf("after it: %v", err)
	}
}

func TestARunGetsOnlyTheDownloadedPluginsThatItNeeds(t *testing.T) {
	w := newWorld(t)
	w.cfg.FetchPlugins = true
	w.cfg.Maven.URL = "file://" + t.TempDir()
	for _, name := range []string{"s3-fs-hadoop", "s3-fs-presto", "azure-fs-hadoop", "oss-fs-hadoop"} {
		w.write(filepath.Join(w.cfg.Dir, "plugins", "flink-"+name+"-2.3.0.jar"), "PK")
	}
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.StateStorage.Root = "s3://state"
	l.Spec.Env = []flink.Variable{{Name: plugins.EnvNames, Value: "flink-oss-fs-hadoop-1.20.5.jar"}}
	l.Spec.Jar.Args = []string{"--skip=gs://"} // The mirror lacks that plugin, and the run may do without.
	w.ensure(r, l)
	got, err := fs.Glob(os.DirFS(filepath.Join(w.cfg.Dir, "runs", l.Run.Name(), "plugins")), "*")
	if want := []string{"built-in-flink-oss-fs-hadoop", "built-in-flink-s3-fs-hadoop"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the run has %q (%v), want %q", got, err, want)
	}
	w.end(r, l)
}

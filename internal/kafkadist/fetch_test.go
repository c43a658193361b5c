package kafkadist

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/flink/connector"
)

func TestOnlyThePinnedJarIsCached(t *testing.T) {
	repository := httptest.NewServer(http.FileServerFS(fstest.MapFS{
		"good/org/x/a/1/a-1.jar": {Data: []byte("jar")}, "changed/org/x/a/1/a-1.jar": {Data: []byte("other")},
	}))
	defer repository.Close()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	jar := connector.Jar{Group: "org.x", Artifact: "a", Version: "1", SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("jar")))}
	for _, c := range []struct{ from, fails string }{{"/changed", "SHA-256"}, {"/empty", "404"}, {"/good/", ""}, {"/empty", ""}} {
		t.Setenv(connector.EnvMirror, repository.URL+c.from)
		dir, err := Cache(t.Context(), "", []connector.Jar{jar})
		_, missing := os.Stat(filepath.Join(dir, jar.Path()))
		if good := c.fails == ""; (err == nil) != good || (missing == nil) != good || !strings.Contains(fmt.Sprint(err), c.fails) {
			t.Errorf("%+v: got %v, and in the cache %v", c, err, missing)
		}
	}
}

package kafkadist

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestOnlyThePinnedJarIsCached(t *testing.T) {
	repository := httptest.NewServer(http.FileServerFS(fstest.MapFS{
		"good/org/x/a/1/a-1.jar": {Data: []byte("jar")}, "changed/org/x/a/1/a-1.jar": {Data: []byte("other")},
	}))
	defer repository.Close()
	dir, list := t.TempDir(), fmt.Sprintf("org.x:a:1 %x\n", sha256.Sum256([]byte("jar")))
	for _, c := range [][2]string{{"/changed", "SHA-256"}, {"/empty", "404"}} {
		if _, err := fetch(t.Context(), repository.URL+c[0], dir, list); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("from %s: got %v, want %s", c[0], err, c[1])
		}
	}
	for _, from := range []string{"/good/", "/empty"} {
		if path, err := fetch(t.Context(), repository.URL+from, dir, list); err != nil || path != filepath.Join(dir, "a-1.jar") {
			t.Errorf("from %s: got %s, %v", from, path, err)
		}
	}
}

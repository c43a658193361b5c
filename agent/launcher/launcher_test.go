package launcher

import (
	"archive/zip"
	"bytes"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
)

func TestTheJarsAreAsNewAsTheirSources(t *testing.T) {
	isNew(t, Jar, "java")
	isNew(t, sql.Jar, "sql/java")
}

func isNew(t *testing.T, jar []byte, java string) {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(jar), int64(len(jar)))
	if err != nil {
		t.Fatal(err)
	}
	f, err := z.Open("META-INF/MANIFEST.MF")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	manifest, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	sum, err := javajar.Sum(os.DirFS(java))
	if err != nil {
		t.Fatal(err)
	}
	if want := "Sources: " + sum + "\r\n"; !strings.Contains(string(manifest), want) {
		t.Errorf("the jar of %s is older than its sources: run `make generate` and commit it\nmanifest:\n%swant: %s", java, manifest, want)
	}
}

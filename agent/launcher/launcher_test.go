package launcher

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
	"github.com/waterwheel-io/waterwheel/internal/launchersource"
)

func TestTheJarsAreAsNewAsTheirSources(t *testing.T) {
	sources, err := launchersource.Read(".")
	if err != nil {
		t.Fatal(err)
	}
	isNew(t, Jar, FileName, sources[FileName])
	isNew(t, sql.Jar, sql.FileName, sources["sql/"+sql.FileName])
}

func isNew(t *testing.T, jar []byte, name string, sources fs.FS) {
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
	sum, err := javajar.Sum(sources)
	if err != nil {
		t.Fatal(err)
	}
	if want := "Sources: " + sum + "\r\n"; !strings.Contains(string(manifest), want) {
		t.Errorf("%s is older than its sources: run `make generate` and commit it\nmanifest:\n%swant: %s", name, manifest, want)
	}
}

package contents

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	spdxjson "github.com/spdx/tools-golang/json"

	"github.com/waterwheel-io/waterwheel/internal/image"
)

func TestTheHubContainsModulesAndThePackagesOfTheConsole(t *testing.T) {
	all, err := List(t.Context(), "../../../..", map[image.Platform][]string{image.Linux("amd64"): {"waterwheel-hub"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []struct{ url, licence, notice string }{
		{"pkg:golang/stdlib@1.", "BSD-3-Clause", "The Go Authors"},
		{"pkg:golang/github.com/hashicorp/go-memdb@v", "MPL-2.0", "Mozilla Public License"},
		{"pkg:golang/github.com/prometheus/client_golang@v", "Apache-2.0 AND BSD-3-Clause", "---- NOTICE"}, // one of its packages has another licence
		{"pkg:npm/preact@", "MIT", "Copyright"},
		{"pkg:npm/%40bufbuild/protobuf@", "(Apache-2.0 AND BSD-3-Clause)", "Google Inc."}, // only its sources have notices
	} {
		i := slices.IndexFunc(all, func(c Component) bool { return strings.HasPrefix(c.packageURL(), want.url) })
		if i < 0 {
			t.Errorf("%s is missing", want.url)
		} else if all[i].Licence != want.licence || !strings.Contains(all[i].Notice, want.notice) {
			t.Errorf("got %+v, want %+v", all[i], want)
		}
	}
}

func TestEachPackageOfTheSPDXDocumentHasASupplier(t *testing.T) {
	text, err := SPDX("1.2.0", []Component{{Kind: "npm", Name: "preact", Version: "10.0.0", Licence: "MIT", Programs: []string{"waterwheel-hub"}}})
	if err != nil {
		t.Fatal(err)
	}
	doc, err := spdxjson.Read(strings.NewReader(text))
	if err != nil || len(doc.Packages) != 2 {
		t.Fatalf("%v:\n%s", err, text)
	}
	for _, p := range doc.Packages {
		if p.PackageSupplier == nil || *p.PackageSupplier != supplier {
			t.Errorf("%s has the supplier %v", p.PackageName, p.PackageSupplier)
		}
	}
}

func TestAModuleWithoutAKnownLicenceIsNotReleased(t *testing.T) {
	dir, used := t.TempDir(), modules{}
	if err := os.WriteFile(filepath.Join(dir, "LICENSE"), []byte("All rights reserved."), 0o644); err != nil {
		t.Fatal(err)
	}
	used.use("waterwheel", "example.org/closed", "v1.0.0", dir, dir)
	if _, err := used["example.org/closed"].component(); err == nil || !strings.Contains(err.Error(), "example.org/closed v1.0.0 has no known licence") {
		t.Errorf("got %v", err)
	}
}

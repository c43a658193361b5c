//go:build long

package install

import (
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	spdxjson "github.com/spdx/tools-golang/json"
	"github.com/spdx/tools-golang/spdx/v2/common"
	"github.com/spdx/tools-golang/spdxlib"
)

func TestEachLinkedModuleIsListedWithItsNotice(t *testing.T) {
	dist, version := findRelease(t)
	prefix, unpacked := filepath.Join(dist, "waterwheel-"+version), t.TempDir()
	check(t, exec.CommandContext(t.Context(), "tar", "-xzf", prefix+"-linux-"+runtime.GOARCH+".tar.gz", "--strip-components=1", "-C", unpacked).Run())
	notices, err := os.ReadFile(filepath.Join(unpacked, "NOTICES.txt"))
	check(t, err)
	file, err := os.Open(prefix + ".spdx.json")
	check(t, err)
	defer file.Close()
	doc, err := spdxjson.Read(file)
	check(t, err)
	check(t, spdxlib.ValidateDocument(doc))
	names, contains := map[common.ElementID]string{}, map[[2]string]bool{}
	for _, p := range doc.Packages {
		names[p.PackageSPDXIdentifier] = p.PackageName + "@" + p.PackageVersion
	}
	for _, r := range doc.Relationships {
		contains[[2]string{names[r.RefA.ElementRefID], names[r.RefB.ElementRefID]}] = r.Relationship == common.TypeRelationshipContains
	}

	for _, program := range []string{"waterwheel", "waterwheel-hub", "waterwheel-agent"} {
		linked, err := buildinfo.ReadFile(filepath.Join(unpacked, "bin", program))
		check(t, err)
		for _, dep := range append(linked.Deps, &debug.Module{Path: "stdlib", Version: strings.TrimPrefix(linked.GoVersion, "go")}) {
			module := dep.Path + "@" + dep.Version
			if !contains[[2]string{program + "@" + version, module}] {
				t.Errorf("the SPDX file does not say that %s contains %s", program, module)
			}
			if !strings.Contains(string(notices), "==== "+module+" ") {
				t.Errorf("%s has no notice", module)
			}
		}
	}
}

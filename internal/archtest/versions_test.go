package archtest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
)

// modfiles are all that the tests build programs from, each with the directory and the flag that the go command wants.
var modfiles = []struct{ dir, file string }{
	{".", "e2e/framework/kind/storage/gateway.mod"},
	{"e2e/offline/node", "go.mod"},
	{".", ".ci/tools/buf.mod"},
	{".", ".ci/tools/dev.mod"},
	{".", ".ci/tools/gen.mod"},
	{".", ".ci/tools/helm.mod"},
	{".", ".ci/tools/lint.mod"},
}

// olderKubernetes are the programs that do not compile with the product's modules of Kubernetes.
var olderKubernetes = map[string]bool{"e2e/offline/node/go.mod": true, ".ci/tools/helm.mod": true}

// A package is compiled again for each version of it and of what it needs. Two versions of Kubernetes' client alone cost
// minutes where nothing is cached.
func TestEveryProgramHasTheModulesOfTheProductInTheSameVersion(t *testing.T) {
	other := map[string]string{".ci/tools/buf.mod google.golang.org/protobuf": "buf needs one that is not released"}
	want := versions(t, "go.mod")
	if len(want) < 50 {
		t.Fatalf("go.mod has only %d modules", len(want))
	}
	for _, m := range modfiles {
		file := path.Join(m.dir, m.file)
		var gets []string
		for module, version := range versions(t, file) {
			mayDiffer := other[file+" "+module] != "" || olderKubernetes[file] && strings.HasPrefix(module, "k8s.io/")
			if want[module] != "" && version != want[module] && !mayDiffer {
				gets = append(gets, module+"@"+want[module])
			}
		}
		if len(gets) > 0 {
			t.Errorf("%s has other versions than go.mod. In %s: go get -modfile=%s %s", file, m.dir, m.file, strings.Join(gets, " "))
		}
	}
}

// versions are those of a file's modules, by path: of what replaces a module if something does.
func versions(t *testing.T, file string) map[string]string {
	t.Helper()
	// Go's test cache does not see what a child process reads.
	if _, err := os.Stat(path.Join("../..", file)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "go", "mod", "edit", "-json", file)
	cmd.Dir = "../.."
	text, err := cmd.Output()
	if err != nil {
		t.Fatalf("read %s: %v", file, err)
	}
	type module struct{ Path, Version string }
	var mod struct {
		Require []module
		Replace []struct{ Old, New module }
	}
	if err := json.Unmarshal(text, &mod); err != nil {
		t.Fatalf("read %s: %v", file, err)
	}
	out := make(map[string]string)
	for _, m := range mod.Require {
		out[m.Path] = m.Version
	}
	for _, r := range mod.Replace {
		if out[r.Old.Path] != "" {
			out[r.Old.Path] = r.New.Version
		}
	}
	return out
}

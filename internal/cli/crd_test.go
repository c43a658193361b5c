package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

const crdFieldsFile = "../../charts/waterwheel-controller/files/spec-fields.json"

// notInObjects are the fields that name a file beside the manifest. The controller has no files.
var notInObjects = []string{"spec.sqlFile", "spec.sqlFiles", "spec.pythonFile", "spec.files.fromFile", "spec.jar.file", "spec.jar.libraries.file"}

// crdField describes a field of the Job CRD, and restricts nothing. With a type the API server would refuse objects that it took
// before, without Nullable it would drop nulls, and without KeepsUnknown the fields of a newer hub.
type crdField struct {
	Description  string              `json:"description,omitempty"`
	Nullable     bool                `json:"nullable"`
	KeepsUnknown bool                `json:"x-kubernetes-preserve-unknown-fields"`
	Properties   map[string]crdField `json:"properties,omitempty"`
	Items        *crdField           `json:"items,omitempty"`
}

func crdFieldOf(f manifest.Field) crdField {
	described := crdField{Nullable: true, KeepsUnknown: true, Properties: map[string]crdField{}}
	for _, below := range f.Fields {
		if !slices.Contains(notInObjects, below.Path) {
			described.Properties[below.Name()] = crdFieldOf(below)
		}
	}
	if strings.HasPrefix(f.Type(), "list of ") {
		described = crdField{Nullable: true, KeepsUnknown: true, Items: new(described)}
	}
	described.Description = crdDescription(f)
	return described
}

// crdDescription has in words what the schema may not say.
func crdDescription(f manifest.Field) string {
	facts := []string{"Type: " + f.Type() + "."}
	if f.Required {
		facts = append(facts, "Required.")
	}
	if f.Default != "" {
		facts = append(facts, "Default: "+f.Default+".")
	}
	if f.Allowed() != "" {
		facts = append(facts, "Values: "+f.Allowed()+".")
	}
	return f.About + "\n" + strings.Join(facts, " ")
}

func TestTheCRDHasTheCommentsOfTheProto(t *testing.T) {
	job := jobForm().Describe(guideWith(protoComments(t)))
	fields := crdFieldOf(job).Properties["spec"].Properties
	if got := fields["env"].Items.Properties["secret"].Properties["key"].Description; got != "Key in the Secret or ConfigMap.\nType: string. Required." {
		t.Errorf("spec.env.secret.key is described as %q", got)
	}
	var want bytes.Buffer
	encoder := json.NewEncoder(&want)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(fields); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(crdFieldsFile, want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(crdFieldsFile)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want.String(), string(have)); diff != "" {
		t.Errorf("run go test ./internal/cli -run Comments -update: %s is stale (-want +got):\n%s", crdFieldsFile, diff)
	}
}

package controller

import (
	"context"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func decode[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// oneJob is a hub with one job, which counts the manifests that are applied.
type oneJob struct {
	adminv1connect.JobServiceClient
	adminv1connect.ManifestServiceClient

	job     *flinkv1.Job
	applies int
}

func (h *oneJob) GetJob(context.Context, *adminv1.GetJobRequest) (*adminv1.GetJobResponse, error) {
	return adminv1.GetJobResponse_builder{Job: h.job}.Build(), nil
}

func (*oneJob) PreviewManifest(context.Context, *adminv1.PreviewManifestRequest) (*adminv1.PreviewManifestResponse, error) {
	return new(adminv1.PreviewManifestResponse), nil
}

func (h *oneJob) ApplyManifest(context.Context, *adminv1.ApplyManifestRequest) (*adminv1.ApplyManifestResponse, error) {
	h.applies++
	return new(adminv1.ApplyManifestResponse), nil
}

// The controller of release 6bb4da7f wrote the object's status and the job's annotations. A controller that applied the object
// again would undo a rollback or a failover.
func TestAReleasedObjectIsNotAppliedAgain(t *testing.T) {
	u := decode[unstructured.Unstructured](t, readFile(t, "testdata/object-6bb4da7f.json"))
	var o object
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o); err != nil {
		t.Fatal(err)
	}
	if o.Status.Applied != o.fingerprint() || !o.deletesJob() || !cmp.Equal(o.Finalizers, []string{finalizer}) {
		t.Errorf("it has the fingerprint %s, and is %+v", o.fingerprint(), o)
	}
	kept, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&o.Status)
	if diff := cmp.Diff(u.Object["status"], kept); err != nil || diff != "" {
		t.Errorf("status (-saved +read): %v\n%s", err, diff)
	}

	notes := decode[map[string]string](t, readFile(t, "testdata/annotations-6bb4da7f.json"))
	hub := &oneJob{job: flinkv1.Job_builder{Metadata: flinkv1.Metadata_builder{Annotations: notes}.Build()}.Build()}
	c := &controller{Cluster: "k8s", Hub: &client.Client{Jobs: hub, Manifests: hub}, Logger: slog.New(slog.DiscardHandler)}
	found, err := c.sync(t.Context(), o)
	if err != nil || hub.applies > 0 || found.job != hub.job || found.trouble != (verdict{}) || found.applied != o.Status.Applied {
		t.Errorf("after %d applies: %+v, %v", hub.applies, found, err)
	}
}

// definition is the part of a CustomResourceDefinition that saved objects depend on.
type definition struct {
	Spec struct {
		Group, Scope string
		Names        struct{ Kind, Plural string }
		Versions     []struct {
			Name                 string
			Served, Storage      bool
			Subresources, Schema map[string]any
		}
	}
}

// describedFields is what the chart adds to the released schema.
const describedFields = `properties: {{- .Files.Get "files/spec-fields.json" | mustFromJson | toYaml | nindent 16 }}`

// describedField has each keyword that such a field may have. Any other one could refuse or change a released object.
type describedField struct {
	Description  string                    `json:"description"`
	Nullable     bool                      `json:"nullable"`
	KeepsUnknown bool                      `json:"x-kubernetes-preserve-unknown-fields"`
	Properties   map[string]describedField `json:"properties"`
	Items        *describedField           `json:"items"`
}

func TestTheDescribedFieldsRestrictNothing(t *testing.T) {
	var fields map[string]describedField
	err := yaml.UnmarshalStrict([]byte(readFile(t, "../../charts/waterwheel-controller/files/spec-fields.json")), &fields)
	if err != nil || len(fields) == 0 {
		t.Fatalf("%d fields: %v", len(fields), err)
	}
	var check func(path string, f describedField)
	check = func(path string, f describedField) {
		if !f.Nullable || !f.KeepsUnknown {
			t.Errorf("%s would lose a null or an unknown field", path)
		}
		for name, below := range f.Properties {
			check(path+"."+name, below)
		}
		if f.Items != nil {
			check(path+"[]", *f.Items)
		}
	}
	for name, f := range fields {
		check("spec."+name, f)
	}
}

func TestTheChartServesReleasedObjects(t *testing.T) {
	released := decode[definition](t, readFile(t, "testdata/crd-6bb4da7f.yaml"))
	_, spec, _ := strings.Cut(readFile(t, "../../charts/waterwheel-controller/templates/crd.yaml"), "\nspec:")
	spec, _, _ = strings.Cut(spec, "{{- end }}")
	spec = strings.Replace(spec, describedFields, "", 1) // the spec has no other action
	if diff := cmp.Diff(released, decode[definition](t, "spec:"+spec)); diff != "" {
		t.Errorf("definition (-released +chart):\n%s", diff)
	}
	if s, jobs := released.Spec, Jobs(); jobs.Group != s.Group || jobs.Version != s.Versions[0].Name || jobs.Resource != s.Names.Plural {
		t.Errorf("the controller watches %s", jobs)
	}
}

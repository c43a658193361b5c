package controller

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// storedSpec is a spec as Kubernetes reads it.
func storedSpec(t *testing.T, text string) (spec map[string]any) {
	t.Helper()
	if err := utilyaml.Unmarshal([]byte(text), &spec); err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestANumberOrBooleanInAFieldForTextIsAFault(t *testing.T) {
	for text, want := range map[string][]string{
		`jar: {args: [NO, 1.10, "fine", 01234, 12345678901234567890]}`: {
			"spec.jar.args[0]: must be a text, got the boolean false: quote it",
			"spec.jar.args[1]: must be a text, got the number 1.1: quote it",
			"spec.jar.args[3]: must be a text, got the number 668: quote it",
			"spec.jar.args[4]: must be a text, got the number 12345678901234567000: quote it",
		},
		`flinkVersion: 1.20`:                     {"spec.flinkVersion: must be a text, got the number 1.2: quote it"},
		`env: [{name: A}, {name: B, value: on}]`: {"spec.env[1].value: must be a text, got the boolean true: quote it"},
		`healing: {rules: [{set: {flinkConfiguration: {a.b: 0x10}}}]}`: {
			`spec.healing.rules[0].set.flinkConfiguration["a.b"]: must be a text, got the number 16: quote it`,
		},
		`autoscale: {mode: 1}`: {"spec.autoscale.mode: must be a text, got the number 1: quote it"},

		`{flinkVersion: "1.20", parallelism: 4, standby: yes, secretVersions: {a: 1}}`: nil,
		`{autoscale: {mode: on}, healing: {mode: off}}`:                                nil,
		`podTemplate: {spec: {priority: 5, hostNetwork: false}}`:                       nil,

		// The hub judges these.
		`{ofANewerHub: 1, jar: {ofANewerHub: true}}`:                    nil,
		`{jar: 1, env: 2, logLevels: [3], image: {a: 4}, settle: null}`: nil,
	} {
		if diff := cmp.Diff(want, unquotedIn(storedSpec(t, text))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
	}
}

// takingHub takes each manifest, and remembers them.
type takingHub struct {
	oneJob

	manifests []string
}

func (h *takingHub) ApplyManifest(_ context.Context, req *adminv1.ApplyManifestRequest) (*adminv1.ApplyManifestResponse, error) {
	h.manifests = append(h.manifests, req.GetManifest().GetYaml())
	return adminv1.ApplyManifestResponse_builder{Applied: adminv1.ApplyJobResponse_builder{Job: h.job}.Build()}.Build(), nil
}

func TestAnObjectThatWasAppliedWithoutQuotesKeepsItsJob(t *testing.T) {
	const applied = `jar: {args: [01234]}`
	for name, tc := range map[string]struct {
		spec, sent        string
		stalled, unquoted bool
	}{
		"unchanged":       {spec: applied, unquoted: true},
		"suspended":       {spec: applied + "\nstate: suspended", sent: `"spec":{"jar":{"args":["668"]},"state":"suspended"}`, unquoted: true},
		"another program": {spec: applied + "\nparallelism: 2", stalled: true},
		"quoted":          {spec: `jar: {args: ["01234"]}`, sent: `"spec":{"jar":{"args":["01234"]}}`},
	} {
		t.Run(name, func(t *testing.T) {
			o := object{Spec: storedSpec(t, applied)}
			o.Namespace, o.Name = "shop", "clicks"
			o.Status.Applied = o.fingerprint()
			hub := new(takingHub)
			hub.job = flinkv1.Job_builder{
				Metadata: flinkv1.Metadata_builder{Annotations: map[string]string{ownerNote: "k8s/shop/clicks", appliedNote: o.Status.Applied}}.Build(),
				Spec:     flinkv1.JobSpec_builder{Jar: flinkv1.Jar_builder{Args: []string{"668"}}.Build()}.Build(),
				Status:   flinkv1.JobStatus_builder{State: "Running", Freshness: "live", Summary: flinkv1.Summary_builder{UpToDate: true}.Build()}.Build(),
			}.Build()
			o.Status = statusAfter(o, outcome{job: hub.job})
			o.Spec = storedSpec(t, tc.spec)

			c := &controller{Cluster: "k8s", Hub: &client.Client{Jobs: hub, Manifests: hub}, Logger: slog.New(slog.DiscardHandler)}
			found, err := c.sync(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			if sent := strings.Join(hub.manifests, "\n"); (sent == "") != (tc.sent == "") || !strings.Contains(sent, tc.sent) {
				t.Errorf("the hub got %q, want %q", sent, tc.sent)
			}
			got := statusAfter(o, found)
			for condition, want := range map[string]bool{ready: !tc.stalled, stalled: tc.stalled, unquoted: tc.unquoted} {
				if meta.IsStatusConditionTrue(got.Conditions, condition) != want {
					t.Errorf("%s is not %t: %+v", condition, want, got.Conditions)
				}
			}
			if strings.Contains(got.Message, "spec.jar.args[0]: must be a text, got the number 668: quote it") != (tc.stalled || tc.unquoted) {
				t.Errorf("its message is %q", got.Message)
			}
		})
	}
}

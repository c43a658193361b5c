//go:build apiserver

package kube_test

import (
	"maps"
	"strings"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

// mirrored has admission write Deployments with another image, when they are created or always.
func (c *cluster) mirrored(when admissionregistrationv1.OperationType) {
	t := c.t
	t.Helper()
	everywhere := &admissionregistrationv1.MatchResources{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: c.namespace}},
		ResourceRules: []admissionregistrationv1.NamedRuleWithOperations{{
			Operations: []admissionregistrationv1.OperationType{when},
			APIGroups:  []string{"apps"}, APIVersions: []string{"v1"}, Resources: []string{"deployments"},
		}},
	}
	admission := c.admin.AdmissionregistrationV1()
	policy := &admissionregistrationv1.MutatingAdmissionPolicy{
		Name: c.namespace,
		Spec: admissionregistrationv1.MutatingAdmissionPolicySpec{
			MatchConstraints: everywhere, ReinvocationPolicy: admissionregistrationv1.NeverReinvocationPolicy,
			Mutations: []admissionregistrationv1.Mutation{{
				PatchType: admissionregistrationv1.PatchTypeJSONPatch,
				JSONPatch: &admissionregistrationv1.JSONPatch{
					Expression: `[JSONPatch{op: "replace", path: "/spec/template/spec/containers/0/image", value: "mirror/flink:2.3"}]`,
				},
			}},
		},
	}
	if _, err := admission.MutatingAdmissionPolicies().Create(t.Context(), policy, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	binding := &admissionregistrationv1.MutatingAdmissionPolicyBinding{
		Name: c.namespace,
		Spec: admissionregistrationv1.MutatingAdmissionPolicyBindingSpec{PolicyName: c.namespace},
	}
	if _, err := admission.MutatingAdmissionPolicyBindings().Create(t.Context(), binding, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	c.eventually("the policy is in force", func() string {
		d, err := c.admin.AppsV1().Deployments(c.namespace).Create(t.Context(), bareDeployment(), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		if err == nil && d.Spec.Template.Spec.Containers[0].Image == "x" {
			return "not yet"
		}
		return errText(err)
	})
}

func TestWhatTheClusterChangesAtOnceIsLeftSo(t *testing.T) {
	for name, when := range map[string]admissionregistrationv1.OperationType{
		"whatever is written": admissionregistrationv1.OperationAll, "what is created": admissionregistrationv1.Create,
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.mirrored(when)
			leftSo(t, c)
		})
	}
}

func leftSo(t *testing.T, c *cluster) {
	t.Helper()
	l := launchOf(uid(1), 1)
	a := c.agent(c.config())
	a.ensure(l) // and the cluster's own word is no drift
	before := c.versions()
	b := c.agent(c.config()) // nor is it for another life of the agent
	b.ensure(l)
	if after := c.versions(); !maps.Equal(before, after) {
		t.Errorf("another life of the agent wrote it again: %v, then %v", before, after)
	}
	// That one field is the cluster's hides nothing that a hand does to another, before it or after it.
	jm := render.JobManagerName(l.Run)
	for field, text := range map[string]string{
		"spec.replicas": `{"spec":{"replicas":0}}`,
		"spec.template.spec.terminationGracePeriodSeconds": `{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":1}}}}`,
	} {
		if _, err := c.admin.AppsV1().Deployments(c.namespace).Patch(t.Context(), jm, types.StrategicMergePatchType, []byte(text), metav1.PatchOptions{FieldManager: "somebody"}); err != nil {
			t.Fatal(err)
		}
		c.eventually(field+" is told", func() string {
			o, _ := b.look(l.Run)
			if told := strings.Join(o.Drift, "; "); !strings.Contains(told, field) || strings.Contains(told, "image") {
				return "told: " + told
			}
			return ""
		})
		c.eventually(field+" is put back, and nothing is written after that", func() string {
			if err := b.Ensure(t.Context(), l); err != nil {
				return err.Error()
			}
			o, _ := b.look(l.Run)
			return strings.Join(o.Drift, "; ")
		})
	}
	d, err := c.admin.AppsV1().Deployments(c.namespace).Get(t.Context(), jm, metav1.GetOptions{})
	if err != nil || d.Spec.Template.Spec.Containers[0].Image != "mirror/flink:2.3" {
		t.Errorf("%v; the cluster's own word was overruled: %s", err, d.Spec.Template.Spec.Containers[0].Image)
	}
	before = c.versions()
	b.ensure(l)
	if after := c.versions(); !maps.Equal(before, after) {
		t.Errorf("written again though nothing differed: %v, then %v", before, after)
	}
}

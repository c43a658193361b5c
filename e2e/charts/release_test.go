//go:build apiserver

package charts_test

import (
	"context"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/e2e/framework/apiserver"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

// release is a chart in a cluster that has an API server and nothing behind it.
type release struct {
	t      *testing.T
	config string
	client kubernetes.Interface
}

func newRelease(t *testing.T) release {
	t.Helper()
	config := apiserver.ForTest(t, apiserver.Options{}).Kubeconfig
	api, err := clientcmd.BuildConfigFromFlags("", config)
	if err != nil {
		t.Fatal(err)
	}
	api.WarningHandler = rest.NoWarnings{} // of the pods that run makes: there is nobody to start them
	client, err := kubernetes.NewForConfig(api)
	if err != nil {
		t.Fatal(err)
	}

	return release{t, config, client}
}

// upgrade installs the agent's chart or upgrades it, with the invitation's values and one flag, and returns what is said against it.
func (r release) upgrade(set string) (refusal string, err error) {
	r.t.Helper()

	return r.install(chart{"agent", "minimal"}, set)
}

func (r release) install(c chart, set string) (refusal string, err error) {
	r.t.Helper()
	_, words, err := helm(r.t, "upgrade", "--install", "ww", c.dir(), "-n", c.namespace(), "--create-namespace", "--kubeconfig", r.config, "-f", c.file(), "--set", set)

	return words, err
}

// run makes what an agent would make for a job, as far as a chart looks at it, and returns how to end it.
func (r release) run(namespace, job string) (end func()) {
	r.t.Helper()
	labels := map[string]string{"waterwheel.dev/job": job}
	deployments := r.client.AppsV1().Deployments(namespace)
	if _, err := deployments.Create(r.t.Context(), &appsv1.Deployment{Name: job, Labels: labels, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "jobmanager", Image: "flink"}}},
		},
	}}, metav1.CreateOptions{}); err != nil {
		r.t.Fatal(err)
	}

	return func() {
		r.t.Helper()
		if err := deployments.Delete(r.t.Context(), job, metav1.DeleteOptions{}); err != nil {
			r.t.Fatal(err)
		}
	}
}

// The command of an invitation, typed again without the values that were given beside it, names other tenants. Where one goes, its
// namespace stays, also with the chart told to end jobs when it is uninstalled.
func TestAnUpgradeForgetsNoTenant(t *testing.T) {
	r := newRelease(t)
	if words, err := r.upgrade("removeJobsOnUninstall=true,tenants[0].name=shop"); err != nil {
		t.Fatal(err, words)
	}
	hooks, words, err := helm(t, "get", "hooks", "ww", "-n", agentSpace, "--kubeconfig", r.config)
	if err != nil || !strings.Contains(hooks, "name: waterwheel-agent-down") {
		t.Errorf("an uninstall would end no job: %v %s\n%s", err, words, hooks)
	}

	end := r.run("shop", "clicks")
	for _, set := range []string{
		"clusterName=eu-1",
		"tenants[0].name=store,tenants[0].namespace=shop", // a namespace is not the tenant: the agent would not know its runs
		"tenants[0].name=shop,tenants[0].namespace=streams,tenants[1].name=store,tenants[1].namespace=shop",
	} {
		if words, err := r.upgrade(set); err == nil || !strings.Contains(words, "tenants: shop with namespace shop is missing, but its jobs run there: clicks") {
			t.Errorf("--set %s lets go of a tenant whose job runs: %v\n%s", set, err, words)
		}
	}
	end()
	if words, err := r.upgrade("clusterName=eu-1"); err != nil {
		t.Fatalf("a tenant without jobs cannot be dropped: %v\n%s", err, words)
	}

	ns, err := r.client.CoreV1().Namespaces().Get(t.Context(), "shop", metav1.GetOptions{})
	if err != nil || ns.DeletionTimestamp != nil {
		t.Errorf("the namespace of a dropped tenant: %v %v", ns, err)
	}
	if _, err := r.client.RbacV1().RoleBindings("shop").Get(t.Context(), "waterwheel-jobmanager", metav1.GetOptions{}); err != nil {
		t.Errorf("what its jobs need: %v", err)
	}
	if _, err := r.client.RbacV1().RoleBindings("shop").Get(t.Context(), "waterwheel-agent", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("the agent's rights there: %v", err)
	}
}

// Helm leaves what it was told to keep, also where its values say that there should be none: a quota would go on refusing jobs, and a
// policy go on shutting them off.
func TestAQuotaAndAPolicyCanBeTakenBack(t *testing.T) {
	r := newRelease(t)
	for _, step := range []struct {
		set  string
		hard int // limits of the quota
		runs bool
	}{
		{"tenants[0].name=shop,tenants[0].quota.pods=4", 1, true},
		{"tenants[0].name=shop,networkPolicy.enabled=false", 0, false},
		{"tenants[0].name=shop,networkPolicy.enabled=false,tenants[0].create=false", 0, false},
		{"tenants[0].name=shop,tenants[0].quota.pods=4", 1, true},
	} {
		if words, err := r.upgrade(step.set); err != nil {
			t.Fatal(err, words)
		}
		quota, err := r.client.CoreV1().ResourceQuotas("shop").Get(t.Context(), "waterwheel", metav1.GetOptions{})
		if err != nil || len(quota.Spec.Hard) != step.hard {
			t.Errorf("--set %s: the quota is %v, %v", step.set, quota.Spec.Hard, err)
		}
		policy, err := r.client.NetworkingV1().NetworkPolicies("shop").Get(t.Context(), "waterwheel-tenant", metav1.GetOptions{})
		if err != nil || selects(t, &policy.Spec.PodSelector, map[string]string{render.LabelManagedBy: render.ManagedBy}) != step.runs {
			t.Errorf("--set %s: the policy is for %v, %v", step.set, policy.Spec.PodSelector, err)
		}
	}
}

// Helm forgets the trust domain like any other value, and a hub of another one does not start. One that did not start is no reason to
// refuse the domain that mends it.
func TestAnUpgradeForgetsNoTrustDomain(t *testing.T) {
	r, c := newRelease(t), chart{"hub", "minimal"}
	for _, step := range []struct {
		set, refusal string
		up           bool // the pod, before it
	}{
		{set: "trustDomain=wrong.org"},
		{set: "trustDomain=example.org"},
		{set: "adminName=jo", refusal: `this hub belongs to "example.org"`, up: true},
	} {
		if step.up {
			hub, err := r.client.AppsV1().StatefulSets(hubSpace).Get(t.Context(), "waterwheel-hub", metav1.GetOptions{})
			if err != nil {
				t.Fatal(err)
			}
			hub.Status.Replicas, hub.Status.ReadyReplicas = 1, 1
			if _, err := r.client.AppsV1().StatefulSets(hubSpace).UpdateStatus(t.Context(), hub, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
		}
		if words, err := r.install(c, step.set); (err != nil) != (step.refusal != "") || !strings.Contains(words, step.refusal) {
			t.Errorf("--set %s: %v\n%s", step.set, err, words)
		}
	}
}

// Kubernetes refuses a change of the hub's claim in words that name no value.
func TestTheHubsClaimStaysAsItIs(t *testing.T) {
	r, c := newRelease(t), chart{"hub", "minimal"}
	for _, step := range []struct{ set, refusal string }{
		{"persistence.size=4Gi", ""},
		{"persistence.size=4096Mi", ""},
		{"persistence.size=5Gi", "persistence.size: is 4Gi"},
		{"persistence.size=4Gi,persistence.storageClass=fast", `persistence.storageClass: is ""`},
		{"persistence.ephemeral=true", "persistence: this hub was installed with a volume claim of its own"},
		{"persistence.existingClaim=copy", "kubectl -n waterwheel-hub delete statefulset waterwheel-hub --cascade=orphan"},
	} {
		if words, err := r.install(c, step.set); (err != nil) != (step.refusal != "") || !strings.Contains(words, step.refusal) {
			t.Errorf("--set %s: %v\n%s", step.set, err, words)
		}
	}
}

// awaitRight waits until the API server has learnt of the bindings that let somebody write FlinkJobs, which are the last ones.
func (r release) awaitRight(user, namespace string) {
	r.t.Helper()
	ask := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User:               user,
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: "create", Group: "agent.waterwheel.dev", Resource: "flinkjobs"},
	}}
	err := wait.PollUntilContextTimeout(r.t.Context(), 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		answer, err := r.client.AuthorizationV1().SubjectAccessReviews().Create(ctx, ask, metav1.CreateOptions{})

		return err == nil && answer.Status.Allowed, err
	})
	if err != nil {
		r.t.Fatalf("%s may not write FlinkJobs in %s: %v", user, namespace, err)
	}
}

// What docs/operations/install.md has others make for people who may do nothing outside of their namespaces is all that they need.
func TestWhoHasNamespacesAloneInstalls(t *testing.T) {
	r := newRelease(t)
	if _, err := r.client.RbacV1().ClusterRoles().Create(t.Context(), &rbacv1.ClusterRole{
		Name: "waterwheel-flinkjobs",
		Rules: []rbacv1.PolicyRule{{
			APIGroups: []string{"agent.waterwheel.dev"}, Resources: []string{"flinkjobs", "flinkjobs/status"},
			Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
		}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for _, ns := range []string{agentSpace, "streams"} {
		if _, err := r.client.CoreV1().Namespaces().Create(t.Context(), &corev1.Namespace{Name: ns}, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		// the parts of admin, which a controller would put together
		for _, role := range []string{"system:aggregate-to-admin", "system:aggregate-to-edit", "system:aggregate-to-view", "waterwheel-flinkjobs"} {
			if _, err := r.client.RbacV1().RoleBindings(ns).Create(t.Context(), &rbacv1.RoleBinding{
				Name:     role,
				RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
				Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: "jo"}},
			}, metav1.CreateOptions{}); err != nil {
				t.Fatal(err)
			}
		}
		r.awaitRight("jo", ns)
	}
	c := chart{"agent", "minimal"}
	_, words, err := helm(t, "upgrade", "--install", "ww", c.dir(), "-n", c.namespace(), "--kubeconfig", r.config, "--kube-as-user", "jo", "-f", c.file(),
		"--set", "crd.create=false,tenants[0].name=default,tenants[0].namespace=streams,tenants[0].create=false")
	if err != nil {
		t.Errorf("%v\n%s", err, words)
	}
}

// Jobs that were installed when the chart let them out everywhere may live by the rights of their node.
func TestAnUpgradeKeepsTheMetadataThatJobsHad(t *testing.T) {
	r := newRelease(t)
	ctx, policies := t.Context(), r.client.NetworkingV1().NetworkPolicies("shop")
	policy := func(set string) *networkingv1.NetworkPolicy {
		t.Helper()
		if words, err := r.upgrade("tenants[0].name=shop,tenants[0].create=false" + set); err != nil {
			t.Fatal(err, words)
		}
		p, err := policies.Get(ctx, "waterwheel-tenant", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	if _, err := r.client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{Name: "shop"}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if p := policy(",tenants[0].networkPolicy.metadata=true"); len(p.Spec.Egress) != 1 || p.Spec.Egress[0].To != nil || p.Spec.Egress[0].Ports != nil {
		t.Fatalf("the policy is not the one that earlier charts wrote: %+v", p.Spec.Egress)
	}
	if p := policy(""); !reaches(p, cloudpages.MetadataAddress) {
		t.Errorf("an upgrade took it away: %+v", p.Spec.Egress)
	}
	if p := policy(",tenants[0].networkPolicy.metadata=false"); reaches(p, cloudpages.MetadataAddress) {
		t.Errorf("it was refused, and jobs reach it: %+v", p.Spec.Egress)
	}
}

//go:build apiserver

package agent

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/rbac"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// jarLayout is where runs have the agent's jars.
type jarLayout string

const (
	jarsShared       jarLayout = "shared"
	jarsBesideAnchor jarLayout = "beside-anchor" // in RUN-jars
	jarsInAnchor     jarLayout = "in-anchor"
)

// releasedJarBytes are those of an SQL run in the last release with each layout: eebb9ee4 and 3fdd00e9.
var releasedJarBytes = map[jarLayout]int{jarsBesideAnchor: 785_822, jarsInAnchor: 221_827}

var statements = strings.Repeat("INSERT INTO totals SELECT shop, SUM(cents) FROM orders GROUP BY shop;\n", 30)

// sqlRuns is a cluster with a run of each of many SQL jobs: records, objects, pods and Flink's ConfigMaps.
type sqlRuns struct {
	b       *testing.B
	cluster *Cluster
	orders  []flink.Order
	flink   *Flink
}

func newSQLRuns(b *testing.B, n int) *sqlRuns {
	r := &sqlRuns{b: b, cluster: NewCluster(b, false), orders: Orders(n, flink.UpgradeSavepoint)}
	for i := range r.orders {
		spec := &r.orders[i].Spec
		spec.Jar, spec.SQL = flink.Jar{}, statements
		spec.Checkpointing.Interval = "1h" // so that nobody has to play checkpoints
	}
	r.flink = NewFlink(r.orders, root, func(ctx context.Context, run flink.Run, at time.Time) error {
		return handIn(ctx, r.cluster.Client, run, at)
	})
	r.bringInSync()
	r.createPods()
	return r
}

// bringInSync runs the agent's parts with the stand-in for Flink.
func (r *sqlRuns) bringInSync() {
	ctx, cancel := context.WithTimeout(r.b.Context(), startLimit)
	defer cancel()
	api, err := r.cluster.Agent(ctx)
	must(r.b, err)
	done := newArrivals(len(r.orders))
	cfg := Config{
		API: api, Place: Place(root), Flink: r.flink, Done: done.settle,
		Seen: func(o flink.Order, st flink.Status) { done.see(o.UID, st.Situation == string(plan.InSync)) },
	}
	must(r.b, withAgent(ctx, cfg, func(ctx context.Context, a *Agent) error {
		if err := a.Record(ctx, r.orders); err != nil {
			return err
		}
		return done.wait(ctx)
	}))
}

// createPods does the work of the controllers, which would take minutes at their rate limit.
func (r *sqlRuns) createPods() {
	ctx, client := r.b.Context(), r.cluster.Client
	deployments, err := client.AppsV1().Deployments(Namespace).List(ctx, metav1.ListOptions{})
	must(r.b, err)
	must(r.b, contest.Each(ctx, players, len(deployments.Items), func(ctx context.Context, _, i int) error {
		template := deployments.Items[i].Spec.Template
		template.GenerateName = deployments.Items[i].Name + "-"
		_, err := client.CoreV1().Pods(Namespace).Create(ctx, &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}, metav1.CreateOptions{})
		return err
	}))
	must(r.b, (&player{client: client}).kubelet(ctx))
}

// rewrite gives each run the ConfigMaps that an earlier agent would have made.
func (r *sqlRuns) rewrite(layout jarLayout) {
	if layout == jarsShared {
		return
	}
	ctx, core := r.b.Context(), r.cluster.Client.CoreV1()
	secret, err := core.Secrets(Own).Get(ctx, rbac.KeysSecret, metav1.GetOptions{})
	must(r.b, err)
	must(r.b, core.ConfigMaps(Namespace).DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: render.LabelComponent}))
	jars := map[string][]byte{launcher.FileName: make([]byte, releasedJarBytes[layout])}
	rand.Read(jars[launcher.FileName]) // a jar cannot be compressed either
	must(r.b, contest.Each(ctx, players, len(r.orders), func(ctx context.Context, _, i int) error {
		run := FirstRun(r.orders[i])
		anchor, err := core.ConfigMaps(Namespace).Get(ctx, render.Name(run), metav1.GetOptions{})
		if err != nil {
			return err
		}
		maps.DeleteFunc(anchor.Data, func(key, _ string) bool { return key == "seal" || strings.HasPrefix(key, "jars") })
		if layout == jarsInAnchor {
			anchor.BinaryData = jars
		} else {
			anchor.Data["jars"] = render.JarsName(run)
		}
		if anchor, err = r.replaceAnchor(ctx, anchor, secret.Data["master"]); err != nil || layout == jarsInAnchor {
			return err
		}
		own := render.Jars(flink.Launch{Run: run, Tenant: Tenant, Name: r.orders[i].Name}, Place(root), anchor)
		own.BinaryData = jars
		_, err = core.ConfigMaps(Namespace).Create(ctx, own, metav1.CreateOptions{})
		return err
	}))
}

// replaceAnchor signs an anchor as released agents do, and makes it the owner of its run's objects.
func (r *sqlRuns) replaceAnchor(ctx context.Context, anchor *corev1.ConfigMap, master []byte) (*corev1.ConfigMap, error) {
	parts := []string{anchor.Namespace, anchor.Name}
	for _, key := range slices.Sorted(maps.Keys(anchor.Data)) {
		parts = append(parts, key, anchor.Data[key])
	}
	for _, key := range slices.Sorted(maps.Keys(anchor.BinaryData)) {
		parts = append(parts, key, string(anchor.BinaryData[key]))
	}
	var err error
	if anchor.Data["seal"], err = keys.Seal(master, parts...); err != nil {
		return nil, err
	}
	core := r.cluster.Client.CoreV1()
	if err := core.ConfigMaps(Namespace).Delete(ctx, anchor.Name, metav1.DeleteOptions{}); err != nil {
		return nil, err
	}
	anchor.UID, anchor.ResourceVersion = "", ""
	if anchor, err = core.ConfigMaps(Namespace).Create(ctx, anchor, metav1.CreateOptions{}); err != nil {
		return nil, err
	}
	objects, err := render.ObjectsOf(anchor)
	if err != nil {
		return nil, err
	}
	for _, o := range objects.All()[1:] {
		path := strings.Replace(paths()[o.GetObjectKind().GroupVersionKind().Kind], rawNamespace, Namespace, 1)
		patch := text(map[string]any{"metadata": map[string]any{"ownerReferences": o.GetOwnerReferences()}})
		if err := core.RESTClient().Patch(types.MergePatchType).AbsPath(path, o.GetName()).Body(patch).Do(ctx).Error(); err != nil {
			return nil, err
		}
	}
	return anchor, nil
}

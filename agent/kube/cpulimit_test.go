//go:build apiserver

package kube_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

func amountOf(name corev1.ResourceName, quantity string) corev1.ResourceList {
	return corev1.ResourceList{name: resource.MustParse(quantity)}
}

func (c *cluster) addQuota(hard corev1.ResourceList) {
	c.t.Helper()
	q := &corev1.ResourceQuota{Name: "owners", Spec: corev1.ResourceQuotaSpec{Hard: hard}}
	if _, err := c.admin.CoreV1().ResourceQuotas(c.namespace).Create(c.t.Context(), q, metav1.CreateOptions{}); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) addLimitRange(item corev1.LimitRangeItem) {
	c.t.Helper()
	item.Type = corev1.LimitTypeContainer
	r := &corev1.LimitRange{Name: "owners", Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{item}}}
	if _, err := c.admin.CoreV1().LimitRanges(c.namespace).Create(c.t.Context(), r, metav1.CreateOptions{}); err != nil {
		c.t.Fatal(err)
	}
}

func TestCPULimitsAreRaisedUnlessTheOwnerBoundsThem(t *testing.T) {
	cpu, memory := amountOf(corev1.ResourceCPU, "4"), amountOf(corev1.ResourceMemory, "8Gi")
	for name, tc := range map[string]struct {
		prepare func(*cluster)
		want    string
	}{
		"by default":           {func(*cluster) {}, "2"},
		"a quota on requests":  {func(c *cluster) { c.addQuota(amountOf(corev1.ResourceRequestsCPU, "8")) }, "2"},
		"a range of memory":    {func(c *cluster) { c.addLimitRange(corev1.LimitRangeItem{Max: memory}) }, "2"},
		"a quota on limits":    {func(c *cluster) { c.addQuota(amountOf(corev1.ResourceLimitsCPU, "8")) }, "500m"},
		"a default limit":      {func(c *cluster) { c.addLimitRange(corev1.LimitRangeItem{Default: cpu}) }, "500m"},
		"a ratio":              {func(c *cluster) { c.addLimitRange(corev1.LimitRangeItem{MaxLimitRequestRatio: cpu}) }, "500m"},
		"the owner's factor 1": {func(c *cluster) { c.place.CPULimitFactor = 1 }, "500m"},
		"the owner's factor 3": {func(c *cluster) { c.place.CPULimitFactor = 3 }, "1500m"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			tc.prepare(c)
			l := launchOf(uid(1), 1)
			l.Spec.TaskManager.CPU = "3"
			c.agent(c.config()).ensure(l)
			limitOf := func(deployment string) *resource.Quantity {
				d, err := c.admin.AppsV1().Deployments(c.namespace).Get(t.Context(), deployment, metav1.GetOptions{})
				if err != nil {
					t.Fatal(err)
				}
				return d.Spec.Template.Spec.Containers[0].Resources.Limits.Cpu()
			}
			if got := limitOf(render.JobManagerName(l.Run)).String(); got != tc.want {
				t.Errorf("half a core has the limit %s, want %s", got, tc.want)
			}
			if got, want := limitOf(render.TaskManagerName(l.Run)).Value(), 3*max(int64(c.place.CPULimitFactor), 1); got != want {
				t.Errorf("three cores have the limit %d, want %d", got, want)
			}
		})
	}
}

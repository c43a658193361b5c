//go:build apiserver

package kube_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

func TestTheLeaseOfAnEarlierJobManagerIsReleased(t *testing.T) {
	t.Parallel()
	const annotation = "control-plane.alpha.kubernetes.io/leader"
	c := newCluster(t)
	l := launchOf(uid(1), 1)
	c.agent(c.config()).ensure(l)
	c.flinkMaps(l.Run, 12)
	maps, name := c.admin.CoreV1().ConfigMaps(c.namespace), render.LeaderConfigMap(l.Run)
	olderThanThePods := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: %q}}}`, annotation,
		`{"holderIdentity":"a","leaseDuration":15.0,"acquireTime":"2020-01-02T03:04:05.678901Z","renewTime":"2020-01-02T03:14:05.678901Z"}`)
	if _, err := maps.Patch(t.Context(), name, types.MergePatchType, olderThanThePods, metav1.PatchOptions{}); err != nil {
		t.Fatal(err)
	}
	c.eventually("a free lease beside the job's graph", func() string {
		cm, err := maps.Get(t.Context(), name, metav1.GetOptions{})
		if err != nil {
			return err.Error()
		}
		lease := cm.Annotations[annotation]
		if !strings.Contains(lease, `"holderIdentity":""`) || !strings.Contains(lease, `"leaseDuration":15.0`) || cm.Data["executionPlan-"+l.Run.JobID()] != "rO0ABXNy" {
			return cm.String()
		}
		return ""
	})
}

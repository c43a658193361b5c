//go:build apiserver

package kube_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Each run has two TaskManagers of 10Gi.
func TestQuotasOnDisksCountAsRoom(t *testing.T) {
	for name, tc := range map[string]struct {
		class string
		quota corev1.ResourceList
	}{
		"on the node":       {"", amountOf(corev1.ResourceLimitsEphemeralStorage, "30Gi")},
		"claims":            {"fast", amountOf(corev1.ResourcePersistentVolumeClaims, "3")},
		"claims of a class": {"fast", amountOf("fast.storageclass.storage.k8s.io/requests.storage", "30Gi")},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.place.Disk.StorageClass = tc.class
			c.addQuota(tc.quota)
			a := c.agent(c.config())
			withDisk := func(job int, parallelism int32) flink.Launch {
				l := launchOf(uid(job), 1)
				l.Spec.TaskManager.Disk, l.Spec.Parallelism = "10Gi", parallelism
				return l
			}
			a.ensure(withDisk(1, 4))
			c.eventually("the quota has counted the first run", c.uncounted)
			a = c.agent(c.config()) // it lists the quota as it is now
			for parallelism, want := range map[int32]flink.RefusalKind{8: flink.RefusedPlace, 4: flink.RefusedNoRoom} {
				err := a.Ensure(t.Context(), withDisk(2, parallelism))
				if r, ok := errors.AsType[*flink.Refusal](err); !ok || r.Kind != want || !strings.Contains(r.Error(), "resource quota owners") {
					t.Errorf("parallelism %d: %v, want %s", parallelism, err, want)
				}
			}
		})
	}
}

// uncounted says that the quota does not count the disks of two pods yet.
func (c *cluster) uncounted() string {
	q, err := c.admin.CoreV1().ResourceQuotas(c.namespace).Get(c.t.Context(), "owners", metav1.GetOptions{})
	if err != nil {
		return err.Error()
	}
	for name, hard := range q.Spec.Hard {
		if used := q.Status.Used[name]; 3*used.Value() < 2*hard.Value() {
			return fmt.Sprintf("%s of %s", &used, &hard)
		}
	}
	return ""
}

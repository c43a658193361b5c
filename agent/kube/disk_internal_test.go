package kube

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAPodWhoseClaimAQuotaRefusesWaitsForRoom(t *testing.T) {
	storage := func(name corev1.ResourceName, size string) corev1.ResourceList {
		return corev1.ResourceList{name: resource.MustParse(size)}
	}
	claim := corev1.PersistentVolumeClaimSpec{StorageClassName: new("fast")}
	claim.Resources.Requests = storage(corev1.ResourceStorage, "10Gi")
	var pod corev1.Pod
	pod.Name, pod.Spec.Volumes = "tm", []corev1.Volume{{Name: "tmp"}}
	pod.Spec.Volumes[0].Ephemeral = &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{Spec: claim}}
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
		Message: `0/2 nodes are available: waiting for ephemeral volume controller to create the persistentvolumeclaim "tm-tmp".`,
	}}
	for _, c := range []struct {
		hard, used, says string
		wantsRoom        bool
	}{
		{"25Gi", "20Gi", "needs 10Gi of requests.storage", true},
		{"5Gi", "0", "has 5Gi of 5Gi left", false},
		{"30Gi", "20Gi", "no node can run it", false},
	} {
		var quota corev1.ResourceQuota
		quota.Spec.Hard, quota.Status.Used = storage(corev1.ResourceRequestsStorage, c.hard), storage(corev1.ResourceRequestsStorage, c.used)
		procs := []flink.Process{processOf(&pod)}
		explainClaims(func() []*corev1.ResourceQuota { return []*corev1.ResourceQuota{&quota} }, []*corev1.Pod{&pod}, procs)
		if got := procs[0]; !strings.Contains(got.Waiting, c.says) || got.WantsRoom != c.wantsRoom {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestTheLastWordsOfAJSONLogAreItsInnermostCause(t *testing.T) {
	const tail = `Entrypoint.java:1)\nCaused by: java.io.IOException: bucket \"b\" is gone\n\t... 4 more\n"}` + "\n" +
		`{"timestamp":"T","level":"INFO","logger":"L","thread":"main","message":"Stopped."}` + "\n"
	if got := lastWords(tail); got != `java.io.IOException: bucket "b" is gone` {
		t.Errorf("%q", got)
	}
}

package charts_test

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

func hasMount(c corev1.Container, want corev1.VolumeMount) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return reflect.DeepEqual(m, want) })
}

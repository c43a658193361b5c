package kube

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
)

// keySeal is where its seal stands among the data of an anchor.
const keySeal = "seal"

// sealOf proves that an agent of this master secret wrote an anchor. Whoever may make ConfigMaps in a tenant's namespace,
// as programs of its jobs may, could have the agent make any object there by an anchor of their own.
func (r *Runtime) sealOf(ctx context.Context, anchor *corev1.ConfigMap) (string, error) {
	master, err := r.masterSecret(ctx)
	if err != nil {
		return "", err
	}
	parts := []string{anchor.Namespace, anchor.Name}
	for _, key := range slices.Sorted(maps.Keys(anchor.Data)) {
		if key != keySeal {
			parts = append(parts, key, anchor.Data[key])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(anchor.BinaryData)) { // the jars, in the anchors of some older agents
		parts = append(parts, key, string(anchor.BinaryData[key]))
	}
	return keys.Seal(master, parts...)
}

// sealed says why an anchor cannot be believed; nil: it can. err is why that cannot be told.
func (r *Runtime) sealed(ctx context.Context, anchor *corev1.ConfigMap) (why, err error) {
	if jarsWereDropped(anchor) { // the seal covers them
		whole, err := r.client.CoreV1().ConfigMaps(anchor.Namespace).Get(ctx, anchor.Name, metav1.GetOptions{})
		if err != nil {
			return nil, fmt.Errorf("check the seal of ConfigMap %s: %w", anchor.Name, err)
		}
		anchor = anchor.DeepCopy()
		anchor.BinaryData = whole.BinaryData
	}
	want, err := r.sealOf(ctx, anchor)
	if err != nil {
		return nil, fmt.Errorf("check the seal of ConfigMap %s: %w", anchor.Name, err)
	}
	if !keys.SameSeal(anchor.Data[keySeal], want) {
		return fmt.Errorf("ConfigMap %s was changed, or the agent's Secret %s was replaced, so this run cannot be repaired; `waterwheel restart` starts a new run of the job", anchor.Name, r.cfg.Keys), nil
	}
	return nil, nil
}

//go:build apiserver

package kube

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// Seal signs an anchor, as another version of this agent would have.
func (r *Runtime) Seal(ctx context.Context, anchor *corev1.ConfigMap) (err error) {
	anchor.Data[keySeal], err = r.sealOf(ctx, anchor)
	return err
}

// CachedJarBytes is the size of all binary data that the watches hold.
func (r *Runtime) CachedJarBytes() (n int) {
	for _, s := range r.spaces {
		for _, w := range s.all() {
			for _, o := range w.GetStore().List() {
				if cm, ok := o.(*corev1.ConfigMap); ok {
					for _, content := range cm.BinaryData {
						n += len(content)
					}
				}
			}
		}
	}
	return n
}

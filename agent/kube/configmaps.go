package kube

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/cache"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

// This file reads our ConfigMaps without keeping jars in memory. Older agents gave each run a copy of them: first in its anchor,
// later in a ConfigMap RUN-jars, which is the only one with a component.
const (
	selectRunJars   = selectOurs + "," + render.LabelComponent
	selectNoRunJars = selectOurs + ",!" + render.LabelComponent
)

// isWatchedWhole reports whether selectNoRunJars selects a ConfigMap.
func isWatchedWhole(cm *corev1.ConfigMap) bool {
	_, hasComponent := cm.Labels[render.LabelComponent]
	return cm.Labels[render.LabelManagedBy] == render.ManagedBy && !hasComponent
}

// configMapsPerPage bounds one answer of the API server. A ConfigMap has up to 1 MiB.
const configMapsPerPage = 25

// digestMark stands between a file and its digest. The API server refuses it in keys, so no ConfigMap can claim a digest.
const digestMark = "@"

func digestKey(jar render.SharedJar) string { return jar.File + digestMark + jar.Digest }

// dropJars replaces each jar of a ConfigMap by an empty entry under its digestKey.
func dropJars(cm *corev1.ConfigMap) {
	if len(cm.BinaryData) == 0 || jarsWereDropped(cm) {
		return
	}
	digests := map[string][]byte{}
	for file, content := range cm.BinaryData {
		digests[digestKey(render.SharedJarOf(file, content))] = nil
	}
	cm.BinaryData = digests
}

func jarsWereDropped(cm *corev1.ConfigMap) bool {
	for key := range cm.BinaryData {
		if strings.Contains(key, digestMark) {
			return true
		}
	}
	return false
}

// heldJar reports whether a ConfigMap had exactly that jar before dropJars.
func heldJar(cm *corev1.ConfigMap, jar render.SharedJar) bool {
	_, held := cm.BinaryData[digestKey(jar)]
	return held
}

// withoutJars is dropJars for a watch.
func withoutJars(o any) (any, error) {
	if cm, ok := o.(*corev1.ConfigMap); ok {
		dropJars(cm)
	}
	return withoutManagers(o)
}

// listConfigMaps drops the jars of each page before it asks for the next. It names no resource version: with one, the API server
// may answer from its cache, and ignore the limit.
func listConfigMaps(ctx context.Context, client kubernetes.Interface, namespace, selector string) (*corev1.ConfigMapList, error) {
	all := &corev1.ConfigMapList{}
	options := metav1.ListOptions{LabelSelector: selector, Limit: configMapsPerPage}
	for {
		page, err := client.CoreV1().ConfigMaps(namespace).List(ctx, options)
		if err != nil {
			return nil, fmt.Errorf("list ConfigMaps of namespace %s: %w", namespace, err)
		}
		for i := range page.Items {
			dropJars(&page.Items[i])
		}
		all.Items, all.ResourceVersion = append(all.Items, page.Items...), page.ResourceVersion
		if options.Continue = page.Continue; options.Continue == "" {
			return all, nil
		}
	}
}

// anchorSource lists and watches anchors, seats and shared jars.
func anchorSource(client kubernetes.Interface, namespace string) *cache.ListWatch {
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
			return listConfigMaps(ctx, client, namespace, selectNoRunJars)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.LabelSelector = selectNoRunJars
			return client.CoreV1().ConfigMaps(namespace).Watch(ctx, o)
		},
	}
}

// runJarsSource lists and watches the metadata of the ConfigMaps RUN-jars.
func runJarsSource(client metadata.Interface, namespace string) *cache.ListWatch {
	configMaps := client.Resource(resources["ConfigMap"]).Namespace(namespace)
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			o.LabelSelector = selectRunJars
			return configMaps.List(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.LabelSelector = selectRunJars
			return configMaps.Watch(ctx, o)
		},
	}
}

//go:build apiserver

package agent

import (
	"context"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

// controllers do the work of kubelet, Deployment controller and garbage collector. At the rate limit of the real ones, each
// round of jobs would take minutes.
type controllers struct{ client kubernetes.Interface }

// playControllers runs them until the benchmark ends.
func playControllers(b *testing.B, client kubernetes.Interface) {
	ctx, c, work := b.Context(), controllers{client}, new(sync.WaitGroup)
	b.Cleanup(work.Wait)
	places := make(chan struct{}, 4*players)
	do := func(step func(context.Context, any) error, o any) {
		places <- struct{}{}
		work.Go(func() {
			defer func() { <-places }()
			if err := step(ctx, o); err != nil && !apierrors.IsNotFound(err) && ctx.Err() == nil {
				b.Errorf("play a controller: %v", err)
			}
		})
	}
	watch := func(from cache.Getter, resource string, example runtime.Object, handler cache.ResourceEventHandlerFuncs) {
		ours := func(o *metav1.ListOptions) { o.LabelSelector = render.LabelRun }
		_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
			ListerWatcher: cache.NewFilteredListWatchFromClient(from, resource, Namespace, ours), ObjectType: example, Handler: handler,
		})
		work.Go(func() { informer.RunWithContext(ctx) })
	}
	watch(client.AppsV1().RESTClient(), "deployments", &appsv1.Deployment{}, cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { do(c.runPod, o) }, UpdateFunc: func(_, o any) { do(c.finishDeletion, o) },
	})
	watch(client.CoreV1().RESTClient(), "configmaps", &corev1.ConfigMap{}, cache.ResourceEventHandlerFuncs{
		DeleteFunc: func(o any) { do(c.deleteOwned, o) },
	})
}

func (c controllers) runPod(ctx context.Context, deployment any) error {
	d, pods := deployment.(*appsv1.Deployment), c.client.CoreV1().Pods(Namespace)
	pod := &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.Name = d.Name
	pod, err := pods.Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	pod.Status, pod.ResourceVersion = running(pod, metav1.Now()), ""
	_, err = pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}

func (c controllers) finishDeletion(ctx context.Context, deployment any) error {
	d := deployment.(*appsv1.Deployment)
	if d.DeletionTimestamp == nil {
		return nil
	}
	if err := c.client.CoreV1().Pods(Namespace).Delete(ctx, d.Name, metav1.DeleteOptions{}); err != nil {
		return err
	}
	_, err := c.client.AppsV1().Deployments(Namespace).Patch(ctx, d.Name, types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{})
	return err
}

func (c controllers) deleteOwned(ctx context.Context, anchor any) error {
	if missed, is := anchor.(cache.DeletedFinalStateUnknown); is {
		anchor = missed.Obj
	}
	objects, err := render.ObjectsOf(anchor.(*corev1.ConfigMap))
	if err != nil {
		return err
	}
	for _, o := range objects.All()[1:] {
		path := strings.Replace(paths()[o.GetObjectKind().GroupVersionKind().Kind], rawNamespace, Namespace, 1)
		if err := c.client.CoreV1().RESTClient().Delete().AbsPath(path, o.GetName()).Do(ctx).Error(); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return c.client.CoreV1().Secrets(Namespace).Delete(ctx, objects.REST.Name, metav1.DeleteOptions{})
}

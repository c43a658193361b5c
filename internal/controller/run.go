package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"connectrpc.com/connect/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

const (
	workers    = 4
	resync     = time.Minute
	callsLimit = 30 * time.Second // for one look at an object
	retryMax   = 15 * time.Second
	byName     = "name"
)

// Config is what a controller works with.
type Config struct {
	Kubernetes dynamic.Interface
	Namespaces []string // none: all
	Cluster    string   // tells the objects of this cluster from those of others
	Hub        *client.Client
	Tenant     string
	Logger     *slog.Logger
}

type controller struct {
	Config

	stores   []cache.Indexer
	queue    workqueue.TypedRateLimitingInterface[string]
	compared sync.Map     // a comparison for each key
	logged   atomic.Value // the last warning of the hub
}

// Run keeps objects and jobs together until ctx ends. Two at a time do no harm, since each write names the version that it expects.
func Run(ctx context.Context, cfg Config) error {
	c := &controller{Config: cfg, queue: workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[string](time.Second/4, retryMax))}
	ctx, stop := context.WithCancel(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer stop()
	defer c.queue.ShutDown()
	if len(c.Namespaces) == 0 {
		c.Namespaces = []string{metav1.NamespaceAll}
	}
	names := cache.Indexers{byName: func(o any) ([]string, error) {
		name, err := cache.ObjectToName(o)
		return []string{name.Name}, err
	}}
	for _, namespace := range c.Namespaces {
		informer := dynamicinformer.NewFilteredDynamicInformer(c.Kubernetes, Jobs(), namespace, resync, names, nil).Informer()
		if _, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: c.wake, DeleteFunc: c.wake, UpdateFunc: func(_, o any) { c.wake(o) }}); err != nil {
			return fmt.Errorf("watch namespace %q: %w", namespace, err)
		}
		c.stores = append(c.stores, informer.GetIndexer())
		all.Go(func() { informer.RunWithContext(ctx) })
	}
	all.Go(func() { c.watchHub(ctx) })
	for range workers {
		all.Go(func() { c.work(ctx) })
	}
	<-ctx.Done()
	return nil
}

func (c *controller) wake(o any) {
	if key, err := cache.DeletionHandlingMetaNamespaceKeyFunc(o); err == nil {
		c.queue.Add(key)
	}
}

// wakeNamed wakes the objects of a job; of all jobs if the name is empty.
func (c *controller) wakeNamed(name string) {
	for _, store := range c.stores {
		keys, _ := store.IndexKeys(byName, name) // the index exists
		if name == "" {
			keys = store.ListKeys()
		}
		for _, key := range keys {
			c.queue.Add(key)
		}
	}
}

// watchHub wakes the objects whose jobs change, and all when the hub goes away.
func (c *controller) watchHub(ctx context.Context) {
	for isAway := false; ctx.Err() == nil; {
		for news, err := range c.Hub.Watch(ctx, adminv1.WatchJobsRequest_builder{Tenant: c.Tenant, Light: true}.Build()) {
			if err != nil && !isAway {
				c.Logger.Warn("the hub cannot be watched", "err", err)
			}
			if isAway != (err != nil) || news.GetSnapshot() {
				isAway = err != nil
				c.wakeNamed("")
			}
			for _, job := range news.GetJobs() {
				c.wakeNamed(job.GetMetadata().GetName())
			}
			for _, job := range news.GetRemoved() {
				c.wakeNamed(job.GetName())
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryMax):
		}
	}
}

func (c *controller) work(ctx context.Context) {
	for key, ended := c.queue.Get(); !ended; key, ended = c.queue.Get() {
		calls, cancel := context.WithTimeout(ctx, callsLimit)
		err := c.look(calls, key)
		cancel()
		if err == nil || ctx.Err() != nil {
			c.queue.Forget(key)
		} else {
			if c.queue.NumRequeues(key) == 1 && !apierrors.IsConflict(err) { // one failure is a hiccup, and later ones are no news
				c.Logger.Warn("an object is not up to date yet", "object", key, "err", err)
			}
			c.queue.AddRateLimited(key)
		}
		c.queue.Done(key)
	}
}

func (c *controller) cached(key string) *unstructured.Unstructured {
	for _, store := range c.stores {
		item, _, _ := store.GetByKey(key) // a cache has no errors
		if u, ok := item.(*unstructured.Unstructured); ok {
			return u.DeepCopy()
		}
	}
	return nil
}

func (c *controller) look(ctx context.Context, key string) error {
	u := c.cached(key)
	if u == nil {
		c.compared.Delete(key)
		return nil
	}
	var o object
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o); err != nil {
		return fmt.Errorf("read the object: %w", err)
	}
	isDeleted, hasFinalizer := o.DeletionTimestamp != nil, slices.Contains(o.Finalizers, finalizer)
	if isDeleted && hasFinalizer && o.deletesJob() {
		if err := c.deleteJob(ctx, o); err != nil {
			return errors.Join(err, c.show(ctx, u, o, outcome{trouble: verdictOnError(err)}))
		}
	}
	if needsFinalizer := o.deletesJob() && !isDeleted; needsFinalizer != hasFinalizer {
		finalizers := slices.DeleteFunc(o.Finalizers, func(f string) bool { return f == finalizer })
		if needsFinalizer {
			finalizers = append(finalizers, finalizer)
		}
		u.SetFinalizers(finalizers)
		_, err := c.Kubernetes.Resource(Jobs()).Namespace(o.Namespace).Update(ctx, u, metav1.UpdateOptions{})
		return err // the update wakes it again
	}
	if isDeleted {
		return nil
	}
	calls, lastCall := connect.NewClientContext(ctx)
	found, err := c.sync(calls, o)
	found.warning = lastCall.ResponseHeader().Get(client.WarningHeader)
	if found.warning != "" && c.logged.Swap(found.warning) != found.warning {
		c.Logger.Warn("the hub warns", "warning", found.warning)
	}
	return errors.Join(err, c.show(context.WithoutCancel(ctx), u, o, found)) // also if the hub has used up the time
}

func (c *controller) show(ctx context.Context, u *unstructured.Unstructured, o object, found outcome) (err error) {
	next := statusAfter(o, found)
	if equality.Semantic.DeepEqual(next, o.Status) {
		return nil
	}
	if u.Object["status"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&next); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callsLimit)
	defer cancel()
	_, err = c.Kubernetes.Resource(Jobs()).Namespace(o.Namespace).UpdateStatus(ctx, u, metav1.UpdateOptions{})
	return err
}

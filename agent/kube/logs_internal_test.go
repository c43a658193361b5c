package kube

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestTheEndOfALogOutlivesItsPod(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s\n%s?%s\n", strings.Repeat("early\n", keptBytes), r.URL.Path, r.URL.RawQuery)
	}))
	defer api.Close()
	r, err := New(Config{
		API: &rest.Config{Host: api.URL}, Namespace: "own", Keys: "keys", Tenants: map[string]render.Place{"t": {Namespace: "jobs"}}, KeepLogs: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	run := flink.Run{UID: strings.Repeat("a", 32), Term: 1, Run: 2}
	pod := func(name string, age time.Duration) *corev1.Pod {
		p := &corev1.Pod{
			Name: name, Namespace: "jobs", Labels: render.Selector(run, render.TaskManager), CreationTimestamp: metav1.NewTime(time.Now().Add(-age)),
		}
		p.Labels[render.LabelManagedBy] = render.ManagedBy
		if err := r.spaces["jobs"].pods.GetIndexer().Add(p); err != nil {
			t.Fatal(err)
		}
		return p
	}
	pod("older", time.Hour)
	before := pod("newer", time.Minute)
	before.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: render.TaskManager, LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}},
	}}
	deleted := before.DeepCopy()
	deleted.DeletionTimestamp = new(metav1.Now())

	r.changed(nil, before)
	r.changed(before, deleted)
	r.changed(deleted, deleted)
	r.changed(deleted, nil)
	for len(r.dying) > 0 {
		r.keep(t.Context(), <-r.dying)
	}
	api.Close()

	var got strings.Builder
	for _, l := range r.kept.of(run.UID) {
		fmt.Fprintf(&got, "%s %s, crashed %v: ", l.Process(), l.End.How, l.End.Crashed)
		if err := l.Read(t.Context(), 1, false, &got); err != nil {
			t.Fatal(err)
		}
	}
	want := "TaskManager 2 exited with code 137 (OOMKilled), crashed true: /api/v1/namespaces/jobs/pods/newer/log?container=taskmanager&previous=true&tailLines=500\n" +
		"TaskManager 2 ended when pod newer was deleted, crashed false: /api/v1/namespaces/jobs/pods/newer/log?container=taskmanager&follow=true&tailLines=500\n"
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

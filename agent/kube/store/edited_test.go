//go:build apiserver

package store

import (
	"errors"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/waterwheel-io/waterwheel/agent/records/recordstest"
)

// What was changed while no agent ran is believed no more when all is read again, as after a write that failed.
func TestWhatWasChangedWhileNoAgentRanIsNotBelievedLaterEither(t *testing.T) {
	p := newPlace(t)
	s := p.open()
	record(t, s, recordstest.Frame(3, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	save(t, s, "a", memory(1, 1))
	save(t, s, "b", memory(1, 1))
	p.patch("a", `{"spec":{"inForce":{"deleted":true}}}`)
	p.patch("b", `{"status":{"agent":{"memory":"{\"LastRun\":9}"}}}`, "status")
	s = p.open()
	for range 2 {
		if uids, err := s.Jobs(t.Context()); err != nil || !slices.Equal(uids, []string{"b"}) {
			t.Errorf("jobs = %v %v: a changed order is acted upon", uids, err)
		}
		if b := load(t, s, "b"); b.Memory.LastRun != 0 || !b.Memory.Lost {
			t.Errorf("b = %+v, want no memory, and that it is lost", b.Memory)
		}
		s.Doubt(errors.New("a write failed"))
	}
	if s = p.open(); !load(t, s, "b").Memory.Lost {
		t.Error("another life of the agent begins the job as a new one")
	}
}

// A change by hand that could not be put back at once is put back later, and is no order meanwhile.
func TestAChangeByHandIsPutBackHoweverOftenThatFails(t *testing.T) {
	p := newPlace(t)
	var refuse atomic.Bool
	p.o.API.Wrap(func(next http.RoundTripper) http.RoundTripper { return refusing(next, "a", &refuse) })
	s, woken, _ := p.run()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	save(t, s, "a", memory(1, 1))
	p.patch("a", `{"metadata":{"annotations":{"`+HoldAnnotation+`":"watched"}}}`)
	<-woken // by the watch
	refuse.Store(true)
	p.patch("a", `{"spec":{"inForce":{"deleted":true}}}`)
	await(t, "the first try fails", func() bool {
		h := s.b.hold("a")
		h.io.Lock()
		defer h.io.Unlock()

		return !h.obj.Spec.whole()
	})
	s.Doubt(errors.New("a write failed"))
	if uids, err := s.Jobs(t.Context()); err != nil || !slices.Equal(uids, []string{"a", "b"}) {
		t.Errorf("jobs = %v %v", uids, err)
	}
	if a, ok, err := s.Load(t.Context(), "a"); err == nil {
		t.Errorf("a = %+v %v: a changed order is acted upon", a, ok)
	}
	refuse.Store(false)
	await(t, "the object is as it was", func() bool { o := p.object("a"); return o.Spec.whole() && !o.Spec.InForce.Deleted })
	await(t, "the job is acted upon", func() bool { a, ok, err := s.Load(t.Context(), "a"); return err == nil && ok && !a.Order.Deleted })
}

// A backup that is played back has objects without their status, as a rule: a job that ran is not begun as a new one.
func TestAnObjectThatWasMadeAgainWithoutItsStatusIsOfAJobThatRan(t *testing.T) {
	p := newPlace(t)
	s := p.open()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("new", 1, 2, 1, 1)))
	save(t, s, "a", memory(1, 1))
	backup, err := p.objects.Get(t.Context(), "a", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	p.delete("a")
	for _, field := range []string{"resourceVersion", "uid", "managedFields", "creationTimestamp"} {
		unstructured.RemoveNestedField(backup.Object, "metadata", field)
	}
	delete(backup.Object, "status")
	if _, err := p.objects.Create(t.Context(), backup, metav1.CreateOptions{FieldManager: "backup"}); err != nil {
		t.Fatal(err)
	}
	for life := range 2 {
		s = p.open()
		if a := load(t, s, "a"); a.Order.Generation != 1 || !a.Memory.Lost {
			t.Errorf("life %d: a = %+v, want its order, and that its memory is lost", life, a)
		}
		if load(t, s, "new").Memory.Lost {
			t.Errorf("life %d: a job that never ran counts as one that did", life)
		}
	}
}

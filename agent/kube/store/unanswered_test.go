//go:build apiserver

package store

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/records/recordstest"
	"github.com/waterwheel-io/waterwheel/flink"
)

// lateWrite lets the next write time out once it is armed. That write reaches the API server when land is called.
type lateWrite struct {
	isArmed     atomic.Bool
	land        func()
	afterRead   func() // nil: nothing
	gets, lists atomic.Int32
}

func (l *lateWrite) over(next http.RoundTripper) http.RoundTripper {
	return tripper(func(r *http.Request) (*http.Response, error) {
		switch {
		case r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/"+plural):
			l.lists.Add(1)
		case r.Method == http.MethodGet && strings.Contains(r.URL.Path, plural):
			if l.gets.Add(1) == 1 && l.afterRead != nil {
				defer l.afterRead()
			}
		case r.Method != http.MethodGet && l.isArmed.Swap(false):
			body, _ := io.ReadAll(r.Body)
			late := r.Clone(r.Context())
			late.Body = io.NopCloser(bytes.NewReader(body))
			l.land = func() {
				if answer, err := next.RoundTrip(late); err == nil {
					answer.Body.Close()
				}
			}

			return nil, context.DeadlineExceeded
		}

		return next.RoundTrip(r)
	})
}

func TestWhatIsServedAfterAnUnansweredWriteStaysOnRecord(t *testing.T) {
	for lands, want := range map[string]struct{ run, gets int32 }{"before": {2, 1}, "during": {2, 3}, "after": {1, 1}} {
		t.Run("it lands "+lands+" the read", func(t *testing.T) {
			p, write := newPlace(t), new(lateWrite)
			p.o.API.Wrap(write.over)
			s := p.open()
			record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
			save(t, s, "a", memory(1, 1))
			write.isArmed.Store(true)
			write.lists.Store(0)
			if err := s.SaveMemory(t.Context(), "a", memory(2, 2)); err == nil {
				t.Fatal("a write without an answer counts as saved")
			}
			save(t, s, "b", memory(1, 1))
			switch lands {
			case "before":
				write.land()
			case "during":
				write.afterRead = write.land
			}
			served := load(t, s, "a").Memory.LastRun
			if write.gets.Load() != want.gets || write.lists.Load() != 0 {
				t.Errorf("%d reads and %d lists", write.gets.Load(), write.lists.Load())
			}
			if lands == "after" {
				write.land()
			}
			if recorded := load(t, p.open(), "a").Memory.LastRun; served != want.run || recorded != want.run {
				t.Errorf("run %d is served and run %d is on record, want %d", served, recorded, want.run)
			}
		})
	}
}

func TestACreationThatLandsAfterTheDeletionBringsNoJobBack(t *testing.T) {
	p, write := newPlace(t), new(lateWrite)
	p.o.API.Wrap(write.over)
	s, _, _ := p.run()
	write.isArmed.Store(true)
	record(t, s, recordstest.Frame(1, recordstest.Order("a", 1, 1, 1, 1)))
	record(t, s, recordstest.Frame(2, recordstest.Tombstone("a", 1, 2, 1, flink.DeleteCancel)))
	if err := s.Remove(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Settle(t.Context(), s.Reports()); err != nil {
		t.Fatal(err)
	}
	write.land()
	await(t, "the object is deleted again", func() bool {
		_, err := p.objects.Get(t.Context(), "a", metav1.GetOptions{})

		return apierrors.IsNotFound(err)
	})
}

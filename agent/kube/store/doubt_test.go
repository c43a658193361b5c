//go:build apiserver

package store

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/records/recordstest"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// admission has its say on each write of one job's object while it is on; nil lets it pass.
func admission(next http.RoundTripper, name string, on *atomic.Bool, say func(*http.Request) *http.Response) http.RoundTripper {
	return tripper(func(r *http.Request) (*http.Response, error) {
		if r.Method == http.MethodGet || r.Body == nil || !on.Load() {
			return next.RoundTrip(r)
		}
		sent, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		r.Body = io.NopCloser(bytes.NewReader(sent))
		if !bytes.Contains(sent, []byte(`"kind":"FlinkJob"`)) || !bytes.Contains(sent, []byte(`"name":"`+name+`"`)) {
			return next.RoundTrip(r)
		}
		if no := say(r); no != nil {
			return no, nil
		}

		return next.RoundTrip(r)
	})
}

// refusing is an API server that lets nobody write the object of one job, as a policy of its cluster may.
func refusing(next http.RoundTripper, name string, on *atomic.Bool) http.RoundTripper {
	return admission(next, name, on, func(r *http.Request) *http.Response {
		return answer(r, http.StatusForbidden, metav1.StatusReasonForbidden, "the policy of this cluster says no")
	})
}

// answer is one of the API server that says no.
func answer(r *http.Request, code int, reason metav1.StatusReason, message string) *http.Response {
	no := text(metav1.Status{
		Kind: "Status", APIVersion: "v1", Status: metav1.StatusFailure,
		Code: int32(code), Reason: reason, Message: message,
	})

	return &http.Response{
		StatusCode: code, Request: r, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(bytes.NewReader(no)),
	}
}

func TestAnObjectThatCannotBePutBackCostsItsOwnJobAlone(t *testing.T) {
	p := newPlace(t)
	var refuse atomic.Bool
	p.o.API.Wrap(func(next http.RoundTripper) http.RoundTripper { return refusing(next, "a", &refuse) })
	s := p.open()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	save(t, s, "a", memory(1, 1))
	before := s.Standing()

	refuse.Store(true)
	p.delete("a")
	s.Doubt(errors.New("somebody else may have written"))
	if uids, err := s.Jobs(t.Context()); err != nil || !slices.Equal(uids, []string{"a", "b"}) {
		t.Fatalf("jobs %v, %v", uids, err)
	}
	if _, ok, err := s.Load(t.Context(), "b"); err != nil || !ok {
		t.Errorf("the other job: %v %v", ok, err)
	}
	save(t, s, "b", memory(1, 1))
	if _, _, err := s.Load(t.Context(), "a"); err == nil || !strings.Contains(err.Error(), "record of job a may be out of date") || !strings.Contains(err.Error(), "says no") {
		t.Errorf("the job in doubt: %v, want that, and why", err)
	}
	if err := s.SaveMemory(t.Context(), "a", memory(2, 2)); err == nil {
		t.Error("what is in doubt is written over")
	}
	if got := s.Standing(); got.Root != before.Root || got.Count != before.Count {
		t.Errorf("the hub is told that a job is gone: %+v, want %+v", got, before)
	}

	refuse.Store(false)
	await(t, "the job can be acted upon again, as it was", func() bool {
		rec, ok, err := s.Load(t.Context(), "a")

		return err == nil && ok && rec.Memory.LastRun == 1
	})
	if o := p.object("a"); !o.Spec.whole() || !o.Status.Agent.whole() {
		t.Error("its object is not what it was")
	}
	save(t, s, "a", memory(2, 2))
}

// A place that cannot be reached is no matter of one job: nothing can be said of any.
func TestAPlaceOutOfReachIsNoMatterOfOneJob(t *testing.T) {
	p := newPlace(t)
	s := p.open()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	p.delete("a")
	p.calls.die(0, false)
	s.Doubt(errors.New("somebody else may have written"))
	if _, _, err := s.Load(t.Context(), "b"); !errors.Is(err, errDied) {
		t.Errorf("err = %v, want that of the connection", err)
	}
	p.calls.live()
	await(t, "both are sure again", func() bool {
		_, a, errA := s.Load(t.Context(), "a")
		_, b, errB := s.Load(t.Context(), "b")

		return a && b && errA == nil && errB == nil
	})
}

// The order of an object that may not be written is refused, and holds up no other.
func TestAnOrderThatCannotBePutOnRecordIsRefused(t *testing.T) {
	for name, before := range map[string][]feed.Row{
		"a new job":              {recordstest.Order("b", 1, 1, 1, 1)},
		"a newer order of a job": {recordstest.Order("b", 1, 1, 1, 1), recordstest.Order("a", 1, 2, 1, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t)
			var refuse atomic.Bool
			p.o.API.Wrap(func(next http.RoundTripper) http.RoundTripper { return refusing(next, "a", &refuse) })
			s := p.open()
			record(t, s, recordstest.Frame(2, before...))
			refuse.Store(true)
			frame := recordstest.Frame(4, recordstest.Order("a", 1, 3, 2, 1), recordstest.Order("b", 1, 4, 2, 1))
			var got feed.Recorded
			taken := func() bool { // as the hub sends it: again in the next stream, where one broke
				var err error
				if got, err = s.Record(t.Context(), frame); err != nil {
					t.Log(err)
				}

				return err == nil
			}
			await(t, "the frame is taken", taken)
			if n := got.Nacks; len(n) != 1 || n[0].UID != "a" || n[0].Code != feed.CodeUnrecorded || !strings.Contains(n[0].Text, "says no") {
				t.Errorf("nacks = %+v", n)
			}
			if load(t, s, "b").Order.Generation != 2 {
				t.Error("the other order did not come")
			}
			refuse.Store(false)
			await(t, "the order is taken when it is sent again", func() bool { return taken() && len(got.Nacks) == 0 })
			for _, s := range []*Store{s, p.open()} {
				if load(t, s, "a").Order.Generation != 2 {
					t.Error("the order is not on record")
				}
			}
		})
	}
}

// hanging has an admission webhook keep every order of one job waiting until over is closed, and then answer nothing.
func hanging(next http.RoundTripper, name string, on *atomic.Bool, asked chan<- struct{}, over <-chan struct{}) http.RoundTripper {
	return admission(next, name, on, func(r *http.Request) *http.Response {
		if strings.HasSuffix(r.URL.Path, "/status") {
			return nil
		}
		select {
		case asked <- struct{}{}:
		default:
		}
		<-over

		return answer(r, http.StatusInternalServerError, metav1.StatusReasonInternalError,
			`Internal error occurred: failed calling webhook "policy.example.com": context deadline exceeded`)
	})
}

// A webhook that lets writes of one job's object time out costs other jobs nothing: not their care, nor a person's hold.
func TestAnObjectThatIsPutBackSlowlyHoldsUpNoOther(t *testing.T) {
	p := newPlace(t)
	p.slow = slow
	var on atomic.Bool
	asked, over := make(chan struct{}, 1), make(chan struct{})
	p.o.API.Wrap(func(next http.RoundTripper) http.RoundTripper { return hanging(next, "a", &on, asked, over) })
	s, _, stop := p.run()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	save(t, s, "a", memory(1, 1))
	on.Store(true)
	p.delete("a")
	<-asked
	p.patch("b", `{"metadata":{"annotations":{"`+HoldAnnotation+`":"audit"}}}`)
	await(t, "the hold is seen", func() bool { return s.Holds("b") != nil })
	s.Doubt(errors.New("somebody else may have written"))
	save(t, s, "b", memory(1, 1))
	if _, _, err := s.Load(t.Context(), "a"); err == nil {
		t.Error("a job without a record is acted upon")
	}
	got, err := s.Record(t.Context(), recordstest.Frame(4, recordstest.Order("a", 1, 3, 2, 1), recordstest.Order("b", 1, 4, 2, 1)))
	if err != nil || len(got.Nacks) != 1 || load(t, s, "b").Order.Generation != 2 {
		t.Errorf("recorded %+v %v", got, err)
	}
	on.Store(false)
	close(over)
	await(t, "the job is acted upon again", func() bool {
		rec, ok, err := s.Load(t.Context(), "a")

		return err == nil && ok && rec.Memory.LastRun == 1
	})
	if err := stop(); err != nil {
		t.Error(err)
	}
}

// An order that the cluster's webhooks do not let be written leaves the one before in force, and no other job waits for it.
func TestAnOrderThatIsRefusedSlowlyLeavesTheOneBeforeInForce(t *testing.T) {
	p := newPlace(t)
	p.slow = slow
	var on atomic.Bool
	asked, over := make(chan struct{}, 1), make(chan struct{})
	p.o.API.Wrap(func(next http.RoundTripper) http.RoundTripper { return hanging(next, "a", &on, asked, over) })
	s := p.open()
	record(t, s, recordstest.Frame(2, recordstest.Order("a", 1, 1, 1, 1), recordstest.Order("b", 1, 2, 1, 1)))
	on.Store(true)
	taken := make(chan feed.Recorded)
	go func() {
		got, err := s.Record(t.Context(), recordstest.Frame(3, recordstest.Order("a", 1, 3, 2, 1)))
		if err != nil {
			t.Error(err)
		}
		taken <- got
	}()
	<-asked
	save(t, s, "b", memory(1, 1))
	close(over)
	if n := (<-taken).Nacks; len(n) != 1 || n[0].Code != feed.CodeUnrecorded || !strings.Contains(n[0].Text, "policy.example.com") {
		t.Errorf("nacks = %+v", n)
	}
	if load(t, s, "a").Order.Generation != 1 {
		t.Error("the order before is not in force")
	}
	save(t, s, "a", memory(2, 2)) // it is looked after
	if load(t, p.open(), "a").Memory.LastRun != 2 {
		t.Error("what was done for it is not on record")
	}
}

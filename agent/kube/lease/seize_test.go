package lease

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
)

func (m *memory) seize(t *testing.T) *Seized {
	t.Helper()
	s, err := Seize(t.Context(), (&way{to: m}).config("ender"))
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func TestASeizedLeaseIsActedOnOnlyAfterItsHolderHasStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memory{}
		one := m.start(t, "one")
		leading := take(t, "the first leads", one.leads)
		two := m.start(t, "two")
		time.Sleep(time.Minute)
		s := m.seize(t)
		if s.Holder != "one" || s.Wait < Duration {
			t.Errorf("taken from %q, to wait for %s", s.Holder, s.Wait)
		}
		const leave = time.Minute
		acted := false
		if err := s.Hold(t.Context(), leave, func(ctx context.Context) error {
			acted = true
			if !errors.Is(context.Cause(leading), ErrLost) {
				t.Error("the former holder still acts")
			}

			return ctx.Err()
		}); err != nil || !acted {
			t.Fatalf("acted: %v, %v", acted, err)
		}
		left := time.Now()
		if err := take(t, "the first ends", one.done); !errors.Is(err, ErrLost) {
			t.Errorf("err = %v, want ErrLost", err)
		}
		if l := m.now(); !strings.HasSuffix(holder(l), ended) || *l.Spec.LeaseDurationSeconds != seconds(leave) {
			t.Errorf("left as %+v", l.Spec)
		}
		take(t, "the second leads at last", two.leads)
		if took := time.Since(left); took < leave {
			t.Errorf("another began %s after the agent was ended", took)
		}
	})
}

func TestASeizedLeaseOfAnActThatFailedGoesBackToTheReplicas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memory{}
		take(t, "the first leads", m.start(t, "one").leads)
		two := m.start(t, "two")
		failed := errors.New("it failed")
		err := m.seize(t).Hold(t.Context(), 24*time.Hour, func(context.Context) error { return failed })
		if !errors.Is(err, failed) {
			t.Errorf("err = %v", err)
		}
		take(t, "the second leads", two.leads)
	})
}

// A holder that is told to end may give up a Lease that it does not know to be another's.
func TestASeizedLeaseThatItsFormerHolderGaveUpIsTakenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memory{}
		take(t, "the first leads", m.start(t, "one").leads)
		s := m.seize(t)
		m.touch(func(l *coordinationv1.LeaseSpec) { l.HolderIdentity, l.LeaseDurationSeconds = nil, new(int32(1)) })
		if err := s.Hold(t.Context(), time.Hour, func(context.Context) error {
			if h := m.holder(); h != s.c.Identity {
				t.Errorf("held by %q", h)
			}

			return nil
		}); err != nil {
			t.Error(err)
		}
	})
}

//go:build apiserver

package lease

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	typedcoordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/waterwheel-io/waterwheel/e2e/framework/apiserver"
)

var api *rest.Config

func TestMain(m *testing.M) {
	apiserver.Main(m, apiserver.Options{}, func(s *apiserver.Server) (err error) {
		if api, err = clientcmd.BuildConfigFromFlags("", s.Kubeconfig); err != nil {
			return err
		}
		api.QPS = -1

		return nil
	})
}

type tripper func(*http.Request) (*http.Response, error)

func (f tripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// The real API server is asked by nothing that goes by the clock: however long it takes to answer, no deadline counts.
func TestARealAPIServerKeepsTheLeaseAndTakesItBack(t *testing.T) {
	cfg := rest.CopyConfig(api)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return tripper(func(r *http.Request) (*http.Response, error) {
			return next.RoundTrip(r.WithContext(context.WithoutCancel(r.Context())))
		})
	})
	replicas := func(identity string) *replica {
		return start(t, Config{
			API: cfg, Namespace: "default", Name: "handover", Identity: identity,
			Duration: 10 * time.Hour, RenewDeadline: 9 * time.Hour, RetryPeriod: time.Hour,
		})
	}
	held := func() string {
		t.Helper()
		l, err := leases(t).Get(t.Context(), "handover", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if *l.Spec.LeaseDurationSeconds != 36000 && holder(l) != "" {
			t.Errorf("lease = %+v", l.Spec)
		}

		return holder(l)
	}
	one := replicas("one")
	take(t, "the first leads", one.leads)
	if h := held(); h != "one" {
		t.Errorf("held by %q", h)
	}
	one.stop()
	if err := take(t, "the first ends", one.done); err != nil {
		t.Errorf("a clean stop: %v", err)
	}
	if h := held(); h != "" {
		t.Errorf("held by %q after its holder has ended", h)
	}
	two, failed := replicas("two"), errors.New("it failed")
	take(t, "the second leads", two.leads)
	two.leave <- failed
	if err := take(t, "the second ends", two.done); !errors.Is(err, failed) {
		t.Errorf("err = %v", err)
	}
	if h := held(); h != "" {
		t.Errorf("held by %q after what it guards has failed", h)
	}
}

// seize takes a Lease of the real API server, in tests in which nobody has to be waited for.
func seize(t *testing.T, name string) *Seized {
	t.Helper()
	s, err := Seize(t.Context(), Config{
		API: api, Namespace: "default", Name: name, Identity: "ender",
		Duration: 20 * time.Minute, RenewDeadline: 10 * time.Minute, RetryPeriod: 300 * time.Millisecond,
	})
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func leases(t *testing.T) typedcoordinationv1.LeaseInterface {
	t.Helper()
	client, err := kubernetes.NewForConfig(api)
	if err != nil {
		t.Fatal(err)
	}

	return client.CoordinationV1().Leases("default")
}

func TestNobodyIsWaitedForWhereNobodyHoldsTheLease(t *testing.T) {
	const name = "unheld"
	if exists, err := Exists(t.Context(), Config{API: api, Namespace: "default", Name: name}); exists || err != nil {
		t.Errorf("exists: %v %v", exists, err)
	}
	if s := seize(t, name); s.Holder != "" || s.Wait < s.c.Duration {
		t.Errorf("a lease that was missing may have been deleted under a holder: %q, %s", s.Holder, s.Wait)
	}
	if exists, err := Exists(t.Context(), Config{API: api, Namespace: "default", Name: name}); !exists || err != nil {
		t.Errorf("exists: %v %v", exists, err)
	}
	if _, err := leases(t).Create(t.Context(), &coordinationv1.Lease{Name: "as-installed"}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for range 2 { // as installed, and after it was ended
		s := seize(t, "as-installed")
		if s.Wait != 0 {
			t.Errorf("waits %s for %q", s.Wait, s.Holder)
		}
		if err := s.Hold(t.Context(), time.Hour, func(context.Context) error { return nil }); err != nil {
			t.Error(err)
		}
	}
	one := seize(t, "as-installed")
	if two := seize(t, "as-installed"); two.Wait < two.c.Duration || !strings.HasPrefix(two.Holder, "ender-") || two.Holder == *one.lease.Spec.HolderIdentity+ended {
		t.Errorf("one that may still end the agent: %q, %s", two.Holder, two.Wait)
	}
}

func TestOneThatLosesASeizedLeaseIsToldToStop(t *testing.T) {
	if _, err := leases(t).Create(t.Context(), &coordinationv1.Lease{Name: "twice"}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	one := seize(t, "twice")
	err := one.Hold(t.Context(), time.Hour, func(ctx context.Context) error {
		seize(t, "twice")
		<-ctx.Done()
		if !errors.Is(context.Cause(ctx), ErrLost) {
			t.Errorf("cause = %v", context.Cause(ctx))
		}

		return ctx.Err()
	})
	if !errors.Is(err, ErrLost) {
		t.Errorf("err = %v, want ErrLost", err)
	}
}

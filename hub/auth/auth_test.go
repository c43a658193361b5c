package auth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

func withService(t *testing.T, test func(*testing.T, *Service)) {
	t.Helper()
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	synctest.Test(t, func(t *testing.T) {
		rows, err := store.Open(t.Context(), store.Options{Dir: dir, Init: true, Logger: log})
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- rows.Run(ctx) }()
		defer func() {
			stop()
			if err := errors.Join(<-ended, rows.Close()); err != nil {
				t.Error(err)
			}
		}()
		s, err := New(Config{}, rows, log)
		if err != nil {
			t.Fatal(err)
		}
		test(t, s)
	})
}

func TestTokensAreLimitedAndExpiredOnesGiveWay(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		create := func(tenant, name string) (string, error) {
			_, secret, err := s.CreateToken(t.Context(), access.Principal{Name: "jo"}, name, access.Grant{Role: access.Viewer, Scope: tenant}, time.Hour)

			return "Bearer " + secret, err
		}
		var header string
		for i := range MaxTokens {
			var err error
			if header, err = create("acme", fmt.Sprint("t", i)); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := create("acme", "more"); !errors.Is(err, ErrConflict) {
			t.Errorf("one over the limit: %v", err)
		}
		if _, err := create("acme-2", "t0"); err != nil {
			t.Errorf("in another tenant: %v", err)
		}
		time.Sleep(time.Hour - time.Second)
		if _, err := s.Authenticate(t.Context(), header, nil); err != nil {
			t.Errorf("before its end: %v", err)
		}
		time.Sleep(time.Second)
		if _, err := s.Authenticate(t.Context(), header, nil); !errors.Is(err, access.ErrUnauthenticated) || !strings.Contains(err.Error(), "expired at") {
			t.Errorf("at its end: %v", err)
		}
		if _, err := create("acme", "t0"); err != nil || len(s.store.View().ServiceTokensOf("acme")) != 1 {
			t.Errorf("in the place of expired ones: %v", err)
		}
	})
}

func TestTwoAdminsCannotRevokeEachOther(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		_, first := s.RevokeAdmin(t.Context(), access.Principal{Name: "spiffe://td/admin/ann"}, "bob", true)
		_, second := s.RevokeAdmin(t.Context(), access.Principal{Name: "spiffe://td/admin/bob"}, "ann", true)
		if first != nil || !errors.Is(second, access.ErrUnauthenticated) {
			t.Errorf("%v, %v", first, second)
		}
	})
}

func TestTheRateDelaysThenRefusesInBoundedMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, began := newLimiter(), time.Now()
		for range 120 {
			if err := l.admit(t.Context(), "patient", 10); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began).Round(time.Second); took != 10*time.Second {
			t.Errorf("a burst and 100 calls took %s", took)
		}
		var admitted atomic.Int32
		var all sync.WaitGroup
		for range 100 {
			all.Go(func() {
				if l.admit(t.Context(), "greedy", 10) == nil {
					admitted.Add(1)
				}
			})
		}
		if all.Wait(); admitted.Load() != 30 {
			t.Errorf("%d calls were admitted, want the burst and one second", admitted.Load())
		}
		for i := range 2 * maxCallers {
			l.bucket(fmt.Sprint(i), 10)
		}
		if l.buckets.Len() != maxCallers {
			t.Errorf("%d callers are remembered", l.buckets.Len())
		}
	})
}

type countingProvider struct{ calls int }

func (p *countingProvider) RoundTrip(*http.Request) (*http.Response, error) {
	p.calls++

	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("keys"))}, nil
}

func TestCallersCannotMakeTheHubFloodTheProvider(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(countingProvider)
		transport := &throttle{next: p}
		for range 100 {
			req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://id.test/keys", http.NoBody)
			resp, err := transport.RoundTrip(req)
			if err != nil {
				t.Fatal(err)
			}
			if body, err := io.ReadAll(resp.Body); errors.Join(err, resp.Body.Close()) != nil || string(body) != "keys" {
				t.Fatalf("%q, %v", body, err)
			}
			time.Sleep(answerLasts / 10)
		}
		if p.calls != 10 {
			t.Errorf("the provider got %d calls", p.calls)
		}
	})
}

func TestClaimsBecomeAPerson(t *testing.T) {
	o := OIDC{ClientID: "ww", Roles: []Binding{
		{Group: "ops", Role: access.Operator, Hub: true}, {User: "ann@x", Role: access.Admin, Tenant: "acme"},
	}}
	for want, claims := range map[string]map[string]any{
		"operator of the hub, admin of tenant acme": {"email": "ann@x", "groups": []any{7, "ops"}},
		"<nil> operator of the hub":                 {"email": "bob@x", "email_verified": "true", "groups": "ops"},
		"<nil> no role":                             {"email": "bob@x", "groups": []any{"", "ann@x"}},
		"has not verified":                          {"email": "ann@x", "email_verified": false},
		"another client":                            {"email": "ann@x", "azp": "other"},
		"printable":                                 {"email": "ann@x\n"},
		"nameClaim":                                 {"sub": "1"},
	} {
		p, err := o.person(claims)
		if p.Grants = o.grants(strings.TrimPrefix(p.Name, "user/"), p.Groups); !strings.Contains(fmt.Sprintf("%v %s", err, p.Roles()), want) {
			t.Errorf("%v: %v, %v; want %q", claims, p, err, want)
		}
	}
}

func TestAWrongConfigurationNamesEveryField(t *testing.T) {
	err := Config{
		PublicAddress: "api.example.org", CertFile: "tls.crt", RateLimit: RateLimit{Hub: -1},
		OIDC: &OIDC{Issuer: "http://id.example.org", Roles: []Binding{
			{Group: "g", Role: "amdin", Hub: true}, {Group: "g", Role: access.Admin}, {Role: access.Admin, Tenant: access.Hub},
		}},
	}.Validate()
	for _, want := range []string{
		"publicAddress", "keyFile", "rateLimit.hub", "oidc.issuer", "oidc.clientId", `did you mean "admin"`,
		"roles[1]: set either tenant", "roles[2]: set either group", "roles[2].tenant",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in %v", want, err)
		}
	}
}

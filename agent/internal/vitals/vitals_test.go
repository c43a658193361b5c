package vitals

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

var quiet = slog.New(slog.DiscardHandler)

func TestOnlyARecentDeathInAStartIsTold(t *testing.T) {
	for name, c := range map[string]struct {
		closed, want bool
		later        time.Duration
	}{
		"killed":           {later: 5 * time.Minute, want: true},
		"survived":         {later: 5 * time.Minute, closed: true},
		"killed yesterday": {later: 24 * time.Hour},
	} {
		dir, now := t.TempDir(), time.Now()
		first := countStart(dir, now, quiet)
		if first.Open(now); c.closed {
			first.Close()
		}
		if got := countStart(dir, now, quiet).Open(now.Add(c.later)); got != c.want {
			t.Errorf("%s: told is %t", name, got)
		}
	}
}

func TestStartsAreBoundedAndSurviveABadFile(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	file := filepath.Join(dir, startsFile)
	if err := os.WriteFile(file, []byte(`{"times": [`), 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range int32(maxStarts + 1) {
		if got := *countStart(dir, now, quiet).recent(now); got != min(i+1, maxStarts) {
			t.Fatalf("start %d counts %d", i+1, got)
		}
	}
	if got := countStart(filepath.Join(file, "no-directory"), now, quiet).recent(now); got != nil {
		t.Errorf("starts that cannot be saved count %d", *got)
	}
}

// answer is an API server that ends each request with this status.
type answer int

func (a answer) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := req.Context().Err(); err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: int(a), Body: http.NoBody}, nil
}

func TestOnlyTroubleCountsAsAFailedRequest(t *testing.T) {
	late, stop := context.WithTimeout(t.Context(), 0)
	defer stop()
	withdrawn, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		ctx                context.Context
		answers            []answer
		requests, failures int64
	}{
		"usual":     {t.Context(), []answer{200, 404, 409, 410, 422}, 5, 0},
		"refused":   {t.Context(), []answer{401, 403, 429, 500, 503}, 5, 5},
		"too late":  {late, []answer{200}, 1, 1},
		"withdrawn": {withdrawn, []answer{200}, 0, 0},
	} {
		p := Begin("", quiet)
		for _, a := range c.answers {
			if resp, err := p.CountRequests(a).RoundTrip(httptest.NewRequestWithContext(c.ctx, http.MethodGet, "/", nil)); err == nil {
				resp.Body.Close()
			}
		}
		if r := p.Report(); r.APIRequests != c.requests || r.APIFailures != c.failures {
			t.Errorf("%s: %d of %d requests failed", name, r.APIFailures, r.APIRequests)
		}
	}
}

func TestAnUpgradeOfKubernetesIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, answers := Begin("", quiet), make(chan string, 1)
		go p.FollowKubernetes(t.Context(), func(context.Context) (string, error) {
			if len(answers) == 0 {
				return "", errors.New("no answer")
			}
			return <-answers, nil
		})
		for _, c := range [][2]string{{"v1.33.5-eks-113cf36", "1.33.5"}, {"v1.34.1+k3s1", "1.34.1"}, {"(unknown version)", ""}} {
			answers <- c[0]
			time.Sleep(2 * time.Hour)
			if got := p.Report().Kubernetes.String(); got != c[1] {
				t.Errorf("%s is reported as %q", c[0], got)
			}
		}
	})
}

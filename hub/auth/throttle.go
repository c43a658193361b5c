package auth

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	answerLasts = 2 * time.Second
	maxAnswer   = 1 << 20 // bytes
)

// throttle repeats the provider's last answer to a URL for a moment. Each forged ID token makes the verifier read the keys again,
// and anybody can send one.
type throttle struct {
	next    http.RoundTripper
	flights singleflight.Group
	answers sync.Map // URL → answer; only the provider names URLs
}

type answer struct {
	at   time.Time
	head http.Response
	body []byte
	err  error
}

// RoundTrip implements http.RoundTripper.
func (t *throttle) RoundTrip(r *http.Request) (*http.Response, error) {
	url := r.URL.String()
	got, _, _ := t.flights.Do(url, func() (any, error) {
		if last, ok := t.answers.Load(url); ok && time.Since(last.(answer).at) < answerLasts {
			return last, nil
		}
		a := t.fetch(r)
		a.at = time.Now()
		t.answers.Store(url, a)

		return a, nil
	})
	a := got.(answer)
	if a.err != nil {
		return nil, a.err
	}
	resp := a.head
	resp.Body, resp.Request = io.NopCloser(bytes.NewReader(a.body)), r

	return &resp, nil
}

// fetch does not end with its caller, because other callers get the same answer.
func (t *throttle) fetch(r *http.Request) answer {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), providerTimeout)
	defer cancel()
	resp, err := t.next.RoundTrip(r.Clone(ctx))
	if err != nil {
		return answer{err: err}
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))

	return answer{head: *resp, body: body, err: err}
}

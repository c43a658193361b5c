package cli

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// A hub with replicas has no leader for a few seconds when one takes over from another.
const (
	retryFor   = 6 * time.Second
	retryAfter = 250 * time.Millisecond
)

// repeatable reports whether sending a call twice does what sending it once does.
func repeatable(r *http.Request) bool {
	return r.Context().Value(readOnlyKey{}) != nil || strings.HasSuffix(r.URL.Path, "/ApplyJob") || strings.HasSuffix(r.URL.Path, "/ApplyJobs")
}

// readOnlyKey marks the context of a call without side effects.
type readOnlyKey struct{}

func readOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, readOnlyKey{}, true)
}

// retrying sends a call again if the hub has not carried it out or it is repeatable.
type retrying struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t retrying) RoundTrip(first *http.Request) (*http.Response, error) {
	r, end := first, time.Now().Add(retryFor)
	for {
		var sent atomic.Bool
		resp, err := t.next.RoundTrip(r.WithContext(
			httptrace.WithClientTrace(first.Context(), &httptrace.ClientTrace{WroteHeaders: func() { sent.Store(true) }})))
		again := err == nil && resp.StatusCode == http.StatusServiceUnavailable ||
			err != nil && interrupted(err) && (!sent.Load() || repeatable(first))
		if !again || first.GetBody == nil || time.Now().After(end) {
			return resp, err
		}
		if resp != nil {
			_ = resp.Body.Close()
		}
		select {
		case <-first.Context().Done():
			return nil, first.Context().Err()
		case <-time.After(retryAfter):
		}
		r = first.Clone(first.Context())
		if r.Body, err = first.GetBody(); err != nil {
			return nil, err
		}
	}
}

// interrupted reports whether a server took the connection and then hung up or fell silent. Where nobody listens, the
// caller learns it at once.
func interrupted(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" || distrust(err) {
		return false
	}
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout() || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || strings.Contains(err.Error(), "http2: ")
}

package vitals

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
)

// requests counts the requests to the API server. Each retry is one.
type requests struct{ ended, failed atomic.Int64 }

// CountRequests wraps a transport to the API server. A nil Process counts nothing.
func (p *Process) CountRequests(next http.RoundTripper) http.RoundTripper {
	if p == nil {
		return next
	}
	return counted{&p.requests, next}
}

type counted struct {
	requests *requests
	next     http.RoundTripper
}

func (c counted) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := c.next.RoundTrip(req)
	if withdrawn := err != nil && errors.Is(req.Context().Err(), context.Canceled); withdrawn {
		return nil, err
	}
	c.requests.ended.Add(1)
	if err != nil || isFailure(resp.StatusCode) {
		c.requests.failed.Add(1)
	}
	return resp, err
}

// isFailure leaves out what a healthy agent is told all day, such as "not found" and "conflict".
func isFailure(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusTooManyRequests ||
		status >= http.StatusInternalServerError
}

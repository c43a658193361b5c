package cli

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestACallIsSentAgainOnlyIfThatCannotDoItTwice(t *testing.T) {
	hangUp := func(http.ResponseWriter) { panic(http.ErrAbortHandler) }
	status := func(code int) func(http.ResponseWriter) { return func(w http.ResponseWriter) { w.WriteHeader(code) } }
	for _, c := range []struct {
		method string
		mark   func(context.Context) context.Context
		first  func(http.ResponseWriter)
		want   int32
	}{
		{"GetJob", readOnly, hangUp, 2},
		{"ApplyJob", context.WithoutCancel, hangUp, 2},
		{"RestartJob", context.WithoutCancel, hangUp, 1},
		{"RestartJob", context.WithoutCancel, status(http.StatusServiceUnavailable), 2},
		{"RestartJob", context.WithoutCancel, status(http.StatusInternalServerError), 1},
	} {
		var calls atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); string(body) != "request" {
				t.Errorf("%s: the hub got %q", c.method, body)
			}
			if calls.Add(1) == 1 {
				c.first(w)
			}
		}))
		r, err := http.NewRequestWithContext(c.mark(t.Context()), http.MethodPost, server.URL+"/JobService/"+c.method, strings.NewReader("request"))
		if err != nil {
			t.Fatal(err)
		}
		if resp, err := (retrying{new(http.Transport)}).RoundTrip(r); err == nil {
			resp.Body.Close()
		}
		if server.Close(); calls.Load() != c.want {
			t.Errorf("%s: sent %d times, want %d", c.method, calls.Load(), c.want)
		}
	}
}

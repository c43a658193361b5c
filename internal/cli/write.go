package cli

import (
	"context"
	"errors"
	"net/http/httptrace"
	"os"
	"regexp"
	"strings"
	"sync/atomic"

	"connectrpc.com/connect/v2"
)

// unanswered is the error of a write that was sent and not answered: nobody here knows whether it was carried out.
type unanswered struct{ error }

func (u unanswered) Unwrap() error { return u.error }

func isUnanswered(err error) bool {
	_, ok := errors.AsType[unanswered](err)
	return ok
}

// writes watches over the calls that change something, so that a broken one is told from one that never began.
func writes(next connect.ClientFunc) connect.ClientFunc {
	return func(ctx context.Context, spec connect.Spec) (connect.ClientStream, error) {
		if spec.IdempotencyLevel == connect.IdempotencyNoSideEffects {
			return next(readOnly(ctx), spec)
		}
		if info, ok := connect.CallInfoForClientContext(ctx); ok {
			callerTrace(info.RequestHeader().Set)
		}
		w := new(write)
		var err error
		w.ClientStream, err = next(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { w.sent.Store(true) }}), spec)
		return w, err
	}
}

// callerTrace sets the headers by which the hub continues the caller's trace. CI systems and otel-cli name it in the environment.
func callerTrace(set func(key, value string)) {
	parent, state := os.Getenv("TRACEPARENT"), os.Getenv("TRACESTATE")
	if !traceParent.MatchString(parent) {
		return
	}
	set("traceparent", parent)
	if state != "" && !strings.ContainsFunc(state, func(r rune) bool { return r < ' ' || r > '~' }) {
		set("tracestate", state)
	}
}

var traceParent = regexp.MustCompile(`^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$`)

// write is such a call.
type write struct {
	connect.ClientStream
	sent atomic.Bool
}

// Send implements connect.ClientStream.
func (w *write) Send(msg any) error { return w.judge(w.ClientStream.Send(msg)) }

// Receive implements connect.ClientStream.
func (w *write) Receive(msg any) error { return w.judge(w.ClientStream.Receive(msg)) }

func (w *write) judge(err error) error {
	if call, ok := errors.AsType[*connect.Error](err); ok && !isAnswer(call) && w.sent.Load() {
		return unanswered{err}
	}
	return err
}

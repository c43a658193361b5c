package framework

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"
)

const (
	// Timeout is for a step that takes seconds on an idle machine.
	Timeout = 8 * time.Minute

	pollEvery    = time.Second
	worthLogging = 5 * time.Second
	cleanupTime  = time.Minute // kept back from the -timeout of go test, which runs no cleanup
)

// Poll calls check until it returns nil. After the limit, the error includes the last answer.
func Poll(ctx context.Context, limit time.Duration, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("not within %s", limit))
	defer cancel()
	var last error
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), last)
		case <-time.After(pollEvery):
		}
	}
}

// Context is t.Context, but it ends early enough to keep the logs, and it also works in cleanup functions.
func Context(t *testing.T) context.Context {
	deadline, ok := t.Deadline()
	if !ok || t.Context().Err() != nil {
		return context.WithoutCancel(t.Context())
	}
	ctx, cancel := context.WithDeadlineCause(t.Context(), deadline.Add(-cleanupTime), errors.New("the -timeout of go test is near"))
	t.Cleanup(cancel)
	return ctx
}

// Must ends the test on an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Eventually waits until check returns nil.
func Eventually(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	began := time.Now()
	if err := Poll(Context(t), Timeout, check); err != nil {
		t.Fatalf("waiting for %s: %v", what, err)
	}
	if took := time.Since(began); took > worthLogging {
		t.Logf("%s after %.0f s", what, took.Seconds())
	}
}

// Unless is the answer of a check: err, or else the message if ok is false.
func Unless(ok bool, err error, format string, args ...any) error {
	if ok || err != nil {
		return err
	}
	return fmt.Errorf(format, args...)
}

// During calls check again and again for a time, at least once.
func During(t *testing.T, d time.Duration, check func()) {
	t.Helper()
	end := time.Now().Add(d)
	for check(); time.Now().Before(end); check() {
		Pause(t, 2*pollEvery)
	}
}

// Pause lets a fault last. To wait for a result, use Eventually.
func Pause(t *testing.T, d time.Duration) {
	t.Helper()
	ctx := Context(t)
	select {
	case <-time.After(d):
	case <-ctx.Done():
		t.Fatal(context.Cause(ctx))
	}
}

// Undo returns a function that ends a fault. If the test does not call it, it is called when the test ends.
func Undo(t *testing.T, undo func()) func() {
	done := false
	once := func() {
		if !done {
			done = true
			undo()
		}
	}
	t.Cleanup(once)
	return once
}

package measure

import (
	"context"

	"github.com/waterwheel-io/waterwheel/e2e/bench/admin"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
)

// writer changes jobs through the admin API.
type writer struct {
	*admin.Client

	fleet *fleet
}

// Writers implements contest.System.
func (f *fleet) Writers(n int) (contest.Writer, error) { return f.writers(n) }

func (f *fleet) writers(n int) (*writer, error) {
	api, err := admin.Dial(f.hub.Dir, f.hub.Admin, n)
	if err != nil {
		return nil, err
	}
	return &writer{api, f}, nil
}

// Change implements contest.Writer.
func (w *writer) Change(ctx context.Context, caller, i int) error {
	return w.apply(ctx, caller, w.fleet.layout.Pick(i, w.fleet.clients))
}

func (w *writer) apply(ctx context.Context, caller, job int) error {
	return w.Apply(ctx, caller, w.fleet.changes.Request(job))
}

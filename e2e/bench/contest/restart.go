package contest

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// restart kills the server and starts it again at once, until all clients are back.
func (p Plan) restart(ctx context.Context, s System) error {
	killed := time.Now()
	if err := s.Kill(ctx); err != nil {
		return err
	}
	if err := s.Start(ctx); err != nil {
		return err
	}
	if err := s.Connect(ctx); err != nil {
		return err
	}
	p.Report("restart time", time.Since(killed).Seconds())
	return nil
}

// Backoff waits as the product's agent does before it connects again. failures counts the tries that failed since the
// connection was lost.
func Backoff(ctx context.Context, failures int) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(run.Backoff{Min: feed.ReconnectMin, Max: feed.ReconnectMax}.Next(failures, rand.Float64())):
		return nil
	}
}

package contest

import (
	"context"
	"sync/atomic"
	"time"
)

// writers has 256 callers change single values for a while, and counts the changes until the last of them is told.
func (p Plan) writers(ctx context.Context, s System) error {
	const callers = 256
	w, err := s.Writers(callers)
	if err != nil {
		return err
	}
	defer w.Close()
	var next atomic.Int64
	until := func(end time.Time) error {
		return Parallel(ctx, callers, func(ctx context.Context, caller int) error {
			for time.Now().Before(end) {
				if err := w.Change(ctx, caller, int(next.Add(1))); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := until(time.Now().Add(p.Effort / 10)); err != nil { // makes the connections
		return err
	}
	if _, err := s.Told().Settle(ctx); err != nil {
		return err
	}
	before, began := next.Load(), time.Now()
	if err := until(began.Add(p.Effort)); err != nil {
		return err
	}
	answered := time.Now()
	if _, err := s.Told().Settle(ctx); err != nil {
		return err
	}
	// A client may be told only the newest of what changed since it was told last. So the time of the last one counts.
	end := s.Told().Newest()
	if end.Before(answered) {
		end = answered
	}
	p.Report("writers rate", float64(next.Load()-before)/end.Sub(began).Seconds())
	return nil
}

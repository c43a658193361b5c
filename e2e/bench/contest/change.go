package contest

import (
	"context"
	"errors"
	"time"
)

// change has one writer change one value after another.
func (p Plan) change(ctx context.Context, s System) error {
	after, err := Changes(ctx, s, p.Effort)
	if err != nil {
		return err
	}
	p.Report("change p50", Quantile(after, .5))
	return nil
}

// warm is how many changes come before those that are measured.
const warm = 50

// Changes changes single values for a while. It returns how long after each change its client was told.
func Changes(ctx context.Context, s System, d time.Duration) ([]time.Duration, error) {
	w, err := s.Writers(1)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	n := 0
	for ; n < warm; n++ {
		if err := w.Change(ctx, 0, n); err != nil {
			return nil, err
		}
	}
	if _, err := s.Told().Settle(ctx); err != nil {
		return nil, err
	}
	for began := time.Now(); time.Since(began) < d; n++ {
		if err := w.Change(ctx, 0, n); err != nil {
			return nil, err
		}
	}
	after, err := s.Told().Settle(ctx)
	if err == nil && len(after) == 0 {
		err = errors.New("no client was told of a change")
	}
	return after, err
}

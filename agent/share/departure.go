package share

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink"
)

// OrderDeparture passes an order for the evicted pods of a run on to a place that has pods.
func (r *Runtime) OrderDeparture(ctx context.Context, run flink.Run, d flink.Departure) error {
	if p, ok := r.Place.(interface {
		OrderDeparture(context.Context, flink.Run, flink.Departure) error
	}); ok {
		return p.OrderDeparture(ctx, run, d)
	}
	return errors.ErrUnsupported
}

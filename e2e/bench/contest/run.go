package contest

import (
	"context"
	"fmt"
	"slices"
	"time"
)

type scenario struct {
	name string
	do   func(Plan, context.Context, System) error
}

// connected are the scenarios for a system whose clients are connected.
var connected = []scenario{
	{"change", Plan.change},
	{"writers", Plan.writers},
	{"resume", Plan.resume},
	{"restart", Plan.restart},
}

// Any tells whether something is wanted that Run measures.
func (p Plan) Any() bool {
	return slices.ContainsFunc(connected, func(s scenario) bool { return p.Wanted(s.name) })
}

// Run measures a system whose clients are connected.
func (p Plan) Run(ctx context.Context, s System) error {
	for _, one := range connected {
		if !p.Wanted(one.name) {
			continue
		}
		if _, err := s.Told().Settle(ctx); err != nil {
			return err
		}
		if err := one.do(p, ctx, s); err != nil {
			return fmt.Errorf("%s: %w", one.name, err)
		}
	}
	return nil
}

// Quantile is a quantile of times, in ms. It sorts them.
func Quantile(d []time.Duration, q float64) float64 {
	if len(d) == 0 {
		return 0
	}
	slices.Sort(d)
	return float64(d[int(float64(len(d)-1)*q)].Microseconds()) / 1000
}

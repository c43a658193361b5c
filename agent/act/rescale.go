package act

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Rescaler is a Flink that can change the parallelism of a running job. With any other, each rescale is a new run.
type Rescaler interface {
	CheckRescale(ctx context.Context, endpoint, jobID string, p flink.Program, present int32) (flink.RescaleCheck, error)
	WarmUpSlots(ctx context.Context, endpoint string, slots, number int32)
	Rescale(ctx context.Context, endpoint string, r flink.Rescaling) (done bool, err error)
}

// doRescale carries out the actions of a rescale in place.
func (d *Actor) doRescale(ctx context.Context, a plan.Action, seen flink.Observed, out *plan.Outcome) error {
	f, ok := d.flink.(Rescaler)
	if _, isCheck := a.(plan.CheckRescale); isCheck && !ok {
		out.Rescale = &flink.RescaleCheck{Obstacle: flink.RescaleCheckFailed}
		return nil
	}
	if !ok {
		return fmt.Errorf("action %T is not known", a)
	}
	switch a := a.(type) {
	case plan.CheckRescale:
		return at(seen, a.Run, func(e string) error {
			question := fmt.Sprint(a.Kind(), a.Present, a.Program.Parallelism) // the answer for another parallelism is of no use
			return d.await(ctx, a.Run, question, out, func(ctx context.Context) (plan.Outcome, error) {
				check, err := f.CheckRescale(ctx, e, a.Run.JobID(), a.Program, a.Present)
				return plan.Outcome{Rescale: &check}, err
			})
		})
	case plan.WarmUpSlots:
		return at(seen, a.Run, func(e string) error {
			return d.await(ctx, a.Run, fmt.Sprint(a.Kind(), a.Number), out, func(ctx context.Context) (plan.Outcome, error) {
				f.WarmUpSlots(ctx, e, a.Slots, a.Number)
				return plan.Outcome{}, nil
			})
		})
	case plan.RescaleJob:
		return at(seen, a.Run, func(e string) error {
			done, err := f.Rescale(ctx, e, a.Rescaling)
			if err == nil && !done {
				return errAtWork
			}
			return err
		})
	}
	return fmt.Errorf("action %T is not known", a)
}

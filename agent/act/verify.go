package act

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// verifier is a Flink that can verify the files of a snapshot. With any other, a stop takes a savepoint.
type verifier interface {
	Verify(ctx context.Context, endpoint, snapshot string, opensAll bool) (flink.Verified, error)
}

func (d *Actor) doVerify(ctx context.Context, a plan.VerifySnapshot, seen flink.Observed, out *plan.Outcome) error {
	question := a.Kind()
	if a.Named {
		question += a.Snapshot
	}
	return d.await(ctx, a.Run, question, out, func(ctx context.Context) (plan.Outcome, error) {
		verified, err := d.verify(ctx, seen, a.Run, a.Snapshot, true)
		return plan.Outcome{Verified: &verified}, err
	})
}

// verifyLast verifies the checkpoint that a job has just taken. A savepoint is the price of no answer, so it asks twice.
func (d *Actor) verifyLast(ctx context.Context, seen flink.Observed, run flink.Run, checkpoint string) flink.Verified {
	for range 2 {
		if got, err := d.verify(ctx, seen, run, checkpoint, false); err == nil {
			return got
		}
	}
	return flink.Verified{Unknown: flink.SwitchUnverified}
}

func (d *Actor) verify(ctx context.Context, seen flink.Observed, run flink.Run, snapshot string, opensAll bool) (got flink.Verified, err error) {
	f, ok := d.flink.(verifier)
	if !ok {
		return flink.Verified{Unknown: flink.SwitchUnverified}, nil
	}
	err = at(seen, run, func(e string) error {
		got, err = f.Verify(ctx, e, snapshot, opensAll)
		return err
	})
	return got, err
}

package act

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Fetcher is a Flink whose TaskManagers can fetch state ahead. With any other, each switch takes a savepoint.
type Fetcher interface {
	LastCheckpoint(ctx context.Context, endpoint, jobID, ask string) (flink.LastCheckpoint, error)
	// FetchAhead also returns the digests of the sinks of the job that was checked there. jobID names a job that runs there.
	FetchAhead(ctx context.Context, endpoint, checkpoint, jobID string) (flink.Fetched, []string, error)
}

// doFetch asks the job for a checkpoint, and the TaskManagers how far they are with it.
func (d *Actor) doFetch(ctx context.Context, a plan.FetchAhead, seen flink.Observed, out *plan.Outcome) error {
	f, ok := d.flink.(Fetcher)
	if !ok {
		out.Fetched = &flink.Fetched{Obstacle: flink.SwitchFetchFailed}
		return nil
	}
	return d.await(ctx, cmp.Or(a.From, a.Into), fmt.Sprint(a), out, func(ctx context.Context) (plan.Outcome, error) {
		fetched, err := d.fetch(ctx, f, a, seen)
		return plan.Outcome{Fetched: &fetched}, err
	})
}

func (d *Actor) fetch(ctx context.Context, f Fetcher, a plan.FetchAhead, seen flink.Observed) (got flink.Fetched, err error) {
	checkpoint := flink.LastCheckpoint{Path: a.Directory}
	if !a.From.IsZero() {
		err = at(seen, a.From, func(e string) error {
			checkpoint, err = f.LastCheckpoint(ctx, e, a.From.JobID(), a.Ask)
			return err
		})
	}
	if err != nil || checkpoint.Path == "" {
		return flink.Fetched{Obstacle: checkpoint.Obstacle}, err
	}
	// After its last checkpoint the job's output waits, so the files are verified while they are fetched.
	var verifying sync.WaitGroup
	var verified flink.Verified
	if a.Ask != flink.FetchNewest {
		verifying.Go(func() { verified = d.verifyLast(ctx, seen, a.From, checkpoint.Path) })
	}
	got, err = fetchInto(ctx, f, a, checkpoint, seen)
	verifying.Wait()
	got.Verified = cmp.Or(got.Verified, verified)
	return got, err
}

func fetchInto(ctx context.Context, f Fetcher, a plan.FetchAhead, checkpoint flink.LastCheckpoint, seen flink.Observed) (got flink.Fetched, err error) {
	if a.Into.IsZero() {
		return flink.Fetched{Checkpoint: true}, nil
	}
	running := ""
	if a.From == a.Into {
		running = a.From.JobID()
	}
	var commits []string
	err = at(seen, a.Into, func(e string) error {
		got, commits, err = f.FetchAhead(ctx, e, checkpoint.Path, running)
		return err
	})
	got.Checkpoint, got.PooledIDs = true, checkpoint.PooledIDs
	got.OtherSinks = slices.ContainsFunc(checkpoint.Commits, func(sink string) bool { return !slices.Contains(commits, sink) })
	return got, err
}

package act

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Limits of one attempt at ending a run's processes. The first outlasts the time that a process has to end by itself.
const (
	endLimit = 30 * time.Second
	endAgain = 3 * time.Second
)

// patience is how long an act waits for a program's main(). Its job, which may run elsewhere, is not looked after meanwhile.
const patience = 5 * time.Second

// Runtime brings runs up and down.
type Runtime interface {
	Ensure(ctx context.Context, l flink.Launch) error
	End(ctx context.Context, r flink.Run) error
}

// Flink is the REST side of one JobManager.
type Flink interface {
	Plan(ctx context.Context, endpoint string, p flink.Program, snapshot string) (flink.Graph, error)
	Submit(ctx context.Context, endpoint string, s flink.Submission) error
	Stop(ctx context.Context, endpoint, jobID, triggerID, directory string) error
	Cancel(ctx context.Context, endpoint, jobID string) error
	Fetching(ctx context.Context, endpoint string) string
}

// nativeStopper is a Flink that can also stop a job with a savepoint in the format of its state backend.
type nativeStopper interface {
	StopNative(ctx context.Context, endpoint, jobID, triggerID, directory string) error
}

// departureOrderer is a Runtime whose processes can be evicted.
type departureOrderer interface {
	OrderDeparture(ctx context.Context, r flink.Run, d flink.Departure) error
}

// Supplier brings the uploaded jars of a program to the JobManager of its run.
type Supplier interface {
	Supply(ctx context.Context, run flink.Run, endpoint string, p flink.Program) error
	// Fetching says what Supply does for a job; empty: nothing.
	Fetching(uid string) string
}

// Actor carries out actions. It may be used from many goroutines.
type Actor struct {
	runtime Runtime
	flink   Flink
	// Supplier is nil where no jar is uploaded. Set it before the first action.
	Supplier Supplier
	// Grantor is nil where all claims are granted. Set it before the first action.
	Grantor Grantor

	awaitsHub sync.Map // has the uid of each job that waits for its claims

	mu    sync.Mutex         // guards asked
	asked map[string]*asking // by job uid: what has a JobManager run main(), until its answer was taken
}

// New makes an Actor over its two ports.
func New(r Runtime, f Flink) *Actor { return &Actor{runtime: r, flink: f, asked: map[string]*asking{}} }

// Forget ends what was asked for a job that has left. Nobody takes the answer of a slow main() whose job was seen running.
func (d *Actor) Forget(uid string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if q := d.asked[uid]; q != nil {
		q.stop()
		delete(d.asked, uid)
	}
}

// Do carries out a. seen is the observation that a was decided on; it tells where REST is. What waits for main() may go on
// after Do has returned, until ctx ends: done again, it is the same act, and its answer comes then.
func (d *Actor) Do(ctx context.Context, a plan.Action, seen flink.Observed) plan.Outcome {
	var out plan.Outcome
	err := d.do(ctx, a, seen, &out)
	switch {
	case err == nil:
		return out
	case errors.Is(err, errAtWork):
		return plan.Outcome{AtWork: true, Fetching: out.Fetching}
	}
	if download, ok := errors.AsType[fetchingError](err); ok {
		return plan.Outcome{AtWork: true, Fetching: download.Fetching()}
	}
	out = plan.Outcome{Err: err.Error()}
	if r, ok := errors.AsType[*flink.Refusal](err); ok {
		out.Refusal = r
	} else if e, ok := errors.AsType[exceptionError](err); ok {
		out.Thrown = e.Thrown()
	}
	return out
}

// fetchingError is the answer of a Runtime that still downloads what a run needs.
type fetchingError interface {
	error
	Fetching() string
}

// exceptionError is an answer of a JobManager that can have an exception.
type exceptionError interface {
	error
	Thrown() *flink.Cause
}

func (d *Actor) do(ctx context.Context, a plan.Action, seen flink.Observed, out *plan.Outcome) error {
	switch a := a.(type) {
	case plan.EnsureRun:
		return d.runtime.Ensure(ctx, a.Launch)
	case plan.EndRun:
		limit := endLimit
		if a.Again {
			limit = endAgain
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return d.runtime.End(ctx, a.Run)
	case plan.OrderDeparture:
		if r, ok := d.runtime.(departureOrderer); ok {
			return r.OrderDeparture(ctx, a.Run, a.Departure)
		}
	case plan.Preflight:
		return at(seen, a.Run, func(e string) error {
			program := seated(a.Program, seen, a.Run)
			program.WarmUpFor = a.Run.JobID()
			err := d.await(ctx, a.Run, a.Kind(), out, func(ctx context.Context) (plan.Outcome, error) {
				if err := d.supply(ctx, a.Run, e, program); err != nil {
					return plan.Outcome{}, err
				}
				graph, err := d.flink.Plan(ctx, e, program, a.State)
				if len(graph.Vertices) == 0 && graph.Unread == "" {
					return plan.Outcome{}, err
				}
				checked := plan.Outcome{Graph: &graph}
				if wanted := graph.Claims; wanted != nil {
					graph.Claims = nil
					checked.Claims, err = d.claim(ctx, a.Run.UID, *wanted, program.Claims)
				}
				if program.Claims == flink.ClaimAtTrial {
					checked.Claims = nil
				}
				return checked, err
			})
			return d.fetching(ctx, a.Run, e, a.Program, out, err)
		})
	case plan.Submit:
		return at(seen, a.Run, func(e string) error {
			s := a.Submission
			s.Program = seated(s.Program, seen, a.Run)
			err := d.await(ctx, a.Run, a.Kind(), out, func(ctx context.Context) (plan.Outcome, error) {
				if err := d.supply(ctx, a.Run, e, s.Program); err != nil {
					return plan.Outcome{}, err
				}
				return d.submit(ctx, a.Run, e, s)
			})
			return d.fetching(ctx, a.Run, e, a.Submission.Program, out, err)
		})
	case plan.StopJob:
		stop := d.flink.Stop
		if f, ok := d.flink.(nativeStopper); ok && a.Native {
			stop = f.StopNative
		}
		return at(seen, a.Run, func(e string) error { return stop(ctx, e, a.JobID, a.TriggerID, a.Directory) })
	case plan.FetchAhead:
		return d.doFetch(ctx, a, seen, out)
	case plan.VerifySnapshot:
		return d.doVerify(ctx, a, seen, out)
	case plan.CancelJob:
		return at(seen, a.Run, func(e string) error { return d.flink.Cancel(ctx, e, a.JobID) })
	}
	return d.doRescale(ctx, a, seen, out)
}

// at calls f with the endpoint of a run's JobManager.
func at(seen flink.Observed, run flink.Run, f func(endpoint string) error) error {
	for _, r := range seen.Runs {
		if r.Run == run && r.Endpoint != "" {
			return f(r.Endpoint)
		}
	}
	return fmt.Errorf("run %s: its JobManager's address is not known", run)
}

// seated is a program with the place that its run has in a shared Flink, if it has one.
func seated(p flink.Program, seen flink.Observed, run flink.Run) flink.Program {
	for _, r := range seen.Runs {
		if r.Run == run && r.Shared != nil {
			p.Seat = &r.Shared.Seat
		}
	}
	return p
}

// fetching adds to an answer that has not come yet which jar the JobManager fetches.
func (d *Actor) fetching(ctx context.Context, run flink.Run, endpoint string, p flink.Program, out *plan.Outcome, err error) error {
	if _, waits := d.awaitsHub.Load(run.UID); waits {
		out.Fetching = waitsForHub
		return err
	}
	if !p.Fetched || !errors.Is(err, errAtWork) {
		return err
	}
	if d.Supplier != nil {
		out.Fetching = d.Supplier.Fetching(run.UID)
	}
	if out.Fetching == "" {
		out.Fetching = d.flink.Fetching(ctx, endpoint)
	}
	return err
}

func (d *Actor) supply(ctx context.Context, run flink.Run, endpoint string, p flink.Program) error {
	if d.Supplier == nil {
		return nil
	}
	return d.Supplier.Supply(ctx, run, endpoint, p)
}

// errAtWork says that main() has not come to its end yet.
var errAtWork = errors.New("main() is still running")

// asking is a request that is answered when main() is done.
type asking struct {
	run  flink.Run
	kind string
	stop context.CancelFunc
	done chan struct{}
	out  plan.Outcome // the answer, and its error; to be read once done is closed
	err  error
}

// await asks, or goes on waiting for the answer if that was asked already, for as long as patience lasts. A good answer goes into out.
func (d *Actor) await(ctx context.Context, run flink.Run, kind string, out *plan.Outcome, ask func(context.Context) (plan.Outcome, error)) error {
	d.mu.Lock()
	q := d.asked[run.UID]
	if q == nil || q.run != run || q.kind != kind {
		if q != nil {
			q.stop() // nobody waits for it any more
		}
		asked, stop := context.WithCancel(ctx)
		q = &asking{run: run, kind: kind, stop: stop, done: make(chan struct{})}
		d.asked[run.UID] = q
		go func() {
			defer stop()
			q.out, q.err = ask(asked)
			close(q.done)
		}()
	}
	d.mu.Unlock()
	limit := time.NewTimer(patience)
	defer limit.Stop()
	select {
	case <-limit.C:
		return errAtWork
	case <-q.done:
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.asked[run.UID] == q {
		delete(d.asked, run.UID)
	}
	*out = q.out
	return q.err
}

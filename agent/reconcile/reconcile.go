package reconcile

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/failures"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Limits of the loop.
const (
	maxPasses  = 32               // at once, but for those that are slow or end a run
	slowPass   = 5 * time.Second  // then a pass makes room for another
	maxEnds    = 64               // runs that are ended at once: that is mostly waiting for processes to go
	resync     = time.Minute      // a job is looked at at least this often, with no event at all
	errorMin   = time.Second      // between looks while looking fails
	errorMax   = 30 * time.Second //
	tellAt     = 2                // passes in a row that failed: one alone is an agent that begins, or a hiccup
	blindLimit = 15 * time.Second // a job that cannot be looked at for so long says so
	saveLimit  = 10 * time.Second // for putting an act's answer on record while stopping
	soonEnough = 10 * time.Millisecond
)

// Config is what a Reconciler works with.
type Config struct {
	Store   Store
	Observe func(context.Context, flink.Order, plan.Memory) (flink.Observed, error)
	Act     func(context.Context, plan.Action, flink.Observed) plan.Outcome
	// Held reports whether a person holds a job now; nil: nobody can here.
	Held func(uid string) bool
	// Collect removes what is left of a job's runs that are gone, but for those to keep. With none to keep it is an error
	// while anything of the job is left, but for runs that live on.
	Collect func(ctx context.Context, uid string, keep []flink.Run) error
	// Reserve lowers the CPU that one run of a job reserves, or none, and raises that of the others; nil: the place reserves none.
	Reserve func(ctx context.Context, uid string, lowered flink.Run) error
	// Show takes the newest status for people at the place, just before the memory that belongs to it is saved: a store
	// that keeps both in one object writes once. It may not block. nil: nobody looks.
	Show func(uid string, s flink.Status)
	// Report takes the newest status of a job. An error means that what the hub must not miss is not on record yet.
	Report func(ctx context.Context, order flink.Order, s flink.Status) error
	// Failed takes the failures of a job that has any, before each Report. It may not block. nil: nobody does.
	Failed func(uid string, log flink.FailureLog)
	// Left is called when a job is not on record any more, while nothing else looks at it, and again as long as it
	// is woken all the same.
	Left func(uid string)
	// StateRoot is where the state of a tenant's jobs goes that name no root of their own.
	StateRoot func(tenant string) string
	// Keeper looks after the snapshots of jobs that run; nil: nobody does.
	Keeper Keeper
	// WithFindings adds to a status what is wrong with the rows of its run; nil: nothing is measured.
	WithFindings func(uid string, s flink.Status) flink.Status
	// WindowOpens is when the cluster's owner next allows what can wait; zero, or nil: now.
	WindowOpens func(now time.Time) time.Time
	// Tune decides what the agent changes of a job by itself; nil: nothing.
	Tune    func(o flink.Order, seen flink.Observed, m plan.Memory, now time.Time) flink.Tuning
	Metrics *telemetry.Agent
	Logger  *slog.Logger
}

// Keeper looks after the snapshots of jobs that run.
type Keeper interface {
	// Look does the next thing for a job whose current run works, or of which a run stands by, and says when to look again.
	// Nothing else is done for the job meanwhile.
	Look(ctx context.Context, o flink.Order, m plan.Memory, seen flink.Observed) time.Time
	// Inventory is what is known to lie in a job's state storage.
	Inventory(uid string) flink.Inventory
}

// examiner is a Keeper that finds out whether a job fails for a damaged snapshot, before its run is ended.
type examiner interface {
	Examine(ctx context.Context, o flink.Order, p plan.Plan, seen flink.Observed)
}

// Reconciler looks after every job on record, each in a goroutine of its own.
type Reconciler struct {
	cfg    Config
	passes *run.Pool
	ends   chan struct{} // one element per run that is being ended
	more   chan struct{} // fresh is not empty; size 1

	claims claims
	turns  turns
	starts starts

	mu    sync.Mutex               // guards jobs and fresh
	jobs  map[string]chan struct{} // wake signal of each job that is looked after, or about to be
	fresh []string                 // jobs whose loop is not started yet
}

// New makes a Reconciler; Run starts it.
func New(cfg Config) *Reconciler {
	return &Reconciler{
		cfg: cfg, passes: run.NewPool(maxPasses, slowPass), ends: make(chan struct{}, maxEnds),
		more: make(chan struct{}, 1), jobs: map[string]chan struct{}{},
	}
}

// Run looks after the jobs on record, and those that Wake names, until ctx ends.
// It returns when no pass is under way any more.
func (r *Reconciler) Run(ctx context.Context) error {
	uids, err := r.cfg.Store.Jobs(ctx)
	if err != nil {
		return fmt.Errorf("list recorded jobs: %w", err)
	}
	for _, uid := range uids {
		r.Wake(uid)
	}
	var loops sync.WaitGroup
	defer loops.Wait()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-r.more:
		}
		for uid, wake := range r.takeFresh() {
			loops.Go(func() { r.look(ctx, uid, wake) })
		}
	}
}

// Wake has a job looked at soon. It never blocks and may be called from any
// goroutine, before Run and after it too.
func (r *Reconciler) Wake(uid string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	wake, ok := r.jobs[uid]
	if !ok {
		wake = make(chan struct{}, 1)
		r.jobs[uid] = wake
		r.fresh = append(r.fresh, uid)
		signal(r.more)
	}
	signal(wake)
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (r *Reconciler) takeFresh() map[string]chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	fresh := make(map[string]chan struct{}, len(r.fresh))
	for _, uid := range r.fresh {
		fresh[uid] = r.jobs[uid]
	}
	r.fresh = nil
	return fresh
}

// look is the loop of one job.
func (r *Reconciler) look(ctx context.Context, uid string, wake chan struct{}) {
	log := r.cfg.Logger.With(telemetry.KeyUID, uid)
	j := &job{uid: uid, log: log}
	timer := time.NewTimer(resync)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-timer.C:
		}
		var err error
		if j.leavePool, err = r.passes.Enter(ctx); err != nil {
			return
		}
		next, known, err := r.pass(ctx, j)
		j.leavePool()
		if err == nil && !known {
			// Before the place is given up: after it, this could undo what the next loop of the same job does.
			r.claims.set(uid, "", 0)
			r.turns.set(uid, 0, plan.Memory{}, nil)
			r.starts.forget(uid)
			r.cfg.Left(uid)
			if r.leave(uid, wake) {
				return
			}
		}
		timer.Reset(r.pause(j, next, err))
	}
}

// leave ends the loop of a job that is not on record, unless it was woken meanwhile.
func (r *Reconciler) leave(uid string, wake chan struct{}) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(wake) > 0 {
		return false
	}
	delete(r.jobs, uid)
	return true
}

// pause is how long to wait for the next look that no event asks for.
func (r *Reconciler) pause(j *job, next time.Time, err error) time.Duration {
	if err == nil {
		if j.errors >= tellAt {
			j.log.Info("job can be observed again")
		}
		j.errors = 0
		if next.IsZero() {
			return resync
		}
		return min(max(time.Until(next), soonEnough), resync)
	}
	j.errors++
	if j.errors == tellAt || j.errors%20 == 0 {
		j.log.Warn("job cannot be observed", telemetry.KeyAttempt, j.errors, telemetry.Err(err))
	}
	return min(errorMin<<min(j.errors-1, 10), errorMax)
}

// job is what the loop of one job remembers between passes; all of it can be lost.
type job struct {
	uid          string
	log          *slog.Logger
	leavePool    func()    // gives up the place of the pass under way
	errors       int       // passes in a row that failed
	blind        time.Time // since when it cannot be looked at; zero: it can
	situation    plan.Situation
	state        flink.JobState
	stacks       failures.Stacks
	cannotResize bool  // the last try to reserve CPU has failed
	restart      int32 // of its order, also if that restart is not in force
}

package reconcile

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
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

// pass looks at a job once, and does at most one thing. known is false when the job is not on record.
func (r *Reconciler) pass(ctx context.Context, j *job) (next time.Time, known bool, err error) {
	rec, ok, err := r.cfg.Store.Load(ctx, j.uid)
	if err != nil {
		return time.Time{}, true, fmt.Errorf("load record: %w", err)
	}
	if !ok {
		return time.Time{}, false, nil
	}
	opens := r.windowOpens()
	order := plan.InForce(r.effective(rec.Order), rec.Memory, !opens.IsZero())
	j.restart = rec.Order.Restart
	turn := r.turns.turn(j.uid) // before the look: that then counts the room of each job that has begun
	seen, err := r.cfg.Observe(ctx, order, rec.Memory)
	if err != nil {
		r.starts.forget(j.uid) // it must not keep its place in the line
		if ctx.Err() == nil {
			err = errors.Join(err, r.unseen(ctx, j, rec.Memory, order, seen, err))
		}
		return time.Time{}, true, err
	}
	j.blind = time.Time{}
	seen.Room.MemoryUsed += r.claims.others(j.uid, seen.Room.Place)
	seen.Turn, seen.WindowOpens = turn, opens
	excused := rec.Memory.Excused(seen)
	memory := r.tuned(order, excused, rec.Memory)
	p := plan.Next(order, seen, memory, time.Now())
	if cores := seen.Room.Cores; cores > 0 && beginsRun(memory, p) && !r.starts.take(j.uid, order.Priority(), cores, time.Now()) {
		seen.OthersStartFirst = true
		p = plan.Next(order, seen, memory, time.Now())
	}
	r.starts.set(j.uid, order.Priority(), p, time.Now())
	if p.Gone { // only once nothing is left of it, and the hub is not told before
		if err := r.cfg.Collect(ctx, j.uid, nil); err != nil {
			seen.Remains = err.Error()
			p = plan.Next(order, seen, memory, time.Now())
		}
	}
	if p.Situation != plan.StaleObservation && p.Situation != plan.Unseen {
		r.claims.set(j.uid, seen.Room.Place, claim(p, seen.Runs))
		r.turns.set(j.uid, order.Priority(), p.Memory, seen.Runs)
	}
	if e, ok := r.cfg.Keeper.(examiner); ok {
		e.Examine(ctx, order, p, seen)
	}
	if r.cfg.Keeper != nil {
		p.Status.Inventory = r.cfg.Keeper.Inventory(j.uid)
	}
	if r.cfg.WithFindings != nil {
		p.Status = r.cfg.WithFindings(j.uid, p.Status)
	}
	p.Status.RecordedRestart = j.restart
	p.Memory.FailureLog = j.countObservedFailures(order, memory, excused)
	r.cfg.Metrics.Passes.Inc(string(p.Situation))
	r.changed(j, order, p)
	if r.cfg.Show != nil {
		r.cfg.Show(j.uid, p.Status)
	}
	if err := r.record(ctx, j.uid, rec.Memory, p); err != nil {
		return time.Time{}, true, err
	}
	r.reserve(ctx, j, p, seen)
	r.reportFailures(j, p.Memory)
	if err := r.cfg.Report(ctx, order, p.Status); err != nil {
		return time.Time{}, true, err
	}
	next = r.nextLook(order, p)
	switch {
	case p.Gone:
		return p.RequeueAt, true, r.forget(ctx, j.uid)
	case p.Action != nil:
		return p.RequeueAt, true, r.act(ctx, j, order, p, seen)
	case seen.Hold == nil && seen.Remains == "" && p.Situation != plan.Unseen:
		if err := r.cfg.Collect(ctx, j.uid, named(p.Memory)); err != nil {
			return time.Time{}, true, fmt.Errorf("remove old runs: %w", err)
		}
		if r.cfg.Keeper != nil && (calm(p) || p.Situation == plan.Standby) {
			if at := r.cfg.Keeper.Look(ctx, order, p.Memory, seen); at.Before(next) {
				return at, true, nil
			}
		}
	}
	return next, true, nil
}

func (r *Reconciler) windowOpens() time.Time {
	if r.cfg.WindowOpens == nil {
		return time.Time{}
	}
	return r.cfg.WindowOpens(time.Now())
}

// calm reports whether a job runs, and nothing is about to change that.
func calm(p plan.Plan) bool {
	c := p.Memory.Current
	return p.Status.State == flink.Running && p.Memory.Next == nil && c != nil && c.End == nil && c.Phase == plan.PhaseProven && c.StopTrigger == ""
}

// unseen tells of a job that cannot be looked at: what was said of it last may not be true any more. A short while is not told.
func (r *Reconciler) unseen(ctx context.Context, j *job, m plan.Memory, order flink.Order, seen flink.Observed, why error) error {
	now := time.Now()
	if j.blind.IsZero() {
		j.blind = now
	}
	if now.Sub(j.blind) < blindLimit {
		return nil
	}
	seen.At, seen.Blind = now, why.Error()
	p := plan.Next(order, seen, m, now)
	p.Status.RecordedRestart = j.restart
	r.cfg.Metrics.Passes.Inc(string(p.Situation))
	r.changed(j, order, p)
	if r.cfg.Show != nil {
		r.cfg.Show(j.uid, p.Status)
	}
	if err := r.record(ctx, j.uid, m, p); err != nil {
		return err
	}
	if err := r.cfg.Report(ctx, order, p.Status); err != nil || !p.Gone {
		return err
	}
	return r.forget(ctx, j.uid)
}

// forget takes a job off the record that is deleted and gone.
func (r *Reconciler) forget(ctx context.Context, uid string) error {
	if err := r.cfg.Store.Remove(ctx, uid); err != nil {
		return fmt.Errorf("remove the record of a deleted job: %w", err)
	}
	return nil
}

// named are the runs that a memory names, the current one first.
func named(m plan.Memory) []flink.Run {
	var runs []flink.Run
	for _, rec := range []*plan.RunRecord{m.Current, m.Next, m.Previous} {
		if rec != nil {
			runs = append(runs, rec.Run)
		}
	}
	return runs
}

// effective is the order with this place's defaults. Overrides of heal and autoscale come in here.
func (r *Reconciler) effective(o flink.Order) flink.Order {
	if o.Spec.StateStorage.Root == "" {
		o.Spec.StateStorage.Root = r.cfg.StateRoot(o.Tenant)
	}
	o.Fallback = o.Fallback.WithSpecs(func(s flink.Spec) flink.Spec {
		if s.StateStorage.Root == "" {
			s.StateStorage.Root = r.cfg.StateRoot(o.Tenant)
		}
		return s
	})
	o.Requests = slices.Clone(o.Requests)
	for i, q := range o.Requests {
		if q.Spec != nil && q.Spec.StateStorage.Root == "" {
			spec := q.Spec.Clone()
			spec.StateStorage.Root = r.cfg.StateRoot(o.Tenant)
			o.Requests[i].Spec = &spec
		}
	}
	return o
}

// record puts what is decided on record, before it is done.
func (r *Reconciler) record(ctx context.Context, uid string, old plan.Memory, p plan.Plan) error {
	if wordsAlone(old, p) {
		if err := r.cfg.Store.NoteMemory(ctx, uid, p.Memory); err != nil {
			return fmt.Errorf("save memory: %w", err)
		}
		return nil
	}
	return r.save(ctx, uid, old, p.Memory)
}

// wordsAlone reports whether a plan changes nothing at the place and remembers nothing new but what was said, and since
// when processes wait: the words are shown within a second, and their record goes with that.
func wordsAlone(old plan.Memory, p plan.Plan) bool {
	if _, checks := p.Action.(plan.Preflight); p.Action != nil && !checks || reflect.DeepEqual(old, p.Memory) {
		return false
	}
	m := p.Memory
	old.Said = m.Said
	old.Current, old.Next = waitingAs(old.Current, m.Current), waitingAs(old.Next, m.Next)
	return reflect.DeepEqual(old, m)
}

// waitingAs is a record of a run that says of its waiting what another of that run says.
func waitingAs(old, now *plan.RunRecord) *plan.RunRecord {
	if old == nil || now == nil || old.Run != now.Run {
		return old
	}
	same := *old
	same.Waiting, same.WorksSince = now.Waiting, now.WorksSince
	return &same
}

// save puts the memory on record, if there is anything new in it.
func (r *Reconciler) save(ctx context.Context, uid string, old, m plan.Memory) error {
	if reflect.DeepEqual(old, m) {
		return nil
	}
	if err := r.cfg.Store.SaveMemory(ctx, uid, m); err != nil {
		return fmt.Errorf("save memory: %w", err)
	}
	return nil
}

// act carries out the plan's action and puts its answer on record, also while stopping.
func (r *Reconciler) act(ctx context.Context, j *job, order flink.Order, p plan.Plan, seen flink.Observed) error {
	start := time.Now()
	out, done := r.carryOut(ctx, j, p.Action, seen)
	if !done {
		return nil
	}
	outcome := "ok"
	switch {
	case out.AtWork:
		outcome = "in progress"
	case out.Refusal != nil:
		outcome = "refused"
	case out.Err != "":
		outcome = "error"
	}
	r.cfg.Metrics.Acts.Inc(p.Action.Kind(), outcome)
	j.log.Debug("acted", telemetry.KeyAction, p.Action.Kind(), telemetry.KeyOutcome, outcome,
		telemetry.KeyTook, time.Since(start), telemetry.KeyError, out.Err)
	if ctx.Err() != nil && out.Err != "" {
		return nil // interrupted: the answer says nothing
	}
	keep, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveLimit)
	defer cancel()
	noted := plan.Note(p.Memory, p.Action, out, time.Now())
	noted.FailureLog = j.countFailedStart(order, p, out)
	if out.Err != "" || ctx.Err() != nil { // at the end, no record follows
		return r.save(keep, j.uid, p.Memory, noted)
	}
	// That an act went well is seen again, or the act is done again, which leaves the same: it waits for the next record.
	if err := r.cfg.Store.NoteMemory(keep, j.uid, noted); err != nil {
		return fmt.Errorf("save the result of the action: %w", err)
	}
	return nil
}

// carryOut does what a plan says; done is false when it did not begin to. While a run is ended another pass may have this
// one's place: processes on a dead node do not go, and jobs that wait for such must not keep others from being looked after.
func (r *Reconciler) carryOut(ctx context.Context, j *job, a plan.Action, seen flink.Observed) (out plan.Outcome, done bool) {
	if _, ends := a.(plan.EndRun); ends {
		j.leavePool()
		select {
		case r.ends <- struct{}{}:
		case <-ctx.Done():
			return plan.Outcome{}, false
		}
		defer func() { <-r.ends }()
	}
	if r.cfg.Held != nil && r.cfg.Held(j.uid) { // since it was looked at
		return plan.Outcome{}, false
	}
	return r.cfg.Act(ctx, a, seen), true
}

// changed logs a change of situation or state.
func (r *Reconciler) changed(j *job, o flink.Order, p plan.Plan) {
	if j.situation == p.Situation && j.state == p.Status.State {
		return
	}
	j.situation, j.state = p.Situation, p.Status.State
	j.log.Info("situation changed", telemetry.KeyJob, o.Tenant+"/"+o.Name, telemetry.KeySituation, p.Situation,
		"state", p.Status.State, telemetry.KeyGeneration, o.Generation, telemetry.KeyRun, p.Status.Run, "message", p.Status.Message)
}

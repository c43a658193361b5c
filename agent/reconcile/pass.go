package reconcile

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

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

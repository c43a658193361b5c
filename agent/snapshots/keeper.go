package snapshots

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Rhythms.
const (
	readEvery  = time.Hour        // the state storage, when nothing happens
	judgeEvery = 10 * time.Second // what is needed of it changes with the job
	calmAfter  = 30 * time.Second // a run that begins has other things to do until its first checkpoint
	pollEvery  = time.Second      // a savepoint that is being taken
)

// retries are the pauses after something failed.
var retries = run.Backoff{Min: 10 * time.Second, Max: 10 * time.Minute}

// Flink is what a run's JobManager does for its snapshots.
type Flink interface {
	Stored(ctx context.Context, endpoint, directory string) (stored []flink.Stored, more int32, err error)
	Delete(ctx context.Context, endpoint, directory string, names []string) error
	Copy(ctx context.Context, endpoint, from, to string) (done bool, err error)
	Save(ctx context.Context, endpoint, jobID, triggerID, directory string) error
	Saved(ctx context.Context, endpoint, jobID, triggerID string) (flink.Trigger, error)
}

// Keeper looks after the snapshots of all jobs. Its methods may be called from many goroutines, for one job by one at a time.
type Keeper struct {
	// CutOff says since when the orders may be out of date; zero: they are up to date. Set it before the first call.
	CutOff func() time.Time

	flink    Flink
	scrubber scrubber // nil: this Flink is none
	orders   func(context.Context) ([]flink.Order, error)
	log      *slog.Logger

	mu   sync.Mutex // guards jobs
	jobs map[string]*job
}

// New makes a Keeper. orders are those of all jobs here: one may start from a snapshot of another.
func New(f Flink, orders func(context.Context) ([]flink.Order, error), log *slog.Logger) *Keeper {
	s, _ := f.(scrubber)
	return &Keeper{CutOff: func() time.Time { return time.Time{} }, flink: f, scrubber: s, orders: orders, log: log, jobs: map[string]*job{}}
}

// job is what is known of one job's snapshots.
type job struct {
	when     situation // that was last looked at
	nextAt   time.Time // for the same situation
	readAt   time.Time // of the state storage; zero: it is to be read
	stored   []flink.Stored
	more     int32
	size     size
	sweep    sweep
	deletion deletion
	turns    turns
	saving   *saving
	taken    []string // the last that were asked for: their storage may be another one by now
	copied   []string // requests for a copy that are done
	results  results
	surveyed string         // the last request to stand by
	watch    failover.Watch // of the term that it names
	failures int            // in a row

	health    health
	scrubbing *scrubbing
	examined  examination
	renewal   renewal

	mu        sync.Mutex // guards inventory
	inventory flink.Inventory
}

// situation is what has to change for there to be something to do before its time.
type situation struct {
	run      flink.Run
	own      bool // the run has completed a snapshot
	rules    flink.Snapshots
	requests string
}

func situationOf(o flink.Order, m plan.Memory) situation {
	s := situation{run: m.Current.Run, own: m.Snapshot.Run == m.Current.Run, rules: o.Spec.Snapshots}
	for _, r := range o.Requests {
		s.requests += r.ID + " " + r.Target + "\n"
	}
	return s
}

// saving is a savepoint that is being taken.
type saving struct {
	name, trigger string
	run           flink.Run
}

// Inventory is what is known to lie in a job's state storage.
func (k *Keeper) Inventory(uid string) flink.Inventory {
	j := k.job(uid)
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.inventory
}

// Forget drops what is known of a job that is not here any more.
func (k *Keeper) Forget(uid string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.jobs, uid)
}

func (k *Keeper) job(uid string) *job {
	k.mu.Lock()
	defer k.mu.Unlock()
	j := k.jobs[uid]
	if j == nil {
		j = new(job)
		k.jobs[uid] = j
	}
	return j
}

// Look does the next thing for the snapshots of a job whose current run works and is not about to be replaced, or of which a run
// stands by. It says when to look again.
func (k *Keeper) Look(ctx context.Context, o flink.Order, m plan.Memory, seen flink.Observed) time.Time {
	if m.Next != nil {
		if r := k.toExportPlain(o); r != nil {
			return k.exportPlain(ctx, *r, m.Next, seen)
		}
		return k.survey(ctx, o, m, seen)
	}
	j, when, now := k.job(o.UID), situationOf(o, m), time.Now()
	j.watch = failover.Watch{}
	if j.when != when {
		if j.when.run != when.run || j.when.requests != when.requests {
			j.readAt = time.Time{}
			j.turns = turns{}
			j.deletion.retryAt = time.Time{}
		}
		if j.when.requests != when.requests && pruneID(o.Requests) != "" {
			j.sweep.at = time.Time{}
		}
		if j.when.run != when.run {
			j.scrubbing, j.health.repair, j.health.run = nil, repair{}, flink.Run{}
		}
		if j.when.requests != when.requests && j.awaitsSavepoint(o.Requests) { // a person's way to have all files checked now
			j.health.checkAt = time.Time{}
			j.health.expireOlder()
		}
		j.when, j.nextAt, j.failures = when, now, 0
	}
	if begins := m.Current.PhaseSince.Add(calmAfter); !when.own && when.requests == "" && now.Before(begins) {
		return begins
	}
	endpoint := endpointOf(seen, m.Current.Run)
	if endpoint == "" || now.Before(j.nextAt) {
		return j.nextAt
	}
	trouble, err := k.step(ctx, j, o, m, seen, now)
	switch {
	case ctx.Err() != nil:
		return now
	case err != nil:
		j.nextAt = now.Add(retries.Next(j.failures, 0.5))
		j.failures++
		trouble = fmt.Sprintf("%s. Next try at %s", sentence(err), j.nextAt.UTC().Format("15:04:05Z"))
		k.log.Info("snapshots are not looked after", telemetry.KeyJob, o.Tenant+"/"+o.Name, telemetry.KeyAttempt, j.failures, telemetry.Err(err))
	case j.isBusy() || j.readAt.IsZero() || k.toCopy(j, o, now) != nil:
		j.nextAt = now.Add(pollEvery)
	default:
		j.failures, j.nextAt = 0, now.Add(judgeEvery)
	}
	j.tell(forJob(cmp.Or(trouble, j.health.repair.trouble, j.renewal.trouble, j.deletion.problem, j.sweep.trouble), o.Name))
	return j.nextAt
}

// step does one thing at most. trouble is why something that is wanted is not done, and will not be.
func (k *Keeper) step(ctx context.Context, j *job, o flink.Order, m plan.Memory, seen flink.Observed, now time.Time) (trouble string, err error) {
	c, endpoint := m.Current, endpointOf(seen, m.Current.Run)
	directory := directoryOf(o, c)
	if s := j.saving; s != nil {
		done, err := k.saved(ctx, j, endpoint, c.Run)
		if err = j.noteSavepoint(s.name, err, now); !done || err != nil {
			return "", j.turns.noteResult(choreSave, err)
		}
	}
	if isRepairing := k.scrubNewest(ctx, j, o, c, endpoint) && j.scrubbing == nil; isRepairing {
		return "", nil
	}
	j.results.retain(o.Requests, now)
	o.Requests = slices.DeleteFunc(slices.Clone(o.Requests), j.over)
	w, err := k.readAndDecide(ctx, j, o, m, endpoint, now)
	if err != nil {
		return "", err
	}
	j.stored = w.Stored
	next := j.turns.next(w)
	if !w.isChecking {
		j.results.note(o.Requests, w.Results)
		j.deletion.forgetAllBut(w.Delete)
		j.turns.begin(next)
	}
	if next.isHousekeeping() { // It can go on for long, and the listing that it begins with may have a new savepoint.
		j.publishListing()
	}
	switch next {
	case choreSave:
		err = j.noteSavepoint(w.Take, k.save(ctx, j, endpoint, directory, saving{name: w.Take, run: c.Run}), now)
	case choreExport:
		err = k.copy(ctx, j, o.Name, *k.toCopy(j, o, now), c, seen)
	case choreDelete:
		k.delete(ctx, j, o, endpoint, directory, w.deletable)
	case choreSweep:
		k.sweep(ctx, j, o, endpoint, directory)
	case choreNone:
	}
	return w.Denied, j.turns.noteResult(next, err)
}

// readAndDecide reads the state storage and checks its snapshots where the last results are too old for the next step.
func (k *Keeper) readAndDecide(ctx context.Context, j *job, o flink.Order, m plan.Memory, endpoint string, now time.Time) (work, error) {
	w, err := k.findWork(ctx, j, o, m, now)
	if err != nil {
		return w, err
	}
	reads := now.Sub(j.readAt) >= readEvery || j.turns.next(w).isHousekeeping() // never delete by an old list: another cluster may have the job now
	if reads {
		if err := k.list(ctx, j, endpoint, directoryOf(o, m.Current)); err != nil {
			return w, fmt.Errorf("the state storage cannot be read: %w", err)
		}
		j.readAt = now
		j.deletion.noteListing(j.stored, now)
	}
	if checks := j.scrubbing == nil && k.scrubOlder(ctx, j, o, m.Current.Run, endpoint); !checks && !reads {
		return w, nil
	}
	w, err = k.findWork(ctx, j, o, m, now)
	if !reads { // The check may have made a part deletable, which needs a new list too.
		w.deletable = nil
		w.Sweep = false
	}
	return w, err
}

func (k *Keeper) findWork(ctx context.Context, j *job, o flink.Order, m plan.Memory, now time.Time) (work, error) {
	s, err := k.decide(ctx, j, o, m, now)
	return work{
		Step: s, hasExport: k.toCopy(j, o, now) != nil, deletable: j.deletion.batch(s.Delete, o.Requests, now), isChecking: j.scrubbing != nil,
	}, err
}

// directoryOf is the job's directory in the state storage of a run.
func directoryOf(o flink.Order, c *plan.RunRecord) string {
	return strings.TrimSuffix(config.DirsOf(c.Spec, o.Tenant, c.Run, c.Entropy).Savepoints, "/savepoints")
}

// decide gathers the facts for retain.Next.
func (k *Keeper) decide(ctx context.Context, j *job, o flink.Order, m plan.Memory, now time.Time) (s retain.Step, err error) {
	c := m.Current
	facts := retain.Facts{
		Order: o, Run: c.Run, Runs: remembered(m), Since: c.PhaseSince, Own: j.when.own, Stored: j.stored, More: j.more,
		Scattered: c.Entropy != "", Now: now, Released: j.size.released, SweptAt: j.sweep.at,
		Shares: j.health.newest.Shares, Damaged: j.health.newest.Covers(m.Snapshot.Path), RetryAt: j.renewal.retryAt,
		OnTrial: m.LacksStableSnapshot(),
	}
	if facts.Names, err = names(m, o); err != nil {
		return s, err
	}
	if s = retain.Next(facts); len(s.Delete) == 0 && !s.Sweep { // the rest only spares more
		return s, nil
	}
	facts.CutOff = k.CutOff()
	others, err := k.orders(ctx)
	if err != nil {
		return s, fmt.Errorf("read the orders of all jobs: %w", err)
	}
	if facts.Names, err = names(m, o, others...); err != nil {
		return s, err
	}
	return retain.Next(facts), nil
}

// isBusy reports whether the JobManager works on something that is to be asked for again soon.
func (j *job) isBusy() bool {
	return j.saving != nil || j.scrubbing != nil || j.health.repair.step != repairNone
}

func (j *job) awaitsSavepoint(requests []flink.Request) bool {
	return slices.ContainsFunc(requests, func(r flink.Request) bool { return r.Verb == flink.TakeSnapshot && !j.over(r) })
}

// over reports whether a request must not be carried out again.
func (j *job) over(r flink.Request) bool {
	return slices.Contains(j.copied, r.ID) || j.results.final(r.ID) ||
		slices.ContainsFunc(j.taken, func(name string) bool { return strings.HasSuffix(name, "-"+r.ID) })
}

// save triggers a savepoint. Its id follows from its name and from how often it failed, so that it is not taken twice.
func (k *Keeper) save(ctx context.Context, j *job, endpoint, directory string, s saving) error {
	save, failures := k.flink.Save, j.failures
	if retain.IsIndependent(s.name) {
		failures = j.renewal.failures
		if j.health.run == s.run && j.health.isNativeEnough {
			save = k.scrubber.SaveNative
		}
	}
	s.trigger = s.run.TriggerID(s.name, failures)
	j.saving = &s
	if err := save(ctx, endpoint, s.run.JobID(), s.trigger, directory+"/"+s.name); err != nil {
		j.saving = nil
		return fmt.Errorf("savepoint %s cannot be taken: %w", s.name, err)
	}
	return nil
}

// saved looks for the end of the savepoint that is being taken.
func (k *Keeper) saved(ctx context.Context, j *job, endpoint string, current flink.Run) (done bool, err error) {
	s := j.saving
	if s.run != current { // it ended with its run
		j.saving, j.readAt = nil, time.Time{}
		return true, nil
	}
	t, err := k.flink.Saved(ctx, endpoint, s.run.JobID(), s.trigger)
	if err == nil && !t.Completed {
		return false, nil
	}
	j.saving, j.readAt = nil, time.Time{}
	if err == nil && t.Failure != nil {
		err = errors.New(t.Failure.String())
	}
	if err != nil {
		return true, fmt.Errorf("savepoint %s failed: %w", s.name, err)
	}
	j.taken = append(j.taken[max(0, len(j.taken)-flink.MaxStored):], s.name)
	return true, nil
}

// tell makes what is known the job's inventory.
func (j *job) tell(trouble string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.takeListing()
	j.inventory.Trouble, j.inventory.Scrub = trouble, j.health.told(j.stored)
}

func (j *job) publishListing() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.takeListing()
}

// takeListing needs the lock. While the storage is to be read again, the last listing stands.
func (j *job) takeListing() {
	if j.readAt.IsZero() {
		return
	}
	most := min(len(j.stored), flink.MaxStored)
	more := min(int64(j.more)+int64(len(j.stored)-most), math.MaxInt32)
	j.inventory = flink.Inventory{
		At: j.readAt.UTC().Round(0), Stored: slices.Clone(j.stored[:most]), More: int32(more), Copied: slices.Clone(j.copied),
		Results: j.results.all(), Sign: j.watch.Sign, Bytes: j.size.bytes, Released: j.size.released, Partly: j.size.partly,
		Trouble: j.inventory.Trouble, Scrub: j.inventory.Scrub,
	}
}

func sentence(err error) string {
	text := strings.TrimSuffix(err.Error(), ".")
	return strings.ToUpper(text[:1]) + text[1:]
}

// names reports of a part of a job's state storage whether the job's memory, its order or that of another job names it.
func names(m plan.Memory, o flink.Order, others ...flink.Order) (func(string) bool, error) {
	var text strings.Builder
	text.WriteString(m.Text())
	for _, order := range append(others, o) {
		order.Requests = nil // what is to be deleted is named there
		for _, path := range append(history.NamedBy(order), order.Spec.StartFrom.Snapshot) {
			text.WriteString(flink.NormalizePath(path) + `"`)
		}
		order.History = nil // intents that are over need nothing
		order.Annotations = maps.Clone(order.Annotations)
		delete(order.Annotations, flink.OldStateAnnotation) // the memory has it for as long as it is needed
		b, err := json.Marshal(order)
		if err != nil {
			return nil, fmt.Errorf("read the order of job %s: %w", order.Name, err)
		}
		text.Write(b)
	}
	all := text.String()
	return func(part string) bool {
		at := "/" + o.UID + "/" + part
		return strings.Contains(all, at+"/") || strings.Contains(all, at+`"`)
	}, nil
}

// remembered are the runs whose files may still be written or read.
func remembered(m plan.Memory) []flink.Run {
	var runs []flink.Run
	for _, r := range []*plan.RunRecord{m.Current, m.Next, m.Previous} {
		if r != nil {
			runs = append(runs, r.Run)
		}
	}
	for _, l := range m.Left {
		runs = append(runs, l.Run)
	}
	return runs
}

func endpointOf(seen flink.Observed, run flink.Run) string {
	for _, r := range seen.Runs {
		if r.Run == run {
			return r.Endpoint
		}
	}
	return ""
}

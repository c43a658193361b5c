package agent

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

// purger is a Flink whose JobManagers can delete the whole directory of a job.
type purger interface {
	Purge(ctx context.Context, endpoint, directory string) error
}

// rehearsals does the two things in which the job of a rehearsal differs from others: its status has the conditions of package
// rehearsal, and its state is deleted with it.
type rehearsals struct {
	purger     purger // nil: state cannot be deleted
	kubernetes bool

	mu   sync.Mutex // guards jobs
	jobs map[string]rehearsed
}

type rehearsed struct {
	seen    rehearsal.Seen    // in the last pass
	cleanup []flink.Condition // empty: the deletion of its state was not tried
}

func newRehearsals(f any, kubernetes bool) *rehearsals {
	p, _ := f.(purger)
	return &rehearsals{purger: p, kubernetes: kubernetes, jobs: map[string]rehearsed{}}
}

func (r *rehearsals) job(uid string) rehearsed {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.jobs[uid]
}

func (r *rehearsals) put(uid string, j rehearsed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.jobs[uid] = j
}

func (r *rehearsals) forget(uid string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.jobs, uid)
}

// observing keeps what is seen of a rehearsal's job until the end of the pass.
func (r *rehearsals) observing(look observer) observer {
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		if !rehearsal.IsMarked(o.Annotations) {
			return seen, err
		}
		j := r.job(o.UID)
		j.seen = rehearsal.Seen{Kubernetes: r.kubernetes, Order: o}
		if c := m.Current; c != nil {
			j.seen.Acts = c.Acts
			if c.End == nil { // the processes of a run that has ended prove nothing, and their ends are no failures
				j.seen.Run = runIn(seen, c.Run)
			}
		}
		r.put(o.UID, j)
		return seen, err
	}
}

func runIn(seen flink.Observed, run flink.Run) flink.RunObserved {
	i := slices.IndexFunc(seen.Runs, func(r flink.RunObserved) bool { return r.Run == run })
	if i < 0 {
		return flink.RunObserved{}
	}
	return seen.Runs[i]
}

type reporter func(context.Context, flink.Order, flink.Status) error

// reporting adds the conditions to the status of a rehearsal's job.
func (r *rehearsals) reporting(report reporter) reporter {
	return func(ctx context.Context, o flink.Order, s flink.Status) error {
		if rehearsal.IsMarked(o.Annotations) {
			j := r.job(o.UID)
			j.seen.Status = s
			s.Conditions = slices.Concat(s.Conditions, rehearsal.Observe(j.seen), j.cleanup)
		}
		return report(ctx, o, s)
	}
}

// purging deletes the state of a deleted rehearsal just before its Flink ends: only a JobManager has the keys of the storage.
func (r *rehearsals) purging(do actor) actor {
	return func(ctx context.Context, action plan.Action, seen flink.Observed) plan.Outcome {
		if end, isEnd := action.(plan.EndRun); isEnd {
			r.purge(ctx, runIn(seen, end.Run))
			r.purgeTries(ctx, runIn(seen, end.Run))
		}
		return do(ctx, action, seen)
	}
}

func (r *rehearsals) purge(ctx context.Context, run flink.RunObserved) {
	j := r.job(run.Run.UID)
	wasStartedAsRehearsal := run.Launch != nil && rehearsal.IsMarked(run.Launch.Annotations)
	isDue := wasStartedAsRehearsal && j.seen.Order.Deleted && len(j.cleanup) == 0
	if !isDue || !run.REST.Reachable || r.purger == nil {
		return
	}
	j.cleanup = []flink.Condition{rehearsal.CleanupCondition(r.purgeDirectory(ctx, run))}
	r.put(run.Run.UID, j)
}

// purgeTries deletes what Flink has written about the jobs of tries. They have no state, so a failure leaves only small files.
func (r *rehearsals) purgeTries(ctx context.Context, run flink.RunObserved) {
	wasStartedForTries := run.Launch != nil && trial.IsMarked(run.Launch.Annotations)
	if wasStartedForTries && run.REST.Reachable && r.purger != nil {
		_ = r.purgeDirectory(ctx, run)
	}
}

func (r *rehearsals) purgeDirectory(ctx context.Context, run flink.RunObserved) error {
	dirs := config.DirsOf(run.Launch.Spec, run.Launch.Tenant, run.Run, run.Entropy)
	return r.purger.Purge(ctx, run.Endpoint, strings.TrimSuffix(dirs.Savepoints, "/savepoints"))
}

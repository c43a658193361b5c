package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/rollout"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// Limits and rhythm of rollouts.
const (
	maxRolloutJobs = 10_000
	keptRollouts   = 5 // in one scope
	defaultAtOnce  = 3
	maxAtOnce      = 50
	rollEvery      = 2 * time.Second
)

// ErrNoRollout says that a scope has no such rollout.
var ErrNoRollout = errors.New("no such rollout")

// errOvertaken says that a decision rests on something that has changed since. The next look decides anew.
var errOvertaken = errors.New("it has changed meanwhile")

// RolloutJobs tells what is known of the job of a step. Its result is for one goroutine.
func (s *Service) RolloutJobs(view *store.View) func(rollout.Step) rollout.Job {
	clusters := map[string]rollout.Job{}
	return func(step rollout.Step) rollout.Job {
		j, exists := view.Job(step.UID)
		if !exists {
			return rollout.Job{}
		}
		a, _ := view.Assignment(j.UID)
		known, ok := clusters[a.ClusterUID]
		if !ok {
			known = s.rolloutCluster(view, a.ClusterUID)
			clusters[a.ClusterUID] = known
		}
		known.Job, known.Term, known.InForce = j.Job, a.Term, restartInForce(j, a.Term)
		known.Busy = !j.Deleting && !command.Takes(view, j, command.Upkeep)
		if row, _ := s.store.Status(j.UID); row.Term >= a.Term {
			known.Status = row.Status
		}
		return known
	}
}

// rolloutCluster is what all jobs of a cluster have in common.
func (s *Service) rolloutCluster(view *store.View, uid string) rollout.Job {
	c, _ := view.Cluster(uid)
	p := s.presence(uid)
	known := rollout.Job{Cluster: c.Name, Unheard: p.Disconnected, Offline: c.State != store.ClusterJoined || s.Away != nil && s.Away(uid)}
	if p.Policy != nil {
		window, _ := policy.ParseWindow(p.Policy.Window) // the agent keeps one that this hub cannot read
		known.WindowOpens = window.Opens(time.Now())
	}
	return known
}

// PlanRollout gives a rollout of some jobs its defaults and its steps. It saves nothing.
func (s *Service) PlanRollout(r rollout.Rollout, uids []string) (rollout.Rollout, []rollout.Step, error) {
	switch {
	case r.AtOnce < 0 || r.AtOnce > maxAtOnce:
		return r, nil, &Invalid{Faults: []flink.Fault{{Field: "atOnce", Value: fmt.Sprint(r.AtOnce), Remedy: fmt.Sprintf("must be 1 to %d", maxAtOnce)}}}
	case len(uids) > maxRolloutJobs:
		remedy := fmt.Sprintf("chooses %d jobs, and a rollout has at most %d: choose fewer, by labels or by cluster", len(uids), maxRolloutJobs)
		return r, nil, &Invalid{Faults: []flink.Fault{{Field: "filter", Remedy: remedy}}}
	}
	r.AtOnce, r.State = cmp.Or(r.AtOnce, defaultAtOnce), rollout.Running
	job := s.RolloutJobs(new(s.store.View()))
	var steps []rollout.Step
	for _, uid := range uids {
		if j := job(rollout.Step{UID: uid}); j.UID != "" {
			steps = append(steps, rollout.NewStep(r, j))
		}
	}
	rollout.Sort(steps)
	return r, steps, nil
}

// StartRollout saves what PlanRollout gave. RollOut carries it out.
func (s *Service) StartRollout(ctx context.Context, r rollout.Rollout, steps []rollout.Step) (rollout.Rollout, error) {
	_, err := s.store.Write(ctx, store.Audit{Who: r.By, Verb: "rollout.start", Tenant: r.Scope}, func(t *store.Txn) error {
		earlier := t.Rollouts(r.Scope)
		r.Number, r.Began, r.Since = 1, t.Now(), t.Now()
		for i, old := range earlier {
			if !old.IsOver() {
				return &Conflict{
					Field: fmt.Sprintf("rollout %d", old.Number), Want: "over", Have: string(old.State),
					Remedy: "wait for its end, or end it with `waterwheel rollout abort" + scopeFlag(r.Scope) + "`",
				}
			}
			if r.Number = old.Number + 1; len(earlier)-i >= keptRollouts {
				t.DeleteRollout(old)
			}
		}
		t.PutRollout(r)
		for _, step := range steps {
			t.PutStep(r, step)
		}
		t.About(rolloutName(r))
		t.Note(fmt.Sprintf("%d jobs: %s", len(steps), r.Chosen))
		return nil
	})
	return r, err
}

func rolloutName(r rollout.Rollout) string { return fmt.Sprintf("rollout/%d", r.Number) }

func scopeFlag(scope string) string {
	if scope == "" {
		return " -A"
	}
	return " --tenant " + scope
}

// SteerRollout makes the newest rollout of a scope Paused, Running or Aborted. When it runs again, it tries its failed jobs again, unless
// skipsFailed.
func (s *Service) SteerRollout(ctx context.Context, who, scope string, to rollout.State, skipsFailed bool) (r rollout.Rollout, err error) {
	verb := map[rollout.State]string{rollout.Paused: "rollout.pause", rollout.Running: "rollout.resume", rollout.Aborted: "rollout.abort"}[to]
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: verb, Tenant: scope}, func(t *store.Txn) error {
		all := t.Rollouts(scope)
		if len(all) == 0 {
			return ErrNoRollout
		}
		switch r = all[len(all)-1]; {
		case r.State == to, r.State == rollout.Halted && to == rollout.Paused:
			return nil
		case r.IsOver():
			return &Conflict{Field: fmt.Sprintf("rollout %d", r.Number), Want: "under way", Have: string(r.State), Remedy: "begin another with `waterwheel rollout restart`"}
		}
		for _, step := range t.Steps(r) {
			if step.State == rollout.Failed && r.State == rollout.Halted && to == rollout.Running && !skipsFailed {
				step.State, step.Why, step.Since = rollout.Waiting, "", time.Time{}
				t.PutStep(r, step)
			}
		}
		r.State, r.Since = to, t.Now()
		t.PutRollout(r)
		t.About(rolloutName(r))
		return nil
	})
	return r, err
}

// RollOut carries out all rollouts, until ctx ends. failed is told of a write that failed; it is tried again.
func (s *Service) RollOut(ctx context.Context, failed func(error)) {
	tick := time.NewTicker(rollEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for _, r := range slices.DeleteFunc(s.store.View().AllRollouts(), func(r rollout.Rollout) bool { return r.Quiet }) {
			if err := s.advance(ctx, r); err != nil && !errors.Is(err, errOvertaken) && ctx.Err() == nil {
				failed(fmt.Errorf("rollout %d%s: %w", r.Number, scopeFlag(r.Scope), err))
			}
		}
	}
}

func (s *Service) advance(ctx context.Context, r rollout.Rollout) error {
	view := s.store.View()
	steps := view.Steps(r)
	var errs []error
	var plain []rollout.Change // change no job, so one write saves them all
	for _, c := range rollout.Next(r, steps, s.RolloutJobs(&view), time.Now().UTC()) {
		audit := store.Audit{Who: r.By, Verb: "job.restart", Object: object(c.Tenant, c.Name)}
		switch {
		case c.Withdraws:
			audit.Who, audit.Verb, audit.Detail = "hub", "job.restart-withdrawn", fmt.Sprintf("restart %d, of rollout %d", c.Restart, r.Number)
			errs = append(errs, s.saveSteps(ctx, audit, r, r, c))
		case c.State == rollout.Restarting:
			errs = append(errs, s.saveSteps(ctx, audit, r, r, c))
		default:
			plain = append(plain, c)
		}
	}
	if next := rollout.Ended(r, steps, time.Now().UTC()); next != r || len(plain) > 0 {
		audit := store.Audit{Who: "hub", Verb: "rollout.progress", Object: rolloutName(r), Tenant: r.Scope, Detail: string(next.State)}
		errs = append(errs, s.saveSteps(ctx, audit, r, next, plain...))
	}
	return errors.Join(errs...)
}

// saveSteps carries out changes that were decided for a rollout as it was.
func (s *Service) saveSteps(ctx context.Context, audit store.Audit, was, next rollout.Rollout, changes ...rollout.Change) error {
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) (err error) {
		if now, _ := t.Rollout(was.Scope, was.Number); now != was {
			return errOvertaken
		}
		for _, c := range changes {
			if c.Withdraws {
				err = s.withdraw(t, c.Step)
			} else if c.State == rollout.Restarting {
				err = s.restartPlanned(t, c.Step)
				t.Note(fmt.Sprintf("restart %d, of rollout %d", c.Restart, was.Number))
			}
			if c.State == rollout.Failed && !was.IsOver() {
				next.State, next.Since = rollout.Halted, t.Now()
			}
			t.PutStep(was, c.Step)
		}
		if next != was {
			t.PutRollout(next)
		}
		return err
	})
	return err
}

// RolloutWaitsUntil is when the window opens for which a rollout waits with a job; zero: none does.
func (s *Service) RolloutWaitsUntil(view *store.View, j store.Job) time.Time {
	for _, r := range slices.Concat(view.Rollouts(j.Tenant), view.Rollouts("")) {
		if r.State != rollout.Running {
			continue
		}
		if step, _ := view.Step(r, j.UID); step.State == rollout.Waiting {
			return s.RolloutJobs(view)(step).WindowOpens
		}
	}
	return time.Time{}
}

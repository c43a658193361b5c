package jobs

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// How long an agent may be told to decide nothing about a job.
const (
	DefaultPause = 8 * time.Hour
	MaxPause     = 30 * 24 * time.Hour
)

// undoWithin is long, since the job's cluster may be away.
const undoWithin = 7 * 24 * time.Hour

// Accept writes what a job's agent decided into the job's spec, as a new generation: the values of one decision, or with 0 all that
// the job runs with instead of those in its spec. The job has them already, so it does not restart. Of a decision that was only
// advised, the job gets the values by that.
func (s *Service) Accept(ctx context.Context, who, tenant, name string, decision int32) (job store.Job, changes []flink.Change, err error) {
	audit := store.Audit{Who: who, Verb: "job.accept-decision", Object: object(tenant, name)}
	_, err = s.store.Write(ctx, audit, s.turn(tenant, name, command.Command{Verb: command.Request}, func(t *store.Txn, d *decided) error {
		j := d.Job
		heard := s.tuned(t, j)
		var err error
		if changes, err = acceptable(j, heard, decision); err != nil {
			return err
		}
		want := j.Job
		for _, c := range changes {
			want.Spec = want.Spec.With(c.Field, c.After)
		}
		if faults := flink.ValidateTaken(j.Tenant, j.Name, j.Labels, want.Spec); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
		if err := s.withinQuota(t, j, want); err != nil {
			return err
		}
		job, err = s.configure(t, j, want, heard)
		t.Note(fmt.Sprintf("accepted %s as generation %d: %v", decisionText(decision), job.Generation, flink.Diff(j.Spec, want.Spec)))
		return err
	}))
	if err != nil {
		return store.Job{}, nil, fmt.Errorf("accept decisions about job %s: %w", object(tenant, name), err)
	}
	return job, changes, nil
}

// tuned is what the agent that holds a job last said of it.
func (s *Service) tuned(t *store.Txn, j store.Job) flink.Status {
	a, _ := t.Assignment(j.UID)
	row, _ := s.store.StatusOf(a.ClusterUID, j.UID)
	if row.Term < a.Term {
		return flink.Status{}
	}
	return row.Status
}

// acceptable are the changes of a job's spec that accepting a decision makes, or with 0 all that apply now.
func acceptable(j store.Job, heard flink.Status, decision int32) ([]flink.Change, error) {
	var out []flink.Change
	for _, o := range heard.Overrides {
		if (decision == 0 || o.Decision == decision) && j.Spec.Says(o.Field, o.Spec) && o.Value != o.Spec {
			out = append(out, flink.Change{Field: o.Field, Before: o.Spec, After: o.Value})
		}
	}
	if len(out) > 0 {
		return out, nil
	}
	if decision == 0 {
		return nil, unchanged(j, "accept")
	}
	d, err := decisionOf(j, heard, decision)
	if err != nil {
		return nil, err
	}
	if d.Outcome != flink.Advised || len(d.Changes) == 0 {
		return nil, decisionConflict(d, "one whose values apply now", nothingToAccept(j, d))
	}
	for _, c := range d.Changes {
		if have := j.Spec.Field(c.Field); have != c.Before {
			return nil, &Conflict{Field: c.Field, Want: c.Before, Have: have, Remedy: fmt.Sprintf("the spec was changed after decision %d: apply the value that you want", d.ID)}
		}
	}
	return d.Changes, nil
}

// unchanged refuses an answer about a job that its agent did not change.
func unchanged(j store.Job, answer string) error {
	return &Conflict{Field: "job " + j.Name, Want: "changed by its agent", Have: "as its spec says", Remedy: "there is nothing to " + answer}
}

func nothingToAccept(j store.Job, d flink.Decision) string {
	if d.By == flink.ByUse {
		return "it changes no field of the spec. To reserve a fixed amount, set the job's cpu and remove spec.minCpu"
	}
	switch d.Outcome {
	case flink.Advised:
		return "it changes nothing, so there is nothing to accept"
	case flink.Accepted:
		return "the spec has its values already"
	case flink.Trying, flink.Proven, flink.Undone, flink.Replaced, flink.Stopped:
	}
	return fmt.Sprintf("its values do not apply any more; `waterwheel decisions %s` shows which do", j.Name)
}

// Undo asks a job's agent to take a decision back, or with 0 the newest that is in force. It is given up after a week.
func (s *Service) Undo(ctx context.Context, who, tenant, name string, decision int32) (undone int32, err error) {
	audit := store.Audit{Who: who, Verb: "job.undo-decision", Object: object(tenant, name)}
	err = s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		heard := s.tuned(t, j)
		undone = decision
		for _, d := range heard.Decisions {
			if decision == 0 && inForce(d) {
				undone = d.ID
			}
		}
		if undone == 0 {
			return nil, unchanged(j, "undo")
		}
		d, err := decisionOf(j, heard, undone)
		if err != nil {
			return nil, err
		}
		if !inForce(d) {
			return nil, decisionConflict(d, "Trying or Proven", nothingToUndo(j, d))
		}
		t.Note("undo " + decisionText(undone))
		target := strconv.Itoa(int(undone))
		return []flink.Request{{ID: "undo " + target, Verb: flink.UndoDecision, Target: target, NotAfter: t.Now().Add(undoWithin)}}, nil
	})
	return undone, err
}

// inForce reports whether a decision changed a job and stands.
func inForce(d flink.Decision) bool { return d.Outcome == flink.Trying || d.Outcome == flink.Proven }

func nothingToUndo(j store.Job, d flink.Decision) string {
	switch d.Outcome {
	case flink.Advised:
		return "it was only shown and changed nothing"
	case flink.Undone:
		return "it is undone already"
	case flink.Accepted:
		return fmt.Sprintf("the spec has its values now: change the spec, or run `waterwheel rollback %s`", j.Name)
	case flink.Stopped:
		return fmt.Sprintf("the job was stopped with its state kept: remove the cause, then run `waterwheel restart %s`", j.Name)
	case flink.Replaced, flink.Trying, flink.Proven:
	}
	return "its values do not apply any more"
}

// Pause has a job's agent decide nothing more about the job until then; zero: for DefaultPause.
func (s *Service) Pause(ctx context.Context, who, tenant, name string, until time.Time) error {
	audit := store.Audit{Who: who, Verb: "job.pause-decisions", Object: object(tenant, name)}
	return s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		if until.IsZero() {
			until = t.Now().Add(DefaultPause)
		}
		const slack = time.Minute // the caller's clock differs
		if !until.After(t.Now()) || until.After(t.Now().Add(MaxPause+slack)) {
			return nil, &Invalid{Faults: []flink.Fault{{
				Field: "notAfter", Value: until.UTC().Format(time.RFC3339), Remedy: "must be in the future, and at most 30 days ahead",
			}}}
		}
		t.Note("until " + until.UTC().Format(time.RFC3339))
		return []flink.Request{{ID: retain.FreshID(j.Requests, t.Now()), Verb: flink.HoldTuning, NotAfter: until}}, nil
	})
}

// Resume ends a Pause. Without one it is no change.
func (s *Service) Resume(ctx context.Context, who, tenant, name string) error {
	audit := store.Audit{Who: who, Verb: "job.resume-decisions", Object: object(tenant, name)}
	return s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		return []flink.Request{{ID: retain.FreshID(j.Requests, t.Now()), Verb: flink.HoldTuning, NotAfter: t.Now()}}, nil
	})
}

// decisionOf is the decision of a number.
func decisionOf(j store.Job, heard flink.Status, id int32) (flink.Decision, error) {
	i := slices.IndexFunc(heard.Decisions, func(d flink.Decision) bool { return d.ID == id })
	if i >= 0 {
		return heard.Decisions[i], nil
	}
	remedy := "no such decision: the agent has decided nothing about this job"
	if n := len(heard.Decisions); n > 0 {
		remedy = fmt.Sprintf("no such decision: `waterwheel decisions %s` lists %d to %d", j.Name, heard.Decisions[0].ID, heard.Decisions[n-1].ID)
	}
	return flink.Decision{}, &Invalid{Faults: []flink.Fault{{Field: "decision", Value: strconv.Itoa(int(id)), Remedy: remedy}}}
}

func decisionConflict(d flink.Decision, want, remedy string) error {
	return &Conflict{Field: decisionText(d.ID), Want: want, Have: string(d.Outcome), Remedy: remedy}
}

func decisionText(id int32) string {
	if id == 0 {
		return "all decisions"
	}
	return fmt.Sprintf("decision %d", id)
}

// settled reports whether an agent is done with a request to undo a decision.
func settled(r flink.Request, all []flink.Decision) bool {
	return r.Verb == flink.UndoDecision && !slices.ContainsFunc(all, func(d flink.Decision) bool {
		return strconv.Itoa(int(d.ID)) == r.Target && (inForce(d) || d.Outcome == flink.Advised)
	})
}

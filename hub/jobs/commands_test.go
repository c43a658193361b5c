package jobs_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// command gives the job a random command. One that has a preview gets that first.
func (r *recording) command(j store.Job) {
	verb := oneOf(r, "move", "move", "failover", "failover", "check", "witness", "witness", "take over", "end witness", "cancel",
		"restart", "restart", "apply", "apply", "delete", "snapshot", "check edit", "accept")
	if j.Watched() && r.rand.IntN(2) == 0 {
		verb = "take over"
	}
	to := oneOf(r, "eu-1", "eu-2", "eu-3")
	foresee, do := r.commandOf(j, verb, to)
	w := command.WorldOf(r.store.View(), r.store, j)
	var foreseen preview.Outcome
	var refusal error
	if foresee != nil {
		foreseen, refusal = foresee()
		r.printAnswer(fmt.Sprintf("? %s %s: %s %q %q", verb, to, foreseen.Action, foreseen.Warnings, foreseen.Effects), refusal)
	}
	err := do()
	r.printAnswer(fmt.Sprintf("$ %s %s", verb, to), err)
	if foresee != nil {
		previewed[fmt.Sprintf("%s when the job %s", verb, w.Stage)] = true
		r.wantAsForeseen(verb, w, foreseen, refusal, err)
	}
	if a := w.Accepted(); foresee != nil || verb == "failover" || verb == "cancel" {
		isOffered := map[string]bool{"apply": a.Edit, "restart": a.Restart, "move": a.Move, "delete": a.Delete, "failover": a.FailOver, "cancel": a.CancelMove}[verb]
		if conflict, _ := errors.AsType[*flink.Conflict](err); isOffered && conflict != nil && verb != "apply" || isOffered && w.Stage == command.Unclear {
			r.t.Errorf("%s is offered as a remedy when the job %s, and is refused: %v", verb, w.Stage, err)
		}
	}
}

// previewed are the commands whose preview was compared, each with the stage of its job.
var previewed = map[string]bool{}

// wantAsForeseen compares a command with its preview: both are refused or neither, and only a move or a failover begins one.
func (r *recording) wantAsForeseen(verb string, before command.World, foreseen preview.Outcome, refusal, err error) {
	if fmt.Sprint(errors.Unwrap(refusal)) != fmt.Sprint(errors.Unwrap(err)) {
		r.t.Errorf("%s when the job %s: the preview says %v, and the command %v", verb, before.Stage, refusal, err)
	}
	was, now := before.Job.Move, r.job().Move
	hasBegun := now != nil && (was == nil || was.ID != now.ID || was.Arrival != now.Arrival)
	saysSo := foreseen.Action == preview.Move || foreseen.Action == preview.FailOver
	if err == nil && before.Stage != command.AwaitsTarget && hasBegun != saysSo {
		r.t.Errorf("%s when the job %s: the preview says %s, and a move has begun: %t", verb, before.Stage, foreseen.Action, hasBegun)
	}
}

func wantEachStagePreviewed(t *testing.T) {
	t.Helper()
	stages := []command.Stage{
		command.Unclear, command.AwaitsRestore, command.Deleting, command.AwaitsTarget, command.Stranded, command.Moving,
		command.HolderRemoved, command.TakenOver, command.Steady,
	}
	for _, stage := range stages {
		for _, verb := range []string{"apply", "restart", "move", "delete"} {
			if what := fmt.Sprintf("%s when the job %s", verb, stage); !previewed[what] {
				t.Errorf("no seed has drawn %s", what)
			}
		}
	}
}

func (r *recording) printAnswer(line string, err error) {
	fmt.Fprintln(&r.out, line, strings.ReplaceAll(fmt.Sprint(err), r.uid, "UID"))
}

func second[T any](_ T, err error) error { return err }

func (r *recording) commandOf(j store.Job, verb, to string) (foresee func() (preview.Outcome, error), do func() error) {
	ctx, who, tenant, name := r.t.Context(), "admin/ann", j.Tenant, j.Name
	want := j.Job
	want.Spec.Parallelism, want.Spec.Cluster = oneOf[int32](r, 2, 3), oneOf(r, to, j.Spec.Cluster)
	want.Spec.State = oneOf(r, flink.StateRunning, flink.StateRunning, flink.StateSuspended)
	from, policy := oneOf(r, "", "", flink.FromNothing, "s3://archive/savepoint-1"), oneOf(r, "", flink.DeleteOrphan)
	until, deletes := time.Now().Add(oneOf(r, 10*time.Second, time.Hour)), r.rand.IntN(4) == 0 || !command.Takes(r.store.View(), j, command.Upkeep)
	switch verb {
	case "move":
		foresee = func() (preview.Outcome, error) { return r.PreviewMove(ctx, tenant, name, to) }
	case "restart":
		foresee = func() (preview.Outcome, error) { return r.PreviewRestart(ctx, tenant, name, from, false) }
	case "apply":
		foresee = func() (preview.Outcome, error) {
			p, err := r.Preview(ctx, who, want, nil)
			return p.Outcome, err
		}
	case "delete":
		if !deletes {
			return nil, func() error { return nil }
		}
		foresee = func() (preview.Outcome, error) { return r.PreviewDelete(ctx, tenant, name, policy) }
	}
	return foresee, map[string]func() error{
		"move":        func() error { return second(r.Move(ctx, who, tenant, name, to)) },
		"failover":    func() error { return second(r.Rescue(ctx, who, tenant, name, to)) },
		"check":       func() error { return second(r.Try(ctx, who, tenant, name, to)) },
		"witness":     func() error { return second(r.Watch(ctx, "hub", tenant, name, to, until)) },
		"end witness": func() error { return r.EndWatch(ctx, tenant, name, "enough") },
		"cancel":      func() error { return second(r.CancelMove(ctx, who, tenant, name)) },
		"restart":     func() error { return second(r.Restart(ctx, who, tenant, name, from)) },
		"delete":      func() error { return second(r.Delete(ctx, who, tenant, name, policy, nil)) },
		"snapshot":    func() error { return second(r.TakeSnapshot(ctx, who, tenant, name, time.Time{})) },
		"check edit":  func() error { return second(r.Check(ctx, who, want, time.Time{})) },
		"take over": func() error {
			if j.Trial == nil {
				return nil
			}
			return r.TakeOver(ctx, tenant, name, j.Trial.ID, "silent")
		},
		"apply": func() error {
			_, _, err := r.Apply(ctx, who, want, nil)
			return err
		},
		"accept": func() error {
			_, _, err := r.Accept(ctx, who, tenant, name, 0)
			return err
		},
	}[verb]
}

package jobs_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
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
	if foresee != nil {
		o, err := foresee()
		r.printAnswer(fmt.Sprintf("? %s %s: %s %q %q", verb, to, o.Action, o.Warnings, o.Effects), err)
	}
	r.printAnswer(fmt.Sprintf("$ %s %s", verb, to), do())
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
	until, deletes := time.Now().Add(oneOf(r, 10*time.Second, time.Hour)), r.rand.IntN(4) == 0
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

package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Preview is what an Apply would do.
type Preview struct {
	Result  Result
	Changes []flink.Change
	Effects []string
}

// errPreviewed ends a write that was to change nothing.
var errPreviewed = errors.New("previewed")

// restarts reports whether a change has a job that runs replaced by another run. The job may run with other values than those of
// its spec.
func (c change) restarts(before flink.Spec) bool {
	before, after := before.Tuned(c.heard.Overrides), c.want.Spec.Tuned(c.heard.Overrides)
	return before.State != flink.StateSuspended && after.State != flink.StateSuspended && (c.anyway != "" || !flink.SameRun(before, after))
}

// restartsAnyway says why a running job restarts for a change that by itself needs no new run; empty: it does not.
func (s *Service) restartsAnyway(t *store.Txn, j store.Job, c change) string {
	before, after := j.Spec.Tuned(c.heard.Overrides), c.want.Spec.Tuned(c.heard.Overrides)
	if before.State == flink.StateSuspended || after.State == flink.StateSuspended || !flink.SameRun(before, after) {
		return ""
	}
	holder := holderOf(t, j)
	if s.store.Reported(j, holder.UID).Fallback.IsRefused() && !sameVersion(j.Spec, c.want.Spec) {
		return fmt.Sprintf("Generation %d is refused, and each edit tries it again.", j.Generation)
	}
	if has, _ := s.offers(holder.UID, j.UID, feed.IgnoresSpelling); has {
		return ""
	}
	endsOverride := slices.ContainsFunc(c.heard.Overrides, func(o flink.Override) bool {
		value := c.want.Spec.Field(o.Field)
		return value != j.Spec.Field(o.Field) && value != o.Value
	})
	if endsOverride || !flink.SameRunAsWritten(before, after) {
		return fmt.Sprintf("Only the spelling changes, but the agent of %s is older and restarts for it. Upgrade it first to avoid that.", holder.Name)
	}
	return ""
}

// trial is how the job's agent checks a change beforehand: beside the run that works, or for a job that waits for its first start by
// a run that stands by. nil: there is nothing to check.
func (c change) trial(before flink.Spec) *flink.Request {
	if c.restarts(before) {
		return &flink.Request{Verb: flink.TrySpec, Spec: &c.want.Spec}
	}
	started := before
	started.State, started.StartFrom = c.want.Spec.State, c.want.Spec.StartFrom
	if before.State != flink.StateSuspended || started.State != flink.StateRunning || c.heard.Run > 0 || !flink.SpecEqual(started, c.want.Spec) {
		return nil
	}
	return &flink.Request{Verb: flink.StandBy, Target: c.want.Spec.StartFrom.Snapshot}
}

// Preview says what Apply would do with the same arguments. It is refused for the same reasons, and changes nothing.
func (s *Service) Preview(ctx context.Context, who string, want flink.Job, expect *int32) (Preview, error) {
	want.Spec = flink.Default(want.Spec)
	c := change{want: want, expect: expect, heard: s.heard(want.Tenant, want.Name), faults: s.faultsOf(want)}
	var p Preview
	audit := store.Audit{Who: who, Verb: "job.preview", Object: object(want.Tenant, want.Name)}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		o, err := s.check(t, &c)
		switch {
		case err != nil:
			return err
		case o.same:
			p.Result = Unchanged
		case o.exists:
			c.anyway = s.restartsAnyway(t, o.have, c)
			p = Preview{Result: Configured, Changes: flink.Changes(o.have.Spec, c.want.Spec), Effects: effects(t, o, c)}
			if took := c.heard.Outage; took > 0 && (o.moves || c.restarts(o.have.Spec)) {
				p.Effects = append(p.Effects, fmt.Sprintf("The last change stopped the job for %s.", took.Round(100*time.Millisecond)))
			}
		default:
			p = Preview{Result: Created, Effects: flink.Effects(nil, want.Spec)}
			if want.Spec.Placed() {
				p.Effects = []string{fmt.Sprintf("Cluster %s starts the job, by spec.placement.", o.home.Name)}
			}
		}
		if o.displaced != "" {
			p.Effects = append(p.Effects, o.displaced)
		}
		if !o.same {
			p.Effects = append(p.Effects, flink.Notes(want.Spec)...)
		}
		return errPreviewed
	})
	if !errors.Is(err, errPreviewed) {
		return Preview{}, fmt.Errorf("preview job %s: %w", object(want.Tenant, want.Name), err)
	}
	return p, nil
}

// effects says what a change means for a job that exists.
func effects(t *store.Txn, o outcome, c change) []string {
	if !o.moves && c.anyway != "" {
		return append([]string{c.anyway}, flink.RestartEffects(c.want.Spec)...)
	}
	if !o.moves {
		before, all := o.have.Spec, c.heard.Overrides
		return append(flink.Effects(new(before.Tuned(all)), c.want.Spec.Tuned(all)), flink.ReplacedValues(before, c.want.Spec, c.heard)...)
	}
	from := holderOf(t, o.have)
	if removed(from) || o.have.AwaitsTarget() {
		return []string{fmt.Sprintf("The job continues in %s from its newest snapshot.", o.home.Name)}
	}
	return []string{fmt.Sprintf("The job moves from %s to %s with its state: %[2]s first checks whether it can run the job, and the job stops only then.", from.Name, o.home.Name)}
}

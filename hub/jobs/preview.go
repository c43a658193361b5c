package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// Preview is what an Apply would do.
type Preview struct {
	Result  Result
	Changes []flink.Change
	Effects []string          // all sentences of Outcome, the warnings first
	Lines   map[string]string // see preview.LineChanges
	Outcome preview.Outcome
}

// restarts reports whether a change has a job that runs replaced by another run. The job may run with other values than those of
// its spec.
func (c change) restarts(before flink.Spec) bool {
	before, after := before.Tuned(c.heard.Overrides), c.want.Spec.Tuned(c.heard.Overrides)
	return before.State != flink.StateSuspended && after.State != flink.StateSuspended && (c.anyway != "" || flink.NeedsNewRun(before, after))
}

// restartsAnyway says why a running job restarts for a change that by itself needs no new run; empty: it does not.
func (s *Service) restartsAnyway(t *store.Txn, j store.Job, c change) string {
	before, after := j.Spec.Tuned(c.heard.Overrides), c.want.Spec.Tuned(c.heard.Overrides)
	if before.State == flink.StateSuspended || after.State == flink.StateSuspended || flink.NeedsNewRun(before, after) {
		return ""
	}
	holder := holderOf(t, j)
	if leavesOut, _ := s.offers(holder.UID, j.UID, feed.LeavesOutUnused); !leavesOut && before.SQL != after.SQL &&
		(before.HasUnusedDeclarations() || after.HasUnusedDeclarations()) {
		return fmt.Sprintf("The job's plan stays, but the agent of %s is older and can restart for any change of a file. Upgrade it first to avoid that.", holder.Name)
	}
	if f := s.store.Reported(j, holder.UID).Fallback; f.IsRefused() && !sameVersion(j.Spec, c.want.Spec) {
		if withdrawsReplay := before.RequestsReplay() && !flink.NeedsNewRun(f.Running.Spec, c.want.Spec); withdrawsReplay {
			return ""
		}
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
func (s *Service) Preview(_ context.Context, who string, want flink.Job, expect *int32) (Preview, error) {
	want.Spec = s.withDefaults(want)
	c := change{want: want, expect: expect, heard: s.heard(want.Tenant, want.Name), faults: s.faultsOf(want)}
	var p Preview
	var before flink.Job
	err := s.store.Rehearse(func(t *store.Txn) error {
		o, err := s.check(t, &c)
		switch {
		case err != nil:
			return err
		case o.same:
			p = Preview{Result: Unchanged, Outcome: preview.Outcome{Action: preview.Nothing, Check: preview.Check{State: preview.NotNeeded}}}
			asked := s.RequestsOf(t, o.have)
			p.Outcome.Warnings = asked.After(asked.Job.History)
			p.Outcome.Verdict = preview.OfUnchanged(s.store.Reported(o.have, holderOf(t, o.have).UID).Job)
		default:
			edit := s.editOf(t, o, c)
			p = Preview{Result: Created, Outcome: edit.Outcome(s.knownCheck(t, edit, o, c))}
		}
		if o.displaced != "" {
			p.Outcome.Effects = append(p.Outcome.Effects, o.displaced)
		}
		if o.exists && !o.same {
			p.Result, before = Configured, o.have.Job
		}
		_, err = s.saveEdit(t, o, c, who, strings.Repeat("0", 32))
		return err
	})
	if err != nil {
		return Preview{}, fmt.Errorf("preview job %s: %w", object(want.Tenant, want.Name), err)
	}
	if p.Result == Configured {
		p.Changes = append(flink.NoteChanges(before, c.want), flink.Changes(before.Spec, c.want.Spec)...)
		p.Lines = preview.LineChanges(before.Spec, c.want.Spec)
	}
	if p.Result != Unchanged {
		p.Outcome.Effects = append(p.Outcome.Effects, flink.Notes(want.Spec)...)
		p.Outcome.Warnings = append(p.Outcome.Warnings, flink.SQLWarnings(want.Spec.SQL)...)
	}
	p.Outcome.Warnings = append(p.Outcome.Warnings, want.Spec.MemoryWarnings(c.heard)...)
	p.Effects = slices.Concat(p.Outcome.Warnings, p.Outcome.Effects)
	return p, nil
}

// editOf gathers the facts about a change.
func (s *Service) editOf(t *store.Txn, o outcome, c change) preview.Edit {
	e := preview.Edit{Want: c.want.Spec, Cluster: s.clusterNow(o.home)}
	from := namedPath{"spec.startFrom.snapshot", e.Want.StartFrom.Snapshot}
	if o.exists {
		e.Job, e.RestartsAnyway = s.jobNow(t, o.have, c.heard), s.restartsAnyway(t, o.have, c)
		rescales, _ := s.offers(o.home.UID, o.have.UID, feed.RescalesInPlace)
		e.OlderAgent = !rescales
		if c.heard.State == flink.Suspended {
			e.Job.Ran = new(s.specThatRan(s.store.Reported(o.have, o.home.UID), o.home.UID))
		}
		if e.Job.MayHaveState {
			from = namedPath{}
		}
	}
	if o.moves {
		e.From, from = new(s.sourceNow(holderOf(t, o.have), o.corrects)), snapshotOf(e.Job)
	}
	e.Forbidden = s.forbidden(t, o.home.UID, c.want.Tenant, e.Want, from)
	return e
}

// knownCheck is what is known of a check of exactly this change.
func (s *Service) knownCheck(t *store.Txn, e preview.Edit, o outcome, c change) preview.Check {
	check := preview.Check{Unavailable: s.whyNoCheck(e, o)}
	r, asked := s.checks.get(keyOf(o, c.want), t.Now())
	if !asked {
		return check
	}
	result := r.result
	if c.heard.Check.ID == r.id {
		result = c.heard.Check
	}
	if r.isOfSavedState {
		result.RefusedChange = history.Offered(e.Job.History, result.RefusedChange, flink.IntentID{})
	}
	hasEnded := c.heard.State == flink.Failed || c.heard.State == flink.Finished
	isBeside := !hasEnded && slices.ContainsFunc(due(o.have.Requests, t.Now()), func(q flink.Request) bool { return q.ID == r.id })
	switch {
	case result.Done && result.Passed:
		check.State, check.Result = preview.Passed, result
	case result.Done:
		check.State, check.Result = preview.NotPassed, result
	case r.orderUID != "" || isBeside || r.waiting != nil:
		check.State, check.Result = preview.Checking, flink.Check{ID: r.id}
	}
	return check
}

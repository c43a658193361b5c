package heal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Limits of what is done to one job, and to a cluster.
const (
	dailyChanges = 4                // of a job
	fresh        = 10 * time.Minute // a failure that is older is no reason to change anything now
	retryShare   = 4                // a job that is tried again after a stop may fail for this part of the usual time
	fewAlike     = 3                // jobs that fail alike are the cluster's trouble, if they are a third of its jobs
)

// Decide finds what to do about the failures of a job. It says the same at each look for as long as that holds: where the
// spec only wants advice, the advice stands until then.
func Decide(c Case) Remedy {
	trying := slices.ContainsFunc(c.Decisions, func(d flink.Decision) bool { return d.Outcome == flink.Trying })
	if c.Spec.Healing.Does() == flink.TuningOff || trying {
		return Remedy{}
	}
	return c.first(c.rules())
}

// DecideStop is Decide for a job whose settings cannot be changed now: it only finds out whether to stop it.
func DecideStop(c Case) Remedy {
	return c.first(slices.DeleteFunc(c.rules(), func(r rule) bool { return r.stop == "" }))
}

// Escalate is the next remedy after a decision that was just undone since its failure came back; zero: there is none.
// Carried out at once, it spares the job a run with the values that are known to fail.
func Escalate(c Case, undone flink.Decision) Remedy {
	r := c.ruleOf(undone)
	if s, ok := r.failedAgain(c, undone); ok {
		return r.remedy(c, s)
	}
	return Remedy{}
}

// first is the remedy of the first rule that acts, or else why the first one that applies does not.
func (c Case) first(rules []rule) Remedy {
	var held Remedy
	for _, r := range rules {
		i := slices.IndexFunc(c.Signs, func(s flink.Sign) bool { return r.fires(c, s) })
		if i < 0 {
			continue
		}
		m := r.remedy(c, c.Signs[i])
		if m.Acts() {
			return m
		}
		if held.Rule == "" && m.Holds != "" {
			held = m
		}
	}
	return held
}

// fires reports whether a sign has enough failures for the rule, and recent ones.
func (r rule) fires(c Case, s flink.Sign) bool {
	if r.needs != nil && !r.needs(c) {
		return false
	}
	if c.Retried && r.retry != (Retry{}) {
		r.lasts /= retryShare
	}
	goesOn := len(r.cures) > 0 && c.cured(r, s)
	if j := c.Run.REST.Job; r.user && r.stop != "" && j != nil {
		goesOn = j.Latest.CompletedAt.After(s.Last)
	}
	return r.covers(s.ID, s.Source) && s.Count >= r.times && s.Last.Sub(s.First) >= r.lasts && c.Now.Sub(s.Last) <= fresh && !goesOn && (!r.user || s.Due || s.Broken != "")
}

// cured reports whether a remedy of the rule was proven after the newest failure of a sign.
func (c Case) cured(r rule, s flink.Sign) bool {
	return slices.ContainsFunc(c.Decisions, func(d flink.Decision) bool {
		return d.Rule == r.id && d.Outcome == flink.Proven && d.EndedAt.After(s.Last)
	})
}

// remedy is what the rule does about a sign.
func (r rule) remedy(c Case, s flink.Sign) Remedy {
	if r.stopsWithoutProgress() && (s.Unproven || c.NoCheckpoints && !s.Position.Complete) {
		r = r.withoutClaim()
	}
	m := Remedy{Rule: r.id, Symptom: r.symptom, Evidence: r.evidence(s), ProvenBy: r.proof}
	switch {
	case s.Broken != "":
		m.Holds = "the condition of the rule cannot be evaluated (" + s.Broken + "): correct it"
		return m
	case !r.acts():
		m.Holds = r.holds
		return m
	}
	if !r.user && r.lasting() && c.Alike >= fewAlike && 3*c.Alike >= c.Jobs {
		m.Holds = fmt.Sprintf("%d other jobs of the cluster fail in the same way, so no job is changed: look for the cause in the cluster or in a service that they share", c.Alike)
		return m
	}
	if r.stop != "" {
		m.Stop, m.Retry = fmt.Sprintf(r.stop, s.Said), r.retry
		m.Advice, m.Said = strings.Replace(fmt.Sprintf(r.stop, ""), " ()", "", 1), s.Said
		return m
	}
	m.Changes, m.Holds = r.change(c)
	return m
}

// change is the weakest change that was not tried yet, or why there is none.
func (r rule) change(c Case) (changes []flink.Change, holds string) {
	if cause := r.hidden(c); cause != "" {
		return nil, "this may only follow from another failure (" + cause + "), which a change of settings would hide: look at that first"
	}
	today := 0
	for _, d := range c.Decisions {
		if d.By == flink.ByHealing && d.Outcome != flink.Advised && len(d.Changes) > 0 && c.Now.Sub(d.At) < oneDay {
			today++
		}
	}
	if today >= dailyChanges {
		return nil, fmt.Sprintf("the agent has changed the job %d times within a day, which is the limit: correct the cause, or set what the job needs in its spec", today)
	}
	undone := r.undone(c)
	if slices.ContainsFunc(undone, func(d flink.Decision) bool { return d.Why == UndoneByPerson }) {
		return nil, "a person undid this remedy, so the agent does not try it again before the spec changes"
	}
	for _, cure := range r.cures {
		for _, step := range cure.steps(c) {
			if !slices.ContainsFunc(undone, func(d flink.Decision) bool { return sameTarget(d.Changes, step) }) {
				return step, ""
			}
		}
	}
	beyond := ""
	if r.beyond != nil {
		beyond = r.beyond(c.Spec)
	}
	if len(undone) > 0 {
		return nil, "what the agent can change did not help: correct the cause, or set what the job needs in its spec" + beyond
	}
	if user, is := r.cures[0].(put); is {
		return nil, user.against(c)
	}
	return nil, "the agent raises this no further by itself: set what the job needs in " + r.cures[0].field() + beyond
}

// undone are the decisions of the rule that were taken back since the spec was last changed.
func (r rule) undone(c Case) []flink.Decision {
	var all []flink.Decision
	for _, d := range c.Decisions {
		if d.Rule == r.id && d.Outcome == flink.Undone && !d.At.Before(c.Edited) {
			all = append(all, d)
		}
	}
	return all
}

// hidden is a recent failure from which those of the rule may follow; empty: none.
func (r rule) hidden(c Case) string {
	for _, s := range c.Signs {
		if slices.Contains(r.hiddenBy, s.ID) && s.Count > 0 && c.Now.Sub(s.Last) <= fresh {
			return s.Said
		}
	}
	return ""
}

// sameTarget reports whether two changes lead to the same values, wherever they begin.
func sameTarget(a, b []flink.Change) bool {
	return slices.EqualFunc(a, b, func(x, y flink.Change) bool { return x.Field == y.Field && x.After == y.After })
}

// evidence says what was counted and read.
func (r rule) evidence(s flink.Sign) string {
	where := ""
	if s.Source != "" {
		where = " of a " + s.Source
		if s.Source == jobManager {
			where = " of the " + s.Source
		}
	}
	row := ""
	if r.unproven {
		row = ", progress between them is not known"
	} else if r.inRow {
		row = ", no progress between them"
	}
	return fmt.Sprintf("%d failures%s within %s%s; the newest: %s", s.Count, where, s.Last.Sub(s.First).Round(time.Second), row, s.Said)
}

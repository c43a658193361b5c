package fallback

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// History finds the spec of a generation of a job.
type History func(generation int32) (flink.Spec, bool)

// Next is a job's fallback after a report of the cluster that holds it. A report that knows less, such as that of an agent
// without records, takes nothing away.
func Next(j flink.Job, st flink.Status, history History) flink.Fallback {
	f := j.Fallback
	if n := len(st.Settled); n > 0 && (f.Good == nil || f.Good.Generation <= st.Settled[n-1]) {
		if v := version(j, st.Settled[n-1], st, st.ProvenOverrides(), history); v != nil {
			f.Good = v
		}
	}
	switch ran := st.ObservedGeneration; {
	case st.Run == 0 && runningIsSuperseded(j):
		f.Running = nil
		if last := j.History.Head.Generation; last < j.Generation {
			f.Running = version(j, last, st, j.Overrides, history)
		}
	case st.Run == 0, f.Resume && !st.Restored.Proven:
	case ran >= j.Generation && awaitsEmptyStart(j, st):
	case ran >= j.Generation:
		f.Running = nil
	case st.Restored.Proven && st.State != flink.Failed, slices.Contains(st.Settled, ran):
		f.Running = version(j, ran, st, st.RunningOverrides(), history)
	case f.Running != nil && f.Running.Generation != ran:
		f.Running = nil
	}
	if f.Running == nil || f.Good != nil && f.Good.Generation > f.Running.Generation {
		return flink.Fallback{Good: f.Good}
	}
	if st.RecordedRestart < j.Restart {
		return f
	}
	if refusal, ok := plan.RefusalIn(st); ok && st.RecordedGeneration == j.Generation {
		if refusal.Change.ID == "" && refusal.Reason == f.Refused.Reason {
			refusal.Change = f.Refused.Change // see Shown
			refusal.Verdict = f.Refused.Verdict
		}
		if refusal.Verdict.Equal(f.Refused.Verdict) { // fallbacks are compared with ==
			refusal.Verdict = f.Refused.Verdict
		}
		f.Refused = refusal
	}
	if st.State == flink.Running && !f.IsRefused() {
		f.Resume = false
	}
	return f
}

// runningIsSuperseded reports whether a later version than Fallback.Running has taken over the job's state. An edit that works does
// not change the saved fallback, so only the history knows of it once the agent has lost its records.
func runningIsSuperseded(j flink.Job) bool {
	f, last := j.Fallback, j.History.Head.Generation
	refusesLast := func(v flink.Verdict) bool { return v.Generation == last && v.Kind == flink.VersionRefused }
	wasGivenUp := last < j.Generation && slices.ContainsFunc(j.History.Versions, refusesLast) // the spec's own refusal is in f
	laterHasRun := f.Running != nil && f.Running.Generation < last
	returnsToRunning := f.Resume || f.IsRefused() || wasGivenUp
	return laterHasRun && !returnsToRunning
}

// awaitsEmptyStart reports whether a stateless edit has stopped the version before it, which still has the job's state. A move must
// take that state along, since the edit may yet be refused.
func awaitsEmptyStart(j flink.Job, st flink.Status) bool {
	before := j.Fallback.Running
	if j.Spec.Stateful() || before == nil || st.History == nil {
		return false
	}
	head := st.History.Head
	return before.Spec.Stateful() && head.Snapshot != "" && head.Generation == before.Generation
}

// version is a generation with its overrides; nil: its spec is not known. An edit ends the overrides of the fields that it
// changes, even if it is refused, so only a report from before the edit replaces the saved ones.
func version(j flink.Job, generation int32, st flink.Status, overrides []flink.Override, history History) *flink.Version {
	for _, v := range []*flink.Version{j.Fallback.Running, j.Fallback.Good} {
		switch {
		case v == nil || v.Generation != generation:
		case st.RecordedGeneration == generation && st.Run > 0:
			return &flink.Version{Generation: generation, Spec: v.Spec, Overrides: overrides}
		default:
			return v
		}
	}
	spec, ok := history(generation)
	if !ok {
		return nil
	}
	return &flink.Version{Generation: generation, Spec: spec, Overrides: overrides}
}

// Reported is a job with the fallback and the overrides that follow from a report. recordLost: its agent has forgotten the job.
func Reported(j flink.Job, st flink.Status, recordLost bool, history History) flink.Job {
	j.Fallback = Next(j, st, history)
	if st.Run > 0 || recordLost {
		j.Overrides = st.RunningOverrides()
	}
	return j
}

// Shown is a report as users see it. An agent that cannot get the fallback is ordered to run the earlier version, and knows nothing
// of the refused one.
func Shown(j flink.Job, st flink.Status) flink.Status {
	st = withRefusal(j, st)
	// An agent that knows the refusal only from its order does not know the change.
	change := j.Fallback.Refused.Change
	if st.Situation == string(plan.PreflightRefused) && st.RefusedChange.ID == "" && change.ID != "" {
		st.RefusedChange = change
		st.RefusedChange.Generation = j.Generation
		st.Verdict = j.Fallback.Refused.Verdict
	}
	return st
}

func withRefusal(j flink.Job, st flink.Status) flink.Status {
	f := j.Fallback
	if !f.Resume || !f.IsRefused() || st.RecordedGeneration != f.Running.Generation {
		return st
	}
	if st.Condition(flink.ConditionReady).Status == flink.True {
		st = plan.WithRefusal(st, j.Generation, f.Refused)
	}
	if (st.State == flink.Suspended) == (j.Spec.State == flink.StateSuspended) {
		st.RecordedGeneration = j.Generation
	}
	return st
}

// Settled adds to the settled generations in a report the earlier ones that its agent does not know.
func Settled(known, reported []int32) []int32 {
	if len(known) == 0 || len(reported) > 0 && slices.Equal(known, reported) {
		return reported
	}
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(known, reported))))
	return all[max(0, len(all)-flink.MaxSettled):]
}

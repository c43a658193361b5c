package flink

import "fmt"

// Effects says in sentences what it means for a job that its spec changes. before is nil for a job that is created.
//
// Deprecated: It knows neither the state of the job nor that of its cluster. Use PreviewJob of the admin API.
func Effects(before *Spec, after Spec) []string {
	switch runs := after.State != StateSuspended; {
	case before == nil && !runs:
		return []string{"The job stays suspended."}
	case before == nil:
		return []string{fmt.Sprintf("Cluster %s starts the job.", after.Cluster)}
	case before.State != StateSuspended && !runs:
		return []string{"The job stops.", keeps(after)}
	case before.State == StateSuspended && runs:
		return []string{"The job starts again.", resumes(after)}
	case !runs:
		return []string{"The job stays suspended."}
	case !NeedsNewRun(*before, after):
		return []string{"The job does not restart."}
	}
	return RestartEffects(after)
}

// RestartEffects says how a running job is replaced by a run of a spec.
//
// Deprecated: It knows neither the state of the job nor that of its cluster. Use PreviewJob of the admin API.
func RestartEffects(after Spec) []string {
	how := "The job restarts: the new run comes up and is checked beside the old one, then takes over."
	if after.Check == CheckNever {
		how = "The job restarts: the new run comes up beside the old one, then takes over. Its program is not checked."
	}
	if after.Switch == SwitchCold {
		how = "The job restarts: the old run stops before the new one starts."
	}
	out := []string{how, keeps(after)}
	if after.ReturnsWhenFailing() {
		out = append(out, fmt.Sprintf("If the new version fails twice within %s, the job returns to the last good one.", after.SettleTime()))
	}
	return out
}

// keeps says what becomes of the state of a run that stops.
func keeps(s Spec) string {
	switch s.UpgradeMode {
	case UpgradeStateless:
		return "Its state is given up."
	case UpgradeLastState:
		return "Its state is kept in its newest checkpoint."
	}
	return "Its state is kept in a savepoint."
}

func resumes(s Spec) string {
	if !s.Stateful() {
		return "It starts without state."
	}
	return "It continues from its newest state."
}

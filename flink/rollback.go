package flink

import "time"

// Values of Spec.Rollback.
const (
	RollbackAuto  = "auto"
	RollbackNever = "never"
)

// DefaultSettle is how long a new version of a job has to run without failing unless its spec says otherwise.
const DefaultSettle = 2 * time.Minute

// Bounds of Spec.Settle.
const (
	MinSettle = 10 * time.Second
	MaxSettle = 24 * time.Hour
)

// ReturnsWhenFailing reports whether a job goes back to its last good version when this one fails before it has settled.
func (s Spec) ReturnsWhenFailing() bool { return s.Rollback != RollbackNever }

// SettleTime is the parsed Settle, or the default when empty or unparsable.
func (s Spec) SettleTime() time.Duration {
	d, err := time.ParseDuration(s.Settle)
	if err != nil || d <= 0 {
		return DefaultSettle
	}
	return d
}

// WithoutConsent is the spec of a version that a job returns to. Its consents were for the state before it.
func (s Spec) WithoutConsent() Spec {
	s.StateChange, s.AllowNonRestoredState = StateChange{}, false
	return s
}

// GivingUpNoMoreThan is the spec of an earlier version that starts in place of another. It gives up state only if both specs say so.
func (s Spec) GivingUpNoMoreThan(now Spec) Spec {
	s.AllowNonRestoredState = s.AllowNonRestoredState && now.AllowNonRestoredState
	if !s.Stateful() {
		s.UpgradeMode = now.UpgradeMode
	}
	return s
}

// RolledBackFrom is the spec that a rollback applies in place of another. It gives up state only in ways that both specs allow.
// runs: the job still runs with it.
func (s Spec) RolledBackFrom(now Spec, runs bool) Spec {
	back := s.WithoutConsent().At(now)
	back.AllowNonRestoredState = s.AllowNonRestoredState && now.AllowNonRestoredState
	if runs || s.StateChange == now.StateChange {
		back.StateChange = s.StateChange // a released agent needs it until that run has saved
	}
	if !runs && !s.Stateful() {
		back.UpgradeMode = now.UpgradeMode
	}
	return back
}

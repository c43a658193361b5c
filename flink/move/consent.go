package move

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// A consent counts once, and a lost cluster may have used it unseen. The state that it has left needs no second consent, but an
// older one would. So a person who names another state has to consent again.

// endConsentOpenSince ends the open consent if it is older than a failover.
func (d *draft) endConsentOpenSince(failoverBegan time.Time) {
	if consent := d.open().Consent; !consent.At.After(failoverBegan) {
		d.close(consent, flink.IntentNotKnown)
	}
}

// endConsentOfLostCluster ends the open consent if one of the job's failovers has met it.
func (d *draft) endConsentOfLostCluster() {
	for _, m := range d.job.AllMoves() {
		if m.IsFailover() {
			d.endConsentOpenSince(m.Began)
		}
	}
}

// endConsentOfLostHistory ends the first consent with which a job would arrive after the hub and its cluster were both lost. Nobody
// is left who knows whether it is used up, and an old manifest may have brought it back. The refusal that follows has a new id.
func (f *failover) endConsentOfLostHistory(d *draft) {
	j := &d.job
	hasEndedOne := slices.ContainsFunc(j.History.Intents, func(i flink.Intent) bool {
		return i.IsConsent() && i.Outcome == flink.IntentNotKnown && !i.ClosedAt.Before(f.Began)
	})
	if !f.LostTerms || hasEndedOne {
		return
	}
	if f.Spec != nil {
		j.History = history.Follow(j.History, history.Edit{Generation: j.Generation + 1, Spec: *f.Spec, Who: f.By, At: d.now})
	}
	d.close(d.open().Consent, flink.IntentNotKnown)
}

// endPermissionOfLostHistory takes spec.allowNonRestoredState from a job that arrives after the hub and its cluster were both lost.
// The user may have removed it since the backup, and the job may have state again that it would drop. An edit that has come with the
// failover is the user's word of today.
func (f *failover) endPermissionOfLostHistory(d *draft) {
	if !f.LostTerms || f.Spec != nil {
		return
	}
	strict := func(s flink.Spec) flink.Spec {
		s.AllowNonRestoredState = false
		return s
	}
	if d.job.Spec.AllowNonRestoredState {
		d.writes.Note = "without spec.allowNonRestoredState, which the hub may know only from its backup"
	}
	d.job.Spec = strict(d.job.Spec)
	d.job.Fallback = d.job.Fallback.WithSpecs(strict)
}

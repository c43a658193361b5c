package move

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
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

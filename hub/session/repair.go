package session

import (
	"bytes"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// An agent may have less on record than its cursor says, or something else: records are objects that people can delete and
// edit while no agent runs. The root of its live rows tells. All rows are sent again then; the agent takes what it misses
// and passes over the rest, and nothing is deleted by it.

// apartMessage is for people, where that was not enough.
const apartMessage = "The cluster runs jobs that this hub does not know, for example after a restore. They keep running. " +
	"Apply again all changes made since the backup, and see `waterwheel recover`. Only an operator of that cluster can stop the others (docs/operations/backup.md)"

// compare takes the root of the agent's live rows, at a revision where nothing newer waits for it: at the Hello, and in each
// Tick. The receiver's goroutine alone calls it, and run before there is one.
func (sn *session) compare(at store.Revision, root []byte) (ours []byte) {
	ours, newest := sn.srv.cfg.Store.Root(sn.peer.ClusterUID)
	if at < newest {
		return nil // the agent cannot have it yet
	}
	if len(root) == 0 || !sn.settled(newest) {
		return ours
	}
	if bytes.Equal(ours, root) {
		sn.srv.note(sn, func(l *Live) { l.Apart = nil })

		return ours
	}
	if sn.repaired {
		sn.srv.note(sn, func(l *Live) { l.Apart = bytes.Clone(root) })

		return ours
	}
	sn.repaired = true
	if sn.srv.cfg.Metrics != nil {
		sn.srv.cfg.Metrics.Divergence.Inc()
	}
	sn.srv.note(sn, func(l *Live) { l.Divergences++ })
	sn.srv.log.Warn("the agent's records do not match its cursor: sending all rows again", telemetry.KeyCluster, sn.peer.ClusterUID,
		telemetry.KeyRevision, int64(at))
	sn.mu.Lock()
	sn.window.anew = true
	sn.mu.Unlock()

	return ours
}

// settled reports whether the agent has acked all that it was sent, and no live row up to a revision is still to be sent.
func (sn *session) settled(upTo store.Revision) bool {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	w := sn.window

	return !w.anew && len(w.unacked) == 0 && max(w.sent, w.known) >= upTo
}

// again begins the window with what the agent has on record and has to be sent all the same. Refused rows are not sent again to an
// agent that would not look at them.
func (sn *session) again() {
	refused, from := sn.srv.cfg.Store.Again(sn.peer.ClusterUID)
	sn.window.sent = min(sn.window.known, from-1)
	if sn.hello.GetFeatures()&feed.LooksAgain != 0 {
		sn.window.refused = refused
	}
}

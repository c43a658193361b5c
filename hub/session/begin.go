package session

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// greeting is what of a Hello decides how the stream begins.
type greeting struct {
	Cursor   feed.Cursor // zero: none
	MaxEpoch int64       // greatest epoch number it ever saw
	Offers   bool        // it can offer its rows
}

// verdict is how a stream begins.
type verdict int

const (
	resume        verdict = iota + 1
	compare               // the two records have to be compared
	raiseEpoch            // a later epoch must be begun first, then ask again
	epochAhead            // refused: no clock of ours explains the epoch number
	offer                 // the agent offers its rows, then gets all of the hub's
	confirmUnseen         // resume, and confirm the cluster without an offer
)

// decision is a verdict, where to resume from, and the reason in words for people.
type decision struct {
	Verdict verdict
	From    store.Revision
	Forked  bool // the agent's cursor is of another history, and does not count
	Why     string
}

// maxEpochAhead is how far before the clock an epoch number, which is about seconds of wall time, is believed.
const maxEpochAhead = 24 * time.Hour

// begin decides how a stream begins. The ancestry is the hub's branch of history, its last span being the current epoch.
func begin(g greeting, ancestry []store.Span, now time.Time) decision {
	var current store.Span
	if n := len(ancestry); n > 0 {
		current = ancestry[n-1]
	}
	switch {
	case current.Epoch.Number < g.MaxEpoch && g.MaxEpoch > now.Add(maxEpochAhead).Unix():
		return decision{Verdict: epochAhead, Why: fmt.Sprintf(
			"the agent saw epoch %d, more than a day ahead of this hub's clock: correct the clock of this hub, or find the hub that created that epoch", g.MaxEpoch)}
	case current.Epoch.Number < g.MaxEpoch:
		return decision{Verdict: raiseEpoch, Why: "the agent saw a later epoch"}
	case g.Cursor.IsZero():
		// It may have rows all the same: it died before it wrote its first cursor, or somebody deleted that. It is sent all of
		// them, tombstones too, and takes what is newer than its own.
		return decision{Verdict: resume, Why: "the agent has no saved cursor"}
	}
	for _, span := range ancestry {
		if span.Epoch.ID != g.Cursor.EpochID {
			continue
		}
		if rev := store.Revision(g.Cursor.Revision); rev >= 0 && rev <= span.Last {
			return decision{Verdict: resume, From: rev, Why: "the cursor is in this hub's history"}
		}

		return decision{Verdict: compare, Why: fmt.Sprintf(
			"the agent has revision %d of an epoch that ended at %d here: this hub lost changes, for example after a restore", g.Cursor.Revision, span.Last)}
	}

	return decision{Verdict: compare, Why: "the agent's cursor is not in this hub's history, for example after a restore from a backup"}
}

// withRecovery is a decision of begin for a cluster of a hub that may have lost changes.
func withRecovery(d decision, g greeting, r store.Recovery) decision {
	switch {
	case d.Verdict != resume && d.Verdict != compare:
		return d
	case d.Verdict == compare && !r.Unconfirmed && r.Cursor == cursorText(g.Cursor):
		return decision{Verdict: resume, Forked: true, Why: "the agent has offered its rows, and has received nothing since"}
	case g.Offers && (d.Verdict == compare || r.Unconfirmed):
		return decision{Verdict: offer, Forked: true, Why: d.Why}
	case d.Verdict == resume && r.Unconfirmed: // nothing that the hub lost has reached it, or a person has replaced it
		d.Verdict = confirmUnseen
	}

	return d
}

package recovery

import (
	"fmt"
	"time"
)

// Cause is how a hub came to know that it has lost changes.
type Cause string

// The causes.
const (
	Restored        Cause = "Restored"        // a person restored a backup
	DatabaseSetBack Cause = "DatabaseSetBack" // a replica or a person reported that the database lacks commits
	AgentAhead      Cause = "AgentAhead"      // an agent has changes that the store lacks
)

// Loss says that a hub has lost changes.
type Loss struct {
	Cause   Cause
	FoundAt time.Time
	// KeptUntil is up to when the hub still has the revocations, removals, cordons and quotas among them; zero: it has none.
	KeptUntil time.Time `json:",omitzero"`
}

// shownFor is how long people are told of a loss.
const shownFor = 30 * 24 * time.Hour

// IsRecent reports whether people are still told of the loss. The zero Loss is not.
func (l Loss) IsRecent(now time.Time) bool { return now.Sub(l.FoundAt) < shownFor }

// Message says what happened.
func (l Loss) Message() string {
	at := l.FoundAt.UTC().Format(time.RFC3339)
	var happened string
	switch l.Cause {
	case Restored:
		happened = fmt.Sprintf("The hub was restored at %s, and has lost the changes made after the backup.", at)
	case DatabaseSetBack:
		happened = fmt.Sprintf("The hub has lost changes: at %s its database lacked commits, after a failover or a restore of the database.", at)
	default:
		happened = fmt.Sprintf("The hub has lost changes: at %s an agent had newer ones. The store was set back, for example by a failover "+
			"of the database or from a snapshot of the volume.", at)
	}
	if l.KeptUntil.IsZero() {
		return happened
	}
	return fmt.Sprintf("%s It has kept the revocations, removals, cordons and quotas made until %s.", happened, l.KeptUntil.UTC().Format(time.RFC3339))
}

// ToRepeat lists the lost changes that no agent can return.
func (l Loss) ToRepeat() []string {
	restrictions := []string{
		"revocations and sign-outs: revoked tokens and admins work again, until you revoke them again",
		"removals of clusters and webhooks: they work again, until you remove them again",
		"cordons and quotas, and changes of a cluster's tenants that had not reached its agent",
	}
	if !l.KeptUntil.IsZero() {
		restrictions = []string{"revocations, removals, cordons and quotas made after " + l.KeptUntil.UTC().Format(time.RFC3339) + ", if there were any"}
	}
	return append(restrictions,
		"changes of jobs that had reached no agent or only a lost one, spec.placement and spec.priority: apply your manifests again",
		"spec.failover, unless the job's agent has returned it: apply your manifests again",
		"moves and failovers whose target was not starting the job yet",
		"values of secrets that no job uses, and uploaded jars of jobs without state: set them again, and apply your manifests again",
		"new tokens, webhooks and tenants without jobs, labels of clusters, and healing rules of tenants",
	)
}

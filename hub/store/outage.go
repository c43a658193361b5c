package store

import (
	"errors"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// Outage is why a hub cannot use its database. Its texts name no server, so anybody may read them.
type Outage struct {
	Cause  string // one word, for metrics
	What   string
	Remedy string
}

// OutageOf explains an error of the database.
func OutageOf(err error) Outage {
	switch {
	case errors.Is(err, postgres.ErrReadOnly):
		return Outage{
			"read_only", "the hub's database is read-only",
			"Turn off default_transaction_read_only, or let the hub's URL lead to the primary",
		}
	case errors.Is(err, postgres.ErrNoStandby):
		return Outage{
			"no_standby", "the hub's database waits for a synchronous standby and commits nothing",
			"Start the standby, or name another in synchronous_standby_names",
		}
	case errors.Is(err, postgres.ErrNoCommit):
		return Outage{
			"no_commit", "the hub's database answers but does not commit",
			"Check its disk, its locks and the privileges of the hub's user",
		}
	case errors.Is(err, postgres.ErrEmpty):
		return Outage{
			"empty", "the hub's database holds no hub",
			"Create one with `waterwheel-hub database init`, or move one there with `waterwheel-hub database import`",
		}
	}
	return Outage{"unreachable", ErrNoDatabase.Error(), "Check the database and the network to it"}
}

// Message is the answer to a call that was not carried out.
func (o Outage) Message() string {
	return o.What + ", so the hub answers no calls. Jobs keep running. " + o.Remedy + "; the hub's log has details"
}

package notify

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// The types of events.
const (
	failoverWaiting   = "failover.waiting"
	failoverStarted   = "failover.started"
	failoverBlocked   = "failover.blocked"
	failoverCompleted = "failover.completed"
	jobRolledBack     = "job.rolledback"
	jobStopped        = "job.stopped"
	jobFinding        = "job.finding"
	jobSlot           = "job.slot"
	jobAttention      = "job.attention"
	clusterLost       = "cluster.lost"
	clusterBack       = "cluster.back"
	testEvent         = "test"
)

// eventTypes are those that a webhook can choose from.
var eventTypes = []string{
	failoverWaiting, failoverStarted, failoverBlocked, failoverCompleted, jobRolledBack, jobStopped, jobFinding, jobSlot, jobAttention,
	clusterLost, clusterBack, rolloutStarted, rolloutHalted, rolloutFinished, tokenExpiring, hubCredentialExpiring,
}

const (
	byHub   = "hub"
	byAgent = "agent"
)

// stopReasons are the reasons of a summary that mean a stopped job, if it is critical. The others pass, or have their own event.
var stopReasons = []string{report.Failed, report.Failing, report.Stalled, report.Refused, report.NotApplied, report.ClusterRemoved}

// Summary is what a job's viewers see of it.
type Summary struct {
	Reason, Message string // why it needs a person; empty: it needs none
	Critical        bool   // it should work and does not
	Live, Stale     bool   // neither: its cluster was removed
	Works           bool   // it runs, or rests as its spec says
	Recorded        int32  // generation + restart that its agent has recorded; it grows with each edit and restart
	Slots, SlotsKey string // see report.Report
	MayPass         bool   // it does not work, and may recover by itself
}

// moment is when the hub looks.
type moment struct {
	now, hubStart time.Time
	clusterName   func(uid string) string
}

type jobFacts struct {
	store.Job
	Summary
	cluster string
}

// jobEvents returns what a tenant has not been told about a job, and its notice after that.
func jobEvents(told store.Notice, j jobFacts, at moment) (store.Notice, []store.Event) {
	events := slices.Concat(failoverEvents(&told, j, at), rollbackEvents(&told, j, at.now), stopEvents(&told, j, at.now),
		findingEvents(&told, j, at.now), slotEvents(&told, j, at.now), attentionEvents(&told, j, at))
	for i := range events {
		e := &events[i]
		e.Message = inTenant(e.Message, j.Tenant)
		e.ID, e.Job, e.Cluster = digest(j.UID, e.Type, e.By, e.At.UnixNano()), j.Name, cmp.Or(e.Cluster, j.cluster)
	}

	return told, events
}

func failoverEvents(told *store.Notice, j jobFacts, at moment) (events []store.Event) {
	m, ok := lastFailover(j.Job)
	add := func(typ string, when time.Time, message string) {
		events = append(events, store.Event{
			Type: typ, At: when, From: at.clusterName(m.From), Cluster: at.clusterName(m.To), By: m.By, Message: message,
		})
	}
	if ok && m.ID != told.Failover {
		told.Failover, told.Blocked, told.Completed, told.Waiting = m.ID, false, false, false
		add(failoverStarted, m.Began, "")
	}
	// After the hub's start, each target is disconnected for a moment.
	certain := cmp.Or(m.Why, m.UnusableWhy) != "" || at.now.Sub(at.hubStart) >= presence.ReconnectsWithin
	if j.AwaitsTarget() && j.Reason == report.MoveBlocked && certain && !told.Blocked {
		told.Blocked = true
		add(failoverBlocked, at.now, j.Message)
	}
	if m.Phase == move.Moved && !told.Completed {
		told.Completed = true
		add(failoverCompleted, m.Since, "")
	}
	switch {
	case j.Reason == flink.ConditionFailoverWaits && !told.Waiting:
		told.Waiting = true
		events = append(events, store.Event{Type: failoverWaiting, At: at.now, Message: j.Message})
	case j.Reason != flink.ConditionFailoverWaits && j.Live: // the reason alone also goes while the hub starts
		told.Waiting = false
	}

	return events
}

func lastFailover(j store.Job) (move.Move, bool) {
	if j.Move != nil && j.Move.IsFailover() {
		return *j.Move, true
	}
	for _, m := range slices.Backward(j.Moves) {
		if m.IsFailover() {
			return m, true
		}
	}

	return move.Move{}, false
}

func rollbackEvents(told *store.Notice, j jobFacts, now time.Time) (events []store.Event) {
	if r := j.Rollback; r != nil && r.Revision != told.Rollback {
		told.Rollback = r.Revision
		events = append(events, store.Event{Type: jobRolledBack, At: r.At, By: r.By, Generation: r.Generation})
	}
	// The refusal outlasts moves, which change the job's generation. An edit or a restart ends it.
	f := j.Fallback
	if f.Refused.Reason != "RolledBack" || f.Running == nil {
		told.RolledBack = ""
	} else if why := digest(f.Refused.Message); why != told.RolledBack {
		told.RolledBack = why
		events = append(events, store.Event{
			Type: jobRolledBack, At: now, By: byAgent, Generation: f.Running.Generation,
			Message: fmt.Sprintf("Generation %d was refused: %s", j.Generation, f.Refused.Message),
		})
	}

	return events
}

// stopEvents tells of a stop once, however often the agent retries. It tells again after the job has worked, or a person has tried.
func stopEvents(told *store.Notice, j jobFacts, now time.Time) []store.Event {
	isKnownToStand := !j.Stale && slices.Contains(stopReasons, j.Reason) || j.Reason == report.NoAPIServer
	switch {
	case j.Critical && isKnownToStand:
		if told.Stopped <= j.Recorded {
			told.Stopped = j.Recorded + 1

			return []store.Event{{Type: jobStopped, At: now, Reason: j.Reason, Message: j.Message}}
		}
	case j.Works:
		told.Stopped = 0
	}

	return nil
}

// findingEvents tells once of a finding that harms the output, and of damaged state. A cluster that is cut off does not end it.
func findingEvents(told *store.Notice, j jobFacts, now time.Time) []store.Event {
	switch harms := flink.FindingKind(j.Reason).HarmsOutput() || j.Reason == report.StateDamaged; {
	case harms && told.Finding != j.Reason:
		told.Finding = j.Reason

		return []store.Event{{Type: jobFinding, At: now, Reason: j.Reason, Message: j.Message}}
	case !harms && j.Live:
		told.Finding = ""
	}

	return nil
}

// slotEvents tells once of slots that were left behind or have rested for long. A job that moves has no status for a moment.
func slotEvents(told *store.Notice, j jobFacts, now time.Time) []store.Event {
	switch {
	case j.SlotsKey != "" && j.SlotsKey != told.Slots:
		told.Slots = j.SlotsKey

		return []store.Event{{Type: jobSlot, At: now, Message: j.Slots}}
	case j.SlotsKey == "" && j.Works:
		told.Slots = ""
	}

	return nil
}

// deletedSlotsAreNewsFor keeps a new webhook from getting the deletions of a month.
const deletedSlotsAreNewsFor = 24 * time.Hour

// deletedJobEvents tells once of the slots that a deleted job has left.
func deletedJobEvents(told store.Notice, d store.DeletedJob, slots flink.Slots, now time.Time) (store.Notice, []store.Event) {
	const key = "deleted"
	if told.Slots == key || now.Sub(d.At) > deletedSlotsAreNewsFor {
		return told, nil
	}
	words := []string{"The job is deleted."}
	for _, slot := range slots {
		words = append(words, preview.DeletedSlotWords(slot))
	}

	return store.Notice{Slots: key}, []store.Event{{
		ID: digest(d.UID, jobSlot), Type: jobSlot, At: d.At, Job: d.Name, Cluster: d.Cluster, Message: strings.Join(words, " "),
	}}
}

// Contact is what the hub has heard of a cluster's agent.
type Contact struct {
	Connected bool
	LastSeen  time.Time // zero: not since the hub started
}

type clusterFacts struct {
	store.Cluster
	Contact
	tenant     string
	hasJobs    bool // of the tenant
	onlyTenant bool // the hub has no other
}

// clusterEvents is jobEvents for a cluster.
func clusterEvents(told store.Notice, c clusterFacts, at moment) (store.Notice, []store.Event) {
	event := func(typ, message string) []store.Event {
		return []store.Event{{ID: digest(c.tenant, c.UID, typ, at.now.UnixNano()), Type: typ, At: at.now, Cluster: c.Name, Message: message}}
	}
	concerns := c.OwnedBy(c.tenant) || c.hasJobs
	silent := !c.Connected && presence.Agent{LastSeen: c.LastSeen, HubStarted: at.hubStart, Now: at.now}.IsMissed(c.JoinedAt, presence.WebhooksTellAfter)
	switch {
	case c.State != store.ClusterJoined:
		return store.Notice{}, nil
	case told.Lost && c.Connected && (concerns || c.onlyTenant):
		return store.Notice{}, event(clusterBack, "")
	case c.Connected:
		return store.Notice{}, nil
	case !told.Lost && silent && concerns:
		return store.Notice{Lost: true}, event(clusterLost, "Its agent is not connected to the hub. Its jobs may still run")
	}

	return told, nil
}

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))

	return hex.EncodeToString(sum[:16])
}

package store

import (
	"context"
	"time"
)

// Webhook is an address that gets the events of a tenant. Its signing secret is never stored.
type Webhook struct {
	Tenant, Name string
	ID           string // random; the signing secret is derived from it and the hub's keys
	Origin       string // scheme, host and port of its URL
	SealedURL    []byte // encrypted with the hub's keys
	Format       string
	Events       []string `json:",omitempty"` // types; none: all
	CreatedAt    time.Time
	CreatedBy    string

	Queue   []Event  `json:",omitempty"` // not delivered yet, oldest first
	Last    Delivery `json:",omitzero"`
	GivenUp int64    `json:",omitzero"` // events
}

// Waiting counts the events that are not delivered yet.
func (w Webhook) Waiting() (n int) {
	for _, e := range w.Queue {
		n += 1 + e.More
	}
	return n
}

// Event is something that happened to a job, a cluster or a credential.
type Event struct {
	ID, Type string
	At       time.Time
	QueuedAt time.Time

	Job, Cluster    string   `json:",omitempty"` // names
	Credential      string   `json:",omitempty"` // its full name
	From            string   `json:",omitempty"` // the cluster that a failover leaves
	By              string   `json:",omitempty"`
	Reason, Message string   `json:",omitempty"`
	Generation      int32    `json:",omitzero"`  // that a rollback returns to
	More            int      `json:",omitzero"`  // later events of its type that it stands for
	Others          []string `json:",omitempty"` // the first of their jobs or clusters
}

// Delivery is one attempt to deliver an event.
type Delivery struct {
	At                 time.Time
	EventID, EventType string
	Delivered          bool
	Result             string
}

// Notice is what the webhooks of a tenant have been told about one job, cluster, rollout or credential. It is saved with the events that tell it.
type Notice struct {
	Failover    string   `json:",omitzero"` // id of the last one that started
	Blocked     bool     `json:",omitzero"` // that failover
	Completed   bool     `json:",omitzero"` // the same
	Waiting     bool     `json:",omitzero"` // for a failover
	Rollback    Revision `json:",omitzero"` // of the last one by a person
	RolledBack  string   `json:",omitzero"` // hash of why the agent rolled the job back, while that stands
	Stopped     int32    `json:",omitzero"` // 1 + generation + restart with which the job stopped, until it works again
	Finding     string   `json:",omitzero"` // its kind, while the job needs a person for it
	Slots       string   `json:",omitzero"` // the key of the slots that need a person
	Attention   string   `json:",omitzero"` // the reason that no other event has told of
	AttentionAt int64    `json:",omitzero"` // Unix time of that
	Lost        bool     `json:",omitzero"`
	Rollout     string   `json:",omitzero"` // its state, and since when
	Expires     int64    `json:",omitzero"` // Unix time of the end of a credential
}

// Rollback is a person's return to an earlier spec of a job.
type Rollback struct {
	Revision   Revision
	Generation int32 // whose spec the job got
	At         time.Time
	By         string
}

// Webhook of a tenant by name.
func (r reads) Webhook(tenant, name string) (Webhook, bool) {
	return get[Webhook](r.txn, tableWebhooks, key(tenant, name))
}

// Webhooks lists all webhooks by tenant and name.
func (r reads) Webhooks() []Webhook {
	return values[Webhook](rowsUnder(r.txn, tableWebhooks, indexID, ""))
}

// WebhooksOf lists the webhooks of a tenant by name.
func (r reads) WebhooksOf(tenant string) []Webhook {
	return values[Webhook](rowsUnder(r.txn, tableWebhooks, indexID, prefix(tenant)))
}

// NoticesOf returns a new map with the notices of a tenant, by the uid of their job or cluster.
func (r reads) NoticesOf(tenant string) map[string]Notice {
	notices, start := map[string]Notice{}, prefix(tenant)
	for row := range rowsUnder(r.txn, tableNotices, indexID, start) {
		notices[row.key[len(start):]] = valueOf[Notice](row)
	}
	return notices
}

// PutWebhook adds or replaces a webhook.
func (t *Txn) PutWebhook(v Webhook) { t.put(tableWebhooks, key(v.Tenant, v.Name), v, nil) }

// DeleteWebhook drops a webhook. The notices of a tenant go with its last one.
func (t *Txn) DeleteWebhook(tenant, name string) {
	t.delete(tableWebhooks, key(tenant, name))
	if len(t.WebhooksOf(tenant)) == 0 {
		for uid := range t.NoticesOf(tenant) {
			t.delete(tableNotices, key(tenant, uid))
		}
	}
}

// PutNotice replaces a notice. A zero one takes no row.
func (t *Txn) PutNotice(tenant, uid string, v Notice) {
	if v == (Notice{}) {
		t.delete(tableNotices, key(tenant, uid))
	} else {
		t.put(tableNotices, key(tenant, uid), v, nil)
	}
}

type rollbackKey struct{}

type rollbackOf struct {
	tenant, job string
	generation  int32
}

// AsRollback returns a context whose write of a job is saved as its Rollback too. To the code that writes it, a rollback is an edit
// like any other.
func AsRollback(ctx context.Context, tenant, job string, generation int32) context.Context {
	return context.WithValue(ctx, rollbackKey{}, rollbackOf{tenant, job, generation})
}

// RollsBackTo is the generation of AsRollback; 0: the write is no rollback.
func (t *Txn) RollsBackTo() int32 { return t.rollback.generation }

// markRollback completes a write under AsRollback, if it has changed the job.
func (t *Txn) markRollback(who string) {
	of := t.rollback
	if of == (rollbackOf{}) {
		return
	}
	if j, ok := t.JobByName(of.tenant, of.job); ok && j.Revision == t.revision {
		j.Rollback = &Rollback{Revision: t.revision, Generation: of.generation, At: t.now, By: who}
		t.PutJob(j)
	}
}

package notify

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// news is what a tenant has not been told yet.
type news struct {
	tenant  string
	notices map[string]store.Notice // that change, by uid
	events  []store.Event
}

// look compares the jobs and clusters of a tenant with its notices. The caller holds s.looking.
func (s *Service) look(tenant string) news {
	view := s.deps.Store.View()
	at := moment{now: time.Now(), hubStart: s.started, clusterName: func(uid string) string {
		c, _ := view.Cluster(uid)

		return c.Name
	}}
	told, summary := view.NoticesOf(tenant), s.deps.Summaries(&view)
	n := news{tenant: tenant, notices: map[string]store.Notice{}}
	note := func(uid string, next store.Notice) {
		if next != told[uid] {
			n.notices[uid] = next
		}
		delete(told, uid)
	}
	last, seen := s.sightings[tenant], sightings{}
	isAllPast := len(view.WebhooksOf(tenant)) == 0 // the first webhook is not told of what began before it
	var ofJobs []store.Event
	holders := map[string]string{} // names by uid
	for j := range view.EachJob(tenant) {
		a, _ := view.Assignment(j.UID)
		if _, known := holders[a.ClusterUID]; !known {
			holders[a.ClusterUID] = at.clusterName(a.ClusterUID)
		}
		facts := jobFacts{j, summary(j), holders[a.ClusterUID]}
		if facts.Reason != "" && !isAllPast {
			seen[j.UID] = sighted(last[j.UID], facts.Summary, at.now)
			facts.Summary = seen[j.UID].confirmed(facts.Summary, at.now)
		}
		next, events := jobEvents(told[j.UID], facts, at)
		note(j.UID, next)
		ofJobs = append(ofJobs, events...)
	}
	if s.sightings[tenant] = seen; len(seen) == 0 {
		delete(s.sightings, tenant)
	}
	for uid, slots := range s.deps.Store.SlotsOfDeletedJobs(&view, tenant) {
		if d, _ := view.DeletedJob(uid); len(slots) > 0 {
			next, events := deletedJobEvents(told[uid], d, slots, at.now)
			note(uid, next)
			ofJobs = append(ofJobs, events...)
		}
	}
	onlyTenant := !view.SeveralTenants()
	for _, c := range view.Clusters() {
		if _, hasJobs := holders[c.UID]; hasJobs || c.OwnedBy(tenant) || told[c.UID].Lost {
			next, events := clusterEvents(told[c.UID], clusterFacts{c, s.deps.Contact(c.UID), tenant, hasJobs, onlyTenant}, at)
			note(c.UID, next)
			n.events = append(n.events, events...)
		}
	}
	n.events = append(n.events, ofJobs...) // a lost cluster is the cause, so it comes first
	for _, r := range slices.Concat(view.Rollouts(tenant), view.Rollouts("")) {
		next, events := told[rolloutID(r)], []store.Event(nil)
		if !next.Completed {
			next, events = rolloutEvents(next, r, view.Steps(r), tenant)
		}
		note(rolloutID(r), next)
		n.events = append(n.events, events...)
	}
	for _, c := range s.dueCredentials(&view, tenant, at.now) {
		next, events := credentialEvents(told[credentialID(c)], c, tenant, at.now)
		note(credentialID(c), next)
		n.events = append(n.events, events...)
	}
	for gone, notice := range told {
		if notice.Expires < at.now.Unix() { // after its start, the hub knows some admins only when they call again
			n.notices[gone] = store.Notice{}
		}
	}

	return n
}

// save writes the notices, and gives the events to the webhooks that the tenant has.
func (n news) save(t *store.Txn) {
	for uid, notice := range n.notices {
		t.PutNotice(n.tenant, uid, notice)
	}
	if len(n.events) > 0 {
		for _, w := range t.WebhooksOf(n.tenant) {
			t.PutWebhook(enqueue(w, n.events, t.Now()))
		}
	}
}

// announce looks at a tenant and saves its news.
func (s *Service) announce(ctx context.Context, tenant string) error {
	s.looking.Lock()
	defer s.looking.Unlock()
	n := s.look(tenant)
	if len(n.notices) == 0 {
		return nil
	}
	audit := store.Audit{Who: byHub, Verb: "webhook.queue", Object: tenant, Tenant: tenant, Detail: fmt.Sprintf("events: %d", len(n.events))}
	_, err := s.deps.Store.Write(ctx, audit, func(t *store.Txn) error {
		if len(t.WebhooksOf(tenant)) > 0 {
			n.save(t)
		}

		return nil
	})
	if err == nil {
		for _, e := range n.events {
			s.events.WithLabelValues(e.Type).Inc()
		}
	}

	return err
}

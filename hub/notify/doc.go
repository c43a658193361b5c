// Package notify tells the webhooks of tenants about failovers, rollbacks, stopped jobs, lost clusters and expiring tokens.
//
// It looks at the jobs of tenants that have a webhook, and pure functions (events.go) compare them with what the tenant has been
// told. One write saves that together with the new events, so a restart neither loses an event nor makes it anew. Each webhook has
// its own bounded queue and its own sender; an event can arrive twice, with the same id.
//
// It promises to connect only where Config allows, to follow no redirect, and to put neither the path of a URL nor a word of a
// receiver into an error, a log or the audit log.
package notify

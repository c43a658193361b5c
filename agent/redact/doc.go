// Package redact keeps the secrets and the data of jobs out of what the hub gets. docs/adr/0025-texts-that-leave-the-cluster.md
// has the reasons.
//
// A Guard masks the values of a job's secrets as soon as a text is observed, before the planner can save it. It knows them by
// their prints alone, which the job's JobManager computes. ClassOnly reduces a text to the kind of its failure.
package redact

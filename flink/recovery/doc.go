// Package recovery decides what a hub that was restored from a backup does with the orders that its agents offer.
//
// Each decision concerns one job in one cluster, and has the same end in whatever order the clusters return. None starts a job, and
// none stops one unless a signed order proves that another cluster took it over. What the orders do not prove waits for a person.
// hub/jobs carries the decisions out.
package recovery

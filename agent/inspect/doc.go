// Package inspect answers the hub's calls for a job's logs and graph, and for the pages of its Flink. It enforces what the owner of
// the cluster allows, whatever the hub asks: only jobs with an order, only GET requests from a list, and no known secret.
package inspect

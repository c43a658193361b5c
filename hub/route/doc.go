// Package route gives each connection at a port of a replica to whoever leads: this process, or another one over TCP. It
// does not look into connections, so TLS stays between the caller and the leader.
//
// It promises that no connection stays with a former leader. It imports the standard library only.
package route

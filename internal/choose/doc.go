// Package choose says which jobs a selector means, which version a rollback returns to, and what a prune deletes. The hub answers
// with it. The command line calls it for older hubs. It is pure.
package choose

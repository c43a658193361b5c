// Package summary concludes from a job's status what a client shows: whether the job is ready, whether it needs a person, and
// what that person can do. The hub sends the result with each job. The command line calls it for older hubs. It is pure.
package summary

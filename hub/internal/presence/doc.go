// Package presence says whether the agent of a cluster is there. It has each threshold of that question, named for its purpose.
// It is pure: its callers bring the time.
package presence

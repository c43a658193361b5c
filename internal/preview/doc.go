// Package preview says what a change would do to a job, by the present state of the job and of its cluster. It promises only what
// is known: a new version is "not checked yet" until a cluster has checked exactly that spec. All functions are pure.
package preview

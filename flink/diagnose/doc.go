// Package diagnose finds what is wrong with the rows of a job that runs.
//
// Give a Watch one Sample each minute. Each rule needs evidence from several of them, since a false alarm is worse than none.
package diagnose

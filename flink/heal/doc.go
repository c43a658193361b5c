// Package heal decides what to do about a job that fails again and again.
//
//	Notice   counts the failures that an agent sees, by kind
//	Decide   finds the rule for them: change a setting, stop the job with its state, or leave it to Flink
//	Judge    says whether a change helped
//
// The rules are a table, see rules. Those of users come before it, see ofUsers. It promises that nothing is changed after a
// first failure, that one change is tried at a time, that a change which did not
// help is not repeated, and that a job is only stopped for what no restart cures: never
// for a network error.
//
// It is pure and imports flink, its subpackages and the standard library only.
package heal

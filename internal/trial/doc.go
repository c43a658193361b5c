// Package trial decides about tries of SQL: which statements run, in which Flink, when a try ends, and why a table has no rows.
// docs/adr/0048-a-try-runs-in-the-flink-of-a-check.md has the reasons.
//
// It does no I/O, and has no clock.
package trial

// Package history decides from a flink.History from which state the next run of a job starts, and with which consent (L22).
//
// Merge joins two copies, in any order and any number of times: a copy that knows less erases nothing, and opens nothing again.
// Record changes the head, and each other change is a merge with one new fact. Next reads a history.
// All functions are pure, and change no argument.
//
// released.go has all that is derived for hubs and agents which keep no history.
package history

// Package sql reads the statements of a job that has no jar. Parse splits a script, says what cannot run, and makes of it the
// steps for the runner in agent/launcher/sql: the script is split nowhere else. Package flink decides what becomes of each SET.
//
// It knows comments, hints, quotes, variables and the first words of a statement. Everything else is Flink's to judge. It is pure
// and imports the standard library only.
package sql

// Package agenthealth defines what an agent reports of its own process, and has the words for a start that failed.
//
// A report is for people and alerts only. The hub keeps the last one in memory, and decides nothing by it.
package agenthealth

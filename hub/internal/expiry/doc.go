// Package expiry finds the tokens and certificates that expire soon, and says what to do about each.
//
// Answers, the overview, the gauge and webhooks all ask one Tracker, so they agree. It notes each use of a token in memory, and saves
// all uses in one write an hour. The certificates of agents and of the hub itself are not its concern: they are renewed without a person.
package expiry

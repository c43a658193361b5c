// Package plan decides what to do next for one job: Next(order, observed,
// memory, now) names the situation, gives at most one Action, the conditions,
// the memory to save before the act, and when to look again.
//
// Next is total and pure: every input has an answer, and the same input has the
// same answer. Losing the hub is no input to it. Package history
// decides from which state a run starts. Packages watch and explain have what
// only observes a job, or puts facts into words.
//
// steps.go has the precedence: lists of steps, the first that has an answer
// decides. Each step reads the facts, changes the memory by methods of the
// ledger alone, and says what it does by those of the pass. A new behaviour is a
// file of its own and a line in a list.
package plan

// Package watch keeps what a job was seen to do from one look to the next, and says what its owner should know of that.
//
// Each subject has a record. It takes what was observed, a few facts about the run and the time, and gives findings, conditions
// and words. The package knows neither the order nor any action, so it cannot start, stop or change a run. The planner reads
// some of its facts, such as whether a job keeps failing, and decides by itself what follows from them.
//
// The planner saves the records in its memory. Their JSON form is stored, so fields are only added. Copies of a record share
// its slices, so no function writes into a slice that it was given.
package watch

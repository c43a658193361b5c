// Package policy judges a spec by what the owner of a cluster allows. The agent enforces the result; the hub uses the same code
// for previews.
//
// It judges what a spec says, and is no sandbox: a program that may run can load and write whatever its pod can reach. All
// functions are pure. A text that cannot be read is refused.
package policy

// Package policy is what the owner of a cluster allows jobs to name: images, sources of code, and state storages. The lists
// come from the agent's configuration, which the hub cannot change.
//
// It judges what a spec says, and is no sandbox: a program that may run can load and write whatever its pod can reach. All
// functions are pure. A text that cannot be read is refused.
package policy

// Package policy is what the owner of a cluster allows jobs to name: images, sources of code, and state storages. The lists
// come from the agent's configuration, which the hub cannot change.
package policy

// Package kind runs tests in three kind clusters: the hub in one, an agent in each of the others, all installed by Helm.
// The jobs of the first customer run on two workers. See Options for a smaller world.
//
// The tests of a process use the clusters one after another, and each fault is undone when its test ends.
package kind

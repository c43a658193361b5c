// Package programs builds the programs of a Kubernetes node from Go modules and
// keeps them by content.
//
// One module graph gives all of them, so that one build compiles what they share
// once. A program in the cache is whole: it is built beside and renamed into
// place. Several processes may ask at once; one builds, the others wait for it.
package programs

// Package maven downloads pinned jars from a Maven repository, without Maven.
//
// It promises that a file which it has written is whole and has its checksum.
package maven

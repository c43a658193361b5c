// Package files writes a part of a file system as a tar or zip file whose bytes depend
// on its content alone: entries are sorted, times fixed, owners root. Layers of
// images and the archives of a release are made with it.
//
// It may import the standard library alone.
package files

// Package image compiles the programs and makes the container images of hub and
// agent, without a container engine: as an archive that a node can load, as an
// OCI archive, or as an index to push. Write makes an archive of any layers.
//
// An image's bytes depend on its content alone: entries are sorted, times fixed,
// owners root. The tag of an Archive names its content, so no node ever runs an
// older image of the same name. Nothing large is held in memory.
//
// It may import go-containerregistry, internal/filecache, internal/run and
// internal/source.
package image

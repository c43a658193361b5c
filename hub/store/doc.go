// Package store keeps the hub's desired state and the statuses that agents report. Rows are in go-memdb (schema.go), and
// readers get snapshots of it. One goroutine saves each group of writes in one transaction of a backend: a bbolt file,
// or a PostgreSQL database that several processes share (replica.go).
//
// It promises (design L1) that a write is on disk before anybody sees it, that
// a View never changes, that a Feed never hides a row behind a cursor that
// passed it, and that nothing is ever read out of a damaged file: Open refuses,
// names the file and says what helps.
//
// Of a database, each value is checked when it is read. Of a file, damaged means: of any one wrong bit anywhere in the file, Open either
// refuses it or has the very rows that were written; so too of a page of the
// past in the place of a newer one. The file has a sum over all that is in it
// (sum.go), and both of its meta pages must be good. Larger damage is found
// but for a collision of a CRC-32C or of 64 bits of a SHA-256. Not promised: to
// notice a whole older file put back, which is a backup (the epochs tell
// that to the agents), or files made by somebody who knows how, for a sum is no
// signature; nor to notice at once what is damaged while the store is open:
// what is still read from disk then is whole, or an error.
//
// Every method of Store may be called from any goroutine. Writes wait for Run.
// Values handed out share their maps, slices and bytes with the store: read
// them, never change them.
//
// It may import flink, internal/digest, internal/run, bbolt and go-memdb, and is with agent/disk
// the only importer of the former and alone the importer of the latter.
package store

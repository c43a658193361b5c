package flink

import (
	"errors"
	"fmt"
	"slices"
)

// ErrOccupied says that the target directory of an export holds another snapshot. Trying again does not help.
var ErrOccupied = errors.New("the directory holds another snapshot")

// SnapshotResult is the end of a deletion or a prune, or the refusal of an export.
type SnapshotResult struct {
	ID      string   // of the request
	Refused string   // why it was not done; empty: it was done
	Count   int32    // snapshots that a prune deleted, or would delete
	Bytes   int64    // of a dry run: their size
	Names   []string // of a dry run: at most MaxResultNames of them
}

// MaxResultNames is how many snapshots a dry run names.
const MaxResultNames = 500

func (r SnapshotResult) equal(o SnapshotResult) bool {
	return r.ID == o.ID && r.Refused == o.Refused && r.Count == o.Count && r.Bytes == o.Bytes && slices.Equal(r.Names, o.Names)
}

// Ended reports whether a request has a result.
func (i Inventory) Ended(id string) bool {
	return slices.ContainsFunc(i.Results, func(r SnapshotResult) bool { return r.ID == id })
}

// DeletionID is the id of the request to delete a snapshot.
func DeletionID(name string) string { return "delete " + name }

// Prune selects old snapshots. It is sent as the Target of DeleteSnapshot: an older agent finds no snapshot of that name,
// whereas it would refuse the whole order for an unknown verb.
type Prune struct {
	Keep   int32
	DryRun bool
}

const pruneTarget = "keep=%d dry-run=%t"

// Target is the prune as the Target of a Request.
func (p Prune) Target() string { return fmt.Sprintf(pruneTarget, p.Keep, p.DryRun) }

// Prune is the prune that a request asks for, if it asks for one.
func (r Request) Prune() (p Prune, ok bool) {
	_, err := fmt.Sscanf(r.Target, pruneTarget, &p.Keep, &p.DryRun)
	return p, err == nil && r.Verb == DeleteSnapshot
}

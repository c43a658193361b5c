package store

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

// lossKey is the key of the lossRow. That is in tableAuthority, because older versions refuse a store with a table that they do not know.
const lossKey = "loss"

// lossRow is the last loss of changes that the hub has found.
type lossRow struct {
	recovery.Loss
	KeptFrom Version `json:",omitzero"` // the head of the store whose restrictions were kept
}

func (r reads) lossRow() lossRow {
	row, _ := get[lossRow](r.txn, tableAuthority, lossKey)
	return row
}

// Loss is the last loss of changes that the hub has found; zero: none.
func (r reads) Loss() recovery.Loss { return r.lossRow().Loss }

// RecordLoss saves that the store has lost changes. previous is the store as it was before; nil: that is not known. What it forbids
// stays forbidden: see keepRestrictions. Call it before any other change of the write.
func (t *Txn) RecordLoss(cause recovery.Cause, previous *View) {
	row := lossRow{Cause: cause, FoundAt: t.now}
	if previous != nil {
		if f, related := forkOf(t.reads, previous.reads); related {
			row.KeptUntil, row.KeptFrom = f.keptUntil(), previous.version()
			t.keepRestrictions(f)
		}
	}
	t.put(tableAuthority, lossKey, row, nil)
}

func (r reads) version() Version { return Version{EpochNumber: r.epoch.Number, Revision: r.head} }

// accountsFor reports whether the store has all writes of another state of it, or has kept their restrictions.
func (r reads) accountsFor(previous View) bool {
	f, related := forkOf(r, previous.reads)
	return related && f.shared == previous.head || !r.lossRow().KeptFrom.Before(previous.version())
}

// fork is two histories of one store. They have the same writes up to a revision.
type fork struct {
	own, previous reads
	shared        Revision
}

// forkOf compares two histories. They are not related if no epoch is in both.
func forkOf(own, previous reads) (f fork, related bool) {
	f = fork{own: own, previous: previous}
	ends := map[Epoch]Revision{}
	for _, span := range headOf(own.txn).ancestry() {
		ends[span.Epoch] = span.Last
	}
	for _, span := range headOf(previous.txn).ancestry() {
		if end, known := ends[span.Epoch]; known {
			f.shared, related = min(end, span.Last), true
		}
	}
	return f, related
}

// changedIn reports whether one of the histories has written a row since they parted.
func (f fork) changedIn(history reads, table, key string) bool {
	row := rowByKey(history.txn, table, key)
	return row != nil && row.revision > f.shared
}

// keptUntil is the time up to which the previous store knows all restrictions; zero: it knows no more than this one, or that is
// not certain.
func (f fork) keptUntil() time.Time {
	ownWentOn, previousWentOn := f.own.head > f.shared, f.previous.head > f.shared
	previousLostToo := f.changedIn(f.previous, tableAuthority, lossKey)
	switch {
	case ownWentOn && (previousLostToo || !previousWentOn):
		return time.Time{}
	case previousLostToo:
		return f.previous.Loss().KeptUntil
	}
	return headOf(f.previous.txn).writtenAt
}

// Peek reads a copy of the store in dir, which it leaves as it is. It fails for a store that is missing, damaged or of an older
// schema.
func Peek(ctx context.Context, dir string) (*View, error) {
	scratch, err := os.MkdirTemp(dir, ".peek-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	if err := copyFile(ctx, filepath.Join(dir, rowsFile), filepath.Join(scratch, rowsFile)); err != nil {
		return nil, err
	}
	s, err := read(ctx, Options{Dir: scratch})
	if err != nil {
		return nil, err
	}
	return new(s.View()), s.Close()
}

package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// authorityKey is the key of the Authority in tableAuthority.
const authorityKey = "roots"

// Authority is what rotations have added to the first root, which is among the hub's keys. It is zero before the first rotation.
type Authority struct {
	Revision Revision // of the write that last changed it
	Retired  int      `json:",omitzero"` // roots up to this number are no longer trusted; the first root is 1
	Later    []Root   // oldest first
}

// Root is a root after the first.
type Root struct {
	Number      int
	Certificate []byte   // DER
	Endorsed    [][]byte // DER: its name and key, signed by each earlier root
	SealedKey   []byte   // useless without the hub's keys
}

// Authority is the row of the later roots.
func (r reads) Authority() Authority {
	a, _ := get[Authority](r.txn, tableAuthority, authorityKey)
	return a
}

// PutAuthority replaces the row of the later roots and sets its Revision.
func (t *Txn) PutAuthority(v Authority) {
	v.Revision = t.revision
	t.put(tableAuthority, authorityKey, v, nil)
}

// AuthorityIn reads the later roots from a database, whoever leads. It is zero if the database holds no hub.
func AuthorityIn(ctx context.Context, db *postgres.DB) (a Authority, err error) {
	if _, err := db.State(ctx); errors.Is(err, postgres.ErrEmpty) {
		return a, nil
	}
	keys := oneKey(authorityKey)
	values, err := db.Range(ctx, tableAuthority, []byte(keys.from), []byte(keys.to))
	if err == nil && len(values) > 0 {
		_, _, a, err = decodeValue[Authority](values[0])
	}
	return a, err
}

// PeekAuthority reads the later roots from the store in dir without opening it, so a hub may run there. It is zero if dir has no
// store, or one that must be converted.
func PeekAuthority(ctx context.Context, dir string) (a Authority, err error) {
	path := filepath.Join(dir, rowsFile)
	if !exists(path) {
		return Authority{}, nil
	}
	for range 5 { // a commit during the copy makes the copy fail its check
		if a, err = peekAuthority(ctx, path); err == nil {
			return a, nil
		}
	}
	return Authority{}, fmt.Errorf("read the roots in %s: %w", path, err)
}

func peekAuthority(ctx context.Context, path string) (a Authority, err error) {
	scratch, err := os.MkdirTemp(filepath.Dir(path), ".peek-")
	if err != nil {
		return a, err
	}
	defer os.RemoveAll(scratch)
	copied := filepath.Join(scratch, rowsFile)
	if err := copyFile(ctx, path, copied); err != nil {
		return a, err
	}
	f, err := os.Open(copied)
	if err != nil {
		return a, err
	}
	defer f.Close()
	if schema, err := inspectSchema(ctx, f); err != nil || schema < oneFile {
		return a, err
	}
	var decoding error
	l := loader{keep: func(_ Revision, r Row) {
		if r.Table == tableAuthority && r.Key == authorityKey {
			decoding = json.Unmarshal(r.Header, &a)
		}
	}}
	err = inspectFile(ctx, f, l.value)
	return a, errors.Join(err, decoding)
}

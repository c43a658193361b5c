package store

import (
	"context"
	"io"
)

// backend keeps tables of keys and values durably. It does not look into values.
type backend interface {
	// load checks the backend, and passes at least the values that memory holds to each: tableMeta first, then several
	// tables at the same time. A file is taken for this process alone. The slices are valid during the call of each only, and count
	// only if load returns nil. After an error the backend needs no close.
	load(ctx context.Context, each func(table string, key, value []byte) error) error
	// commit makes all changes durable, in order, or none. After an error it is unknown which, unless that is ErrClosed.
	commit(changes []change) error
	// read returns copies of the values in a range, in key order.
	read(table string, keys keyRange) ([][]byte, error)
	// copyTo writes the state at one commit while later commits go on.
	copyTo(w io.Writer) error
	close() error
}

// keyRange is the keys from one up to another, which is left out. An empty to is the end of the table.
type keyRange struct{ from, to string }

func oneKey(k string) keyRange { return keyRange{k, k + "\x00"} }

// keysUnder is the keys whose first part is this one.
func keysUnder(part string) keyRange { return keyRange{part + sep, part + "\x01"} }

// change is one step of a commit.
type change struct {
	table string
	keys  keyRange
	value []byte // for keys.from; nil deletes the range, which must have an end
	ifNew bool   // an existing value stays
}

func putKey(table, key string, value []byte) change {
	return change{table: table, keys: keyRange{from: key}, value: value}
}

func deleteKeys(table string, keys keyRange) change { return change{table: table, keys: keys} }

// readValue reads and decodes one row of the backend.
func readValue[T any](b backend, table, key string) (v T, ok bool, err error) {
	found, err := b.read(table, oneKey(key))
	if err != nil || len(found) == 0 {
		return v, false, err
	}
	_, _, v, err = decodeValue[T](found[0])
	return v, err == nil, err
}

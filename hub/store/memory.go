package store

import (
	"encoding/json"
	"fmt"
	"iter"
	"sync"

	"github.com/hashicorp/go-memdb"
)

// row is the object that every table of memdb holds. A loaded row keeps its JSON until its value is first read: a hub that
// starts has many more jobs than it needs at once.
type row struct {
	indexed
	key      string
	revision Revision
	size     int // of its JSON
	body     []byte

	decode sync.Once
	header []byte // nil once value is set
	value  any
}

func valueOf[T any](r *row) T {
	r.decode.Do(func() {
		if r.value != nil {
			return
		}
		var v T
		if err := json.Unmarshal(r.header, &v); err != nil {
			// The sums were right, so a hub wrote this, and this hub cannot read it.
			panic(fmt.Sprintf("hub/store: %T %q: %v", v, r.key, err))
		}
		r.value, r.header = v, nil
	})
	return r.value.(T)
}

func orderOf(r *row) FeedRow {
	order := valueOf[FeedRow](r)
	order.Body = r.body
	return order
}

// must panics on an error of memdb. It returns one only for a call that does not fit the schema.
func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("hub/store: %v", err))
	}
}

// watchRow returns the row with a key, nil if there is none, and a channel that is closed when it may have changed.
func watchRow(txn *memdb.Txn, table, key string) (*row, <-chan struct{}) {
	changed, object, err := txn.FirstWatch(table, indexID, key)
	must(err)
	r, _ := object.(*row)
	return r, changed
}

func rowByKey(txn *memdb.Txn, table, key string) *row {
	r, _ := watchRow(txn, table, key)
	return r
}

// rowsUnder yields, in order, the rows whose key in an index starts with a prefix.
func rowsUnder(txn *memdb.Txn, table, index, prefix string) iter.Seq[*row] {
	return rowsOf(txn.Get(table, index, prefix))
}

// rowsFrom yields, in order, the rows of an owner whose key in an index is at least from.
func rowsFrom(txn *memdb.Txn, table, index, owner, from string) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		for r := range rowsOf(txn.LowerBound(table, index, from)) {
			if r.owner != owner || !yield(r) { // LowerBound runs on into the next owner
				return
			}
		}
	}
}

func rowsOf(results memdb.ResultIterator, err error) iter.Seq[*row] {
	must(err)
	return func(yield func(*row) bool) {
		for object := results.Next(); object != nil; object = results.Next() {
			if !yield(object.(*row)) {
				return
			}
		}
	}
}

func get[T any](txn *memdb.Txn, table, key string) (v T, ok bool) {
	r := rowByKey(txn, table, key)
	if r == nil {
		return v, false
	}
	return valueOf[T](r), true
}

func first[T any](rows iter.Seq[*row]) (v T, ok bool) {
	for r := range rows {
		return valueOf[T](r), true
	}
	return v, false
}

func values[T any](rows iter.Seq[*row]) (out []T) {
	for r := range rows {
		out = append(out, valueOf[T](r))
	}
	return out
}

func count(rows iter.Seq[*row]) (n int) {
	for range rows {
		n++
	}
	return n
}

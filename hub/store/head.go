package store

import (
	"slices"
	"time"

	"github.com/hashicorp/go-memdb"
)

// head describes the newest commit. It is a row of memdb, so that each snapshot has its own.
type head struct {
	revision  Revision
	auditHash []byte    // of the newest audit record
	writtenAt time.Time // of that record
	spans     []Span    // the Last of the current epoch is not kept up to date
}

func headOf(txn *memdb.Txn) *head { return valueOf[*head](rowByKey(txn, tableHead, tableHead)) }

func putHead(txn *memdb.Txn, h *head) {
	copied := *h
	must(txn.Insert(tableHead, &row{key: tableHead, value: &copied}))
}

func (h *head) epoch() Epoch {
	if len(h.spans) == 0 {
		return Epoch{}
	}
	return h.spans[len(h.spans)-1].Epoch
}

// ancestry is a copy of the spans in which the last one ends at the head.
func (h *head) ancestry() []Span {
	spans := slices.Clone(h.spans)
	if len(spans) > 0 {
		spans[len(spans)-1].Last = h.revision
	}
	return spans
}

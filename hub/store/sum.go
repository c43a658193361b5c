package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"hash/crc32"

	"go.etcd.io/bbolt"
)

// The sum of a file is over every key and value in it but itself: what they are, and in which bucket. A frame tells that
// one value is whole, and pages can be told to be well formed; neither tells that a row is missing, that a pointer leads to
// a page of the past, or that a bucket has another name. Each transaction changes the sum by what it puts and deletes, so
// it costs what the change costs; Open adds all up.

// summed is the first schema with a sum.
const summed = 2

// mark is the part of one value in the sum. A single wrong bit in path, key or value gives another mark.
func mark(path string, key, value []byte) uint64 {
	b := binary.AppendUvarint(make([]byte, 0, 160), uint64(len(path)))
	b = append(append(b, path...), key...)
	b = binary.BigEndian.AppendUint32(b, crc32.Checksum(value, castagnoli))
	h := sha256.Sum256(b)
	return binary.BigEndian.Uint64(h[:])
}

// within is the path of a bucket in another; "" is the file's root.
func within(path, name string) string {
	if path == "" {
		return name
	}
	return path + "/" + name
}

// isSum tells the one value that is not part of the sum.
func isSum(path string, key []byte) bool { return path == tableMeta && string(key) == metaSum }

// summedTx is a write transaction that keeps the file's sum. Nothing else writes to the file.
type summedTx struct {
	tx  *bbolt.Tx
	sum uint64
}

// savedSum is 0 for a new file.
func savedSum(tx *bbolt.Tx) uint64 {
	meta := tx.Bucket([]byte(tableMeta))
	if meta == nil {
		return 0
	}
	return uint64(fromBE8[int64](meta.Get([]byte(metaSum))))
}

func (w *summedTx) saveSum() error {
	return w.tx.Bucket([]byte(tableMeta)).Put([]byte(metaSum), be8(int64(w.sum)))
}

func (w *summedTx) apply(c change) error {
	bucket, err := w.tx.CreateBucketIfNotExists([]byte(c.table))
	if err != nil {
		return err
	}
	if c.value == nil {
		return w.delete(bucket, c)
	}
	if c.table == tableAudit {
		bucket.FillPercent = 1 // it only grows at its end
	}
	k := []byte(c.keys.from)
	if old := bucket.Get(k); old != nil {
		if c.ifNew {
			return nil
		}
		w.sum -= mark(c.table, k, old)
	}
	w.sum += mark(c.table, k, c.value)
	return bucket.Put(k, c.value)
}

func (w *summedTx) delete(bucket *bbolt.Bucket, c change) error {
	var keys [][]byte // a cursor skips keys if they are deleted under it
	forRange(bucket, c.keys, func(k, v []byte) {
		w.sum -= mark(c.table, k, v)
		keys = append(keys, bytes.Clone(k))
	})
	for _, k := range keys {
		if err := bucket.Delete(k); err != nil {
			return err
		}
	}
	return nil
}

package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math/bits"
	"os"
	"runtime"
	"slices"
	"sync/atomic"
)

// inspect walks all pages of a bbolt file without bbolt, and checks the file's sum. bbolt trusts its pages: at open, out
// of a goroutine of its own, a damaged one ends the process without a word about which file it was and what helps. It
// must not run while another process writes the file. each gets every value, which it has to copy if it keeps it: those of meta
// first, then those of all buckets at the same time, in key order within one. What it does with them counts only if inspect returns
// nil.
func inspect(ctx context.Context, f io.ReaderAt, size int64, each func(path string, key, value []byte) error) error {
	m, err := newestMeta(f)
	if err != nil {
		return err
	}
	if need := int64(m.pages) * int64(m.pageSize); need > size {
		return fmt.Errorf("cut off: %d bytes of %d", size, need)
	}
	// bbolt goes on from the older meta page if the newer is damaged: without what was written last, which was answered.
	// It does so for a page of which power lost let only a part be written; but all of it that counts is in one sector,
	// which disks write whole or not at all.
	for i := range 2 {
		b := make([]byte, metaLen)
		if _, err := f.ReadAt(b, int64(i)*int64(m.pageSize)); err != nil {
			return fmt.Errorf("meta page %d: %w", i, err)
		}
		if _, ok := parseMeta(b); !ok {
			return fmt.Errorf("meta page %d is damaged: what was written last may be missing", i)
		}
	}
	w := newWalker(ctx, f, m, each)
	if err := w.file(); err != nil {
		return err
	}
	return w.sums()
}

func inspectFile(ctx context.Context, f *os.File, each func(path string, key, value []byte) error) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() == 0 {
		return errors.New("is empty") // bbolt would make a new store of it, and a hub that knows nothing must not start by mistake
	}
	return inspect(ctx, f, info.Size(), each)
}

// inspectSchema returns the schema of a file, and reads no further.
func inspectSchema(ctx context.Context, f *os.File) (schema int, err error) {
	found := errors.New("found")
	err = inspectFile(ctx, f, func(path string, key, value []byte) error {
		if path != tableMeta || string(key) != metaSchema {
			return nil
		}
		schema = schemaOf(value)
		return found
	})
	if err != nil && !errors.Is(err, found) {
		return 0, err
	}
	if schema == 0 {
		return 0, errors.New("not a store's file: no schema")
	}
	return schema, nil
}

// meta is what matters of bbolt's meta page.
type meta struct {
	pageSize    uint32
	root, pages uint64
	txid        uint64
}

const (
	pageHead   = 16 // id uint64, flags uint16, count uint16, overflow uint32
	pageBranch = 1
	pageLeaf   = 2
	bucketFlag = 1
	elementLen = 16
	bucketLen  = 16 // root uint64, sequence uint64
	maxDepth   = 64
	metaLen    = 80
)

var le = binary.LittleEndian

// newestMeta reads both meta pages and takes the newer good one, as bbolt does.
func newestMeta(f io.ReaderAt) (meta, error) {
	var best meta
	found := false
	size := int64(0)
	for _, guess := range []int64{int64(os.Getpagesize()), 4096, 8192, 16384, 65536} {
		for _, at := range []int64{0, guess} {
			b := make([]byte, metaLen)
			if _, err := f.ReadAt(b, at); err != nil {
				continue
			}
			if m, ok := parseMeta(b); ok && (size == 0 || int64(m.pageSize) == size) && (!found || m.txid > best.txid) {
				best, found, size = m, true, int64(m.pageSize)
			}
		}
	}
	if !found {
		return meta{}, errors.New("not a store's file: no good meta page")
	}
	return best, nil
}

func parseMeta(b []byte) (meta, bool) {
	const magic, version = 0xED0CDAED, 2
	m := b[pageHead:]
	sum := fnv.New64a()
	sum.Write(m[:56])
	if le.Uint32(m) != magic || le.Uint32(m[4:]) != version || le.Uint64(m[56:]) != sum.Sum64() {
		return meta{}, false
	}
	return meta{pageSize: le.Uint32(m[8:]), root: le.Uint64(m[16:]), pages: le.Uint64(m[40:]), txid: le.Uint64(m[48:])}, true
}

type walker struct {
	ctx    context.Context
	f      io.ReaderAt
	meta   meta
	seen   pages
	levels [maxDepth + 2]level
	each   func(path string, key, value []byte) error // nil: nobody wants them

	later        []part
	sum          uint64 // of what was seen (sum.go)
	schema, told []byte // what meta/schema and meta/sum hold
}

func newWalker(ctx context.Context, f io.ReaderAt, m meta, each func(path string, key, value []byte) error) *walker {
	return &walker{ctx: ctx, f: f, meta: m, seen: make(pages, m.pages/64+1), each: each}
}

// part is a bucket that is not looked at yet.
type part struct {
	value []byte
	at    where
}

// file checks all pages: those of tableMeta first, then those of several buckets at the same time.
func (w *walker) file() error {
	if err := w.page(w.meta.root, where{}); err != nil {
		return err
	}
	if i := slices.IndexFunc(w.later, func(p part) bool { return p.at.path == tableMeta }); i >= 0 {
		p := w.later[i]
		w.later = slices.Delete(w.later, i, i+1)
		if err := w.bucket(p.value, p.at); err != nil {
			return err
		}
	}
	var next atomic.Int64
	workers := make([]*walker, runtime.GOMAXPROCS(0))
	failed := make(chan error, len(workers))
	for i := range workers {
		other := newWalker(w.ctx, w.f, w.meta, w.each)
		workers[i] = other
		go func() { failed <- other.some(w.later, &next) }()
	}
	var err error
	for range workers {
		err = cmp.Or(err, <-failed)
	}
	for _, other := range workers {
		err = cmp.Or(err, w.seen.join(other.seen))
		w.sum += other.sum
	}
	return err
}

// some checks parts until none is left.
func (w *walker) some(parts []part, next *atomic.Int64) error {
	for i := next.Add(1) - 1; i < int64(len(parts)); i = next.Add(1) - 1 {
		if err := w.bucket(parts[i].value, parts[i].at); err != nil {
			return err
		}
	}
	return nil
}

// pages is a set of page numbers.
type pages []uint64

func (p pages) has(id uint64) bool { return p[id/64]&(1<<(id%64)) != 0 }
func (p pages) add(id uint64)      { p[id/64] |= 1 << (id % 64) }

// join adds the pages of another walker, none of which may have been seen.
func (p pages) join(others pages) error {
	for i, o := range others {
		if twice := p[i] & o; twice != 0 {
			return fmt.Errorf("page %d is used twice", i*64+bits.TrailingZeros64(twice))
		}
		p[i] |= o
	}
	return nil
}

// level is memory for the page that is looked at on one level of the tree, used again for the next.
type level struct {
	page         []byte
	keys, values [][]byte
}

// sums compares what was seen with what the file says of itself.
func (w *walker) sums() error {
	if schemaOf(w.schema) < summed && w.told == nil {
		return nil // it has none
	}
	if len(w.told) != 8 || binary.BigEndian.Uint64(w.told) != w.sum {
		return errors.New("checksum does not fit: rows are damaged, missing, or of the past")
	}
	return nil
}

// where is the place in a file where a page or an inline bucket stands.
type where struct {
	depth     int
	path      string // of the bucket
	low, high []byte // bounds of its keys: from low, before high; nil: none
}

// page checks a page and all below it.
func (w *walker) page(id uint64, at where) error {
	switch {
	case id < 2 || id >= w.meta.pages:
		return fmt.Errorf("page %d is outside of the file", id)
	case w.seen.has(id):
		return fmt.Errorf("page %d is used twice", id)
	case at.depth > maxDepth:
		return fmt.Errorf("page %d is too deep", id)
	case w.ctx.Err() != nil:
		return w.ctx.Err()
	}
	w.seen.add(id)
	size := uint64(w.meta.pageSize)
	b, err := w.read(at.depth, id, size)
	if err != nil {
		return err
	}
	overflow := uint64(le.Uint32(b[12:]))
	if le.Uint64(b) != id || id+overflow >= w.meta.pages {
		return fmt.Errorf("page %d has a damaged head", id)
	}
	for i := range overflow {
		if w.seen.has(id + 1 + i) {
			return fmt.Errorf("page %d is used twice", id+1+i)
		}
		w.seen.add(id + 1 + i)
	}
	if overflow > 0 {
		if b, err = w.read(at.depth, id, (overflow+1)*size); err != nil {
			return err
		}
	}
	if err := w.elements(b, at); err != nil {
		return fmt.Errorf("page %d: %w", id, err)
	}
	return nil
}

func (w *walker) read(depth int, id, size uint64) ([]byte, error) {
	l := &w.levels[depth]
	if uint64(cap(l.page)) < size {
		l.page = make([]byte, size)
	}
	b := l.page[:size]
	if _, err := w.f.ReadAt(b, int64(id)*int64(w.meta.pageSize)); err != nil {
		return nil, fmt.Errorf("page %d: %w", id, err)
	}
	return b, nil
}

// elements checks a page's elements, in their own page or in the value of an inline bucket, and all below them.
func (w *walker) elements(b []byte, p where) error {
	flags, count := le.Uint16(b[8:]), uint64(le.Uint16(b[10:]))
	if flags != pageBranch && flags != pageLeaf {
		return fmt.Errorf("neither branch nor leaf: %#x", flags)
	}
	if pageHead+count*elementLen > uint64(len(b)) || flags == pageBranch && count == 0 {
		return errors.New("damaged element count")
	}
	// Elements are written side by side, behind their heads: a count that was damaged would make some of them vanish unseen.
	next := pageHead + count*elementLen
	if count == 0 && bytes.ContainsFunc(b[pageHead:min(pageHead+elementLen, len(b))], func(r rune) bool { return r != 0 }) {
		return errors.New("damaged element count")
	}
	l := &w.levels[p.depth]
	l.keys, l.values = slices.Grow(l.keys[:0], int(count))[:count], slices.Grow(l.values[:0], int(count))[:count]
	keys, values := l.keys, l.values
	for i := range count {
		at := pageHead + i*elementLen
		e := b[at : at+elementLen]
		pos, klen, vlen := uint64(le.Uint32(e)), uint64(le.Uint32(e[4:])), uint64(0)
		if flags == pageLeaf {
			pos, klen, vlen = uint64(le.Uint32(e[4:])), uint64(le.Uint32(e[8:])), uint64(le.Uint32(e[12:]))
		}
		if at+pos+klen+vlen > uint64(len(b)) {
			return fmt.Errorf("element %d reaches beyond the page", i)
		}
		if at+pos != next {
			return fmt.Errorf("element %d of %d is not in its place", i, count)
		}
		next += klen + vlen
		keys[i], values[i] = b[at+pos:at+pos+klen], b[at+pos+klen:at+pos+klen+vlen]
		if i > 0 && bytes.Compare(keys[i-1], keys[i]) >= 0 {
			return fmt.Errorf("element %d is out of order", i)
		}
		if p.low != nil && bytes.Compare(keys[i], p.low) < 0 || p.high != nil && bytes.Compare(keys[i], p.high) >= 0 {
			return fmt.Errorf("element %d does not belong here", i)
		}
	}
	for i := range count {
		e := b[pageHead+i*elementLen:]
		below := where{depth: p.depth + 1, path: p.path}
		var err error
		switch {
		case flags == pageBranch:
			if below.low, below.high = keys[i], p.high; i+1 < count {
				below.high = keys[i+1]
			}
			err = w.page(le.Uint64(e[8:]), below)
		case le.Uint32(e) == bucketFlag:
			below.path = within(p.path, string(keys[i]))
			err = w.inner(p.path, values[i], below)
		case le.Uint32(e) != 0:
			err = fmt.Errorf("element %d is of no known kind", i)
		default:
			err = w.value(p.path, keys[i], values[i])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// inner checks a nested bucket at once, and leaves one of the root for later.
func (w *walker) inner(outer string, value []byte, at where) error {
	if outer == "" {
		w.later = append(w.later, part{bytes.Clone(value), at})
		return nil
	}
	return w.bucket(value, at)
}

// bucket follows a bucket's value to its root, which may stand in the value itself.
func (w *walker) bucket(value []byte, p where) error {
	if len(value) < bucketLen {
		return errors.New("damaged bucket")
	}
	if root := le.Uint64(value); root != 0 {
		return w.page(root, p)
	}
	if len(value) < bucketLen+pageHead {
		return errors.New("damaged inline bucket")
	}
	if p.depth > maxDepth {
		return errors.New("buckets are nested too deep")
	}
	return w.elements(value[bucketLen:], p)
}

// value adds a value to the sum, and keeps what the file says of itself.
func (w *walker) value(path string, key, value []byte) error {
	if isSum(path, key) {
		w.told = bytes.Clone(value)
		return nil
	}
	if path == tableMeta && string(key) == metaSchema {
		w.schema = bytes.Clone(value)
		if err := readable(schemaOf(value)); err != nil {
			return err
		}
	}
	w.sum += mark(path, key, value)
	if w.each == nil {
		return nil
	}
	return w.each(path, key, value)
}

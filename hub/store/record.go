package store

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
)

// Row is one row of a write, as the backend has it.
type Row struct {
	Table, Key string
	Deleted    bool
	Header     []byte // JSON of the row without its body
	Body       []byte

	indexed indexed
}

// Bits of the first byte of an encoded Row.
const (
	rowDeleted = 1 << iota
	rowIndexed // the indexed fields follow the body
)

// A frame holds every value on disk, since bbolt has no checksums of its own:
//
//	"ww" | schema uint16 | length uint32 | payload | CRC-32C of all before, uint32        (big endian)
const frameHead, frameTail = 8, 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func frame(payload []byte) []byte {
	b := make([]byte, 0, frameHead+len(payload)+frameTail)
	b = append(b, 'w', 'w')
	b = binary.BigEndian.AppendUint16(b, writtenSchema)
	b = binary.BigEndian.AppendUint32(b, uint32(len(payload)))
	b = append(b, payload...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// unframe checks a frame and gives its payload, which shares b's memory.
func unframe(b []byte) ([]byte, error) {
	if len(b) < frameHead+frameTail || b[0] != 'w' || b[1] != 'w' {
		return nil, errors.New("not a record")
	}
	end := len(b) - frameTail
	if crc32.Checksum(b[:end], castagnoli) != binary.BigEndian.Uint32(b[end:]) {
		return nil, errors.New("checksum does not fit")
	}
	if err := readable(schemaOf(b[2:4])); err != nil {
		return nil, err
	}
	if n := binary.BigEndian.Uint32(b[4:]); int64(n) != int64(end-frameHead) {
		return nil, errors.New("length does not fit")
	}
	return b[frameHead:end], nil
}

// schemaOf reads the number of a schema; 0: it is none.
func schemaOf(b []byte) int {
	if len(b) != 2 {
		return 0
	}
	return int(binary.BigEndian.Uint16(b))
}

// readable refuses a schema that only a newer version knows.
func readable(schema int) error {
	if schema > writtenSchema {
		return fmt.Errorf("schema %d, written by a newer version; this one reads up to %d", schema, writtenSchema)
	}
	return nil
}

// encodeRow returns the frame of a row.
func encodeRow(rev Revision, r Row) []byte {
	b := make([]byte, 0, len(r.Header)+len(r.Body)+256)
	return frame(r.append(binary.BigEndian.AppendUint64(b, uint64(rev))))
}

// decodeRow checks a frame and returns its row, which shares b's memory.
func decodeRow(b []byte) (Revision, Row, error) {
	payload, err := unframe(b)
	if err != nil {
		return 0, Row{}, err
	}
	d := decoder{b: payload}
	rev := Revision(d.uint64())
	r := d.row()
	return rev, r, d.end()
}

// decodeValue checks the frame of a row and decodes its JSON.
func decodeValue[T any](b []byte) (rev Revision, r Row, v T, err error) {
	if rev, r, err = decodeRow(b); err == nil {
		err = json.Unmarshal(r.Header, &v)
	}
	return rev, r, v, err
}

func (r Row) append(b []byte) []byte {
	var kind byte = rowIndexed
	if r.Deleted {
		kind |= rowDeleted
	}
	b = append(b, kind)
	for _, part := range [...][]byte{[]byte(r.Table), []byte(r.Key), r.Header, r.Body, []byte(r.indexed.owner), []byte(r.indexed.name)} {
		b = binary.AppendUvarint(b, uint64(len(part)))
		b = append(b, part...)
	}
	return binary.AppendUvarint(b, uint64(r.indexed.flags))
}

// decoder reads what append wrote. After the first error it gives zeros.
type decoder struct {
	b   []byte
	err error
}

var errShort = errors.New("record ends too early")

func (d *decoder) take(n uint64) []byte {
	if d.err != nil || n > uint64(len(d.b)) {
		d.err = errShort
		return nil
	}
	out := d.b[:n:n]
	d.b = d.b[n:]
	return out
}

func (d *decoder) uint64() uint64 {
	if b := d.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

func (d *decoder) uvarint() uint64 {
	v, n := binary.Uvarint(d.b)
	if n <= 0 {
		d.err = errShort
		return 0
	}
	d.b = d.b[n:]
	return v
}

func (d *decoder) bytes() []byte { return d.take(d.uvarint()) }

func (d *decoder) row() Row {
	kind := d.uvarint()
	r := Row{Deleted: kind&rowDeleted != 0, Table: string(d.bytes()), Key: string(d.bytes()), Header: d.bytes(), Body: d.bytes()}
	if kind&rowIndexed != 0 {
		r.indexed = indexed{owner: string(d.bytes()), name: string(d.bytes()), flags: flags(d.uvarint())}
	}
	return r
}

func (d *decoder) end() error {
	if d.err == nil && len(d.b) > 0 {
		return errors.New("record goes on after its end")
	}
	return d.err
}

// be8 is a number as a key: in order.
func be8[T ~int64](n T) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func fromBE8[T ~int64](b []byte) T {
	if len(b) != 8 {
		return 0
	}
	return T(binary.BigEndian.Uint64(b))
}

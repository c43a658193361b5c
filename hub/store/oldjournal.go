package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// The journal of schema 4 is a head, then entries at multiples of 32 bytes, then zeros. Numbers are big endian.
//
//	head   title and zeros, 32 bytes | id, 16 bytes | first revision uint64 | size of the file uint64 | CRC-32C | zeros
//	entry  "jrec" | length uint32 | CRC-32C of the record | revision uint64 | first revision of the same append uint64 |
//	       CRC-32C of the id and these | record | 0xff | zeros
//
// A kill or a power loss may have cut off the last append. It was never answered, and is ignored. All else is damage.
const (
	journalTitle = "waterwheel journal 1\n"
	journalHead  = 128
	entryHead    = 32
	sector       = 512 // disks write it whole or not at all; no head of an entry crosses its border
)

var be = binary.BigEndian

type journalEntry struct {
	length               int
	sum                  uint32
	revision, appendFrom Revision
}

func (e journalEntry) size() int { return (entryHead + e.length + entryHead) / entryHead * entryHead }

func parseJournal(b []byte) (log oldLog, err error) {
	switch {
	case len(b) == 0:
		return log, errors.New("is empty")
	case len(b) < journalHead:
		return log, errors.New("cut off")
	case !bytes.HasPrefix(b, []byte(journalTitle)):
		return log, errors.New("not a journal")
	case be.Uint32(b[64:]) != crc32.Checksum(b[:64], castagnoli) || !blank(b[68:journalHead]):
		return log, errors.New("the checksum of the head does not fit")
	case uint64(len(b)) < be.Uint64(b[56:]):
		return log, fmt.Errorf("cut off: %d bytes of %d", len(b), be.Uint64(b[56:]))
	}
	log = oldLog{id: b[32:48], first: Revision(be.Uint64(b[48:]))}
	for at, rev := journalHead, log.first; ; rev++ {
		rest := b[at:]
		e, ok := entryAt(rest, log.id)
		switch {
		case !ok && blank(rest[:min(entryHead, len(rest))]):
			return log, noLaterAppend(rest, log.id, rev)
		case !ok:
			return log, fmt.Errorf("record %d: the checksum of its head does not fit", rev)
		case e.revision != rev:
			return log, fmt.Errorf("record %d stands in the place of %d", e.revision, rev)
		case e.whole(rest):
			log.frames, at = append(log.frames, rest[entryHead:][:e.length]), at+e.size()
		case e.cutOff(b, at):
			return log, noLaterAppend(rest[entryHead:], log.id, rev)
		default:
			return log, fmt.Errorf("record %d: the checksum does not fit", rev)
		}
	}
}

// entryAt reads the head of an entry; false: there is none, or a damaged one.
func entryAt(b, id []byte) (journalEntry, bool) {
	if len(b) < entryHead || string(b[:4]) != "jrec" || be.Uint32(b[28:]) != crc32.Update(crc32.Checksum(id, castagnoli), castagnoli, b[:28]) {
		return journalEntry{}, false
	}
	return journalEntry{int(be.Uint32(b[4:])), be.Uint32(b[8:]), Revision(be.Uint64(b[12:])), Revision(be.Uint64(b[20:]))}, true
}

// whole reports whether the entry at the start of b is as it was written.
func (e journalEntry) whole(b []byte) bool {
	end := entryHead + e.length
	return len(b) >= e.size() && crc32.Checksum(b[entryHead:end], castagnoli) == e.sum && b[end] == 0xff && blank(b[end+1:e.size()])
}

// cutOff reports whether a sector of the entry at an offset is blank, or beyond the file's end. No wrong bit does that.
func (e journalEntry) cutOff(file []byte, at int) bool {
	end := at + entryHead + e.length + 1
	for from := (at/sector + 1) * sector; from < end; from += sector {
		if from >= len(file) || blank(file[from:min(from+sector, end, len(file))]) {
			return true
		}
	}
	return false
}

// noLaterAppend refuses a gap: an append began only when all before it was on disk.
func noLaterAppend(b, id []byte, missing Revision) error {
	for at := 0; at < len(b); at += entryHead {
		if e, ok := entryAt(b[at:], id); ok && e.appendFrom > missing {
			return fmt.Errorf("records %d to %d are missing", missing, e.appendFrom-1)
		}
	}
	return nil
}

func blank(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

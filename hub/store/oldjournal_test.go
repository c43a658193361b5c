package store

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
)

var journalID = []byte("0123456789abcdef")

// journalOf is the file that a hub of schema 4 wrote for these appends, with room for more.
func journalOf(id []byte, first Revision, appends ...[][]byte) []byte {
	var entries []byte
	rev := first
	for _, records := range appends {
		from := rev
		for _, r := range records {
			head := be.AppendUint32(be.AppendUint32([]byte("jrec"), uint32(len(r))), crc32.Checksum(r, castagnoli))
			head = slices.Concat(head, be8(rev), be8(from))
			head = be.AppendUint32(head, crc32.Checksum(slices.Concat(id, head), castagnoli))
			entries = slices.Concat(entries, head, r, []byte{0xff})
			entries = append(entries, make([]byte, -len(entries)&(entryHead-1))...)
			rev++
		}
	}
	b := make([]byte, journalHead+len(entries)+4096)
	copy(b, journalTitle)
	copy(b[32:], slices.Concat(id, be8(first), be8(int64(len(b)))))
	be.PutUint32(b[64:], crc32.Checksum(b[:64], castagnoli))
	copy(b[journalHead:], entries)
	return b
}

func records(texts ...string) (out [][]byte) {
	for _, text := range texts {
		out = append(out, []byte(text))
	}
	return out
}

// A power loss leaves any of the sectors of an append that was not answered. What was answered before stays.
func TestAnAppendThatWasCutOffLosesNothingElse(t *testing.T) {
	answered, last := records("one", "two"), records(strings.Repeat("a", 900), "four", strings.Repeat("b", 700))
	after, want := journalOf(journalID, 1, answered, last), slices.Concat(answered, last)
	const sectors, lastFrom = 4, journalHead + 4*entryHead
	if !blank(after[sectors*sector:]) {
		t.Fatal("the last append wrote to more sectors")
	}
	kept := map[int]int{}
	for written := range 1 << sectors {
		b := bytes.Clone(after)
		for s := range sectors {
			if written&(1<<s) == 0 {
				clear(b[max(s*sector, lastFrom) : (s+1)*sector])
			}
		}
		log, err := parseJournal(b)
		if err != nil || len(log.frames) < 2 || !slices.EqualFunc(log.frames, want[:len(log.frames)], bytes.Equal) {
			t.Fatalf("sectors %04b written: records %q, %v", written, log.frames, err)
		}
		kept[len(log.frames)]++
	}
	if kept[2] == 0 || kept[5] != 1 {
		t.Errorf("records kept: %v; want all of them once", kept)
	}
}

func TestDamageIsToldFromAnAppendThatWasCutOff(t *testing.T) {
	const second = 1984 // where the second record begins
	for name, c := range map[string]struct {
		spoil func(b []byte) []byte
		want  string
	}{
		"another file":           {otherFormat, "not a journal"},
		"empty":                  {cut(0), "is empty"},
		"the end is missing":     {cut(4096), "cut off: 4096 bytes"},
		"a sector was lost":      {func(b []byte) []byte { clear(b[512:1024]); return b }, "records 1 to 1 are missing"},
		"a whole record is gone": {func(b []byte) []byte { clear(b[journalHead:second]); return b }, "records 1 to 1 are missing"},
		"records changed places": {func(b []byte) []byte { copy(b[journalHead:], b[second:][:64]); return b }, "record 2 stands in the place of 1"},
	} {
		b := journalOf(journalID, 1, records(strings.Repeat("answered ", 200)), records("next"))
		if at := bytes.LastIndex(b, []byte("jrec")); at != second {
			t.Fatalf("the second record is at %d", at)
		}
		if _, err := parseJournal(c.spoil(b)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

func TestEveryFlippedBitOfAJournalIsRefusedOrHarmless(t *testing.T) {
	b := journalOf(journalID, 1, records("one"), records(strings.Repeat("long ", 250)), records("three"), records(""))
	const used = 2048
	end := len(b) - 4096
	want, err := parseJournal(b)
	if err != nil || len(want.frames) != 4 || end > used {
		t.Fatalf("%d records in %d bytes, %v", len(want.frames), end, err)
	}
	wantText, harmless := fmt.Sprint(want), 0
	for i := range used {
		for bit := range 8 {
			b[i] ^= 1 << bit
			if got, err := parseJournal(b); err == nil {
				if harmless++; i < end || fmt.Sprint(got) != wantText {
					t.Errorf("byte %d of %d, bit %d: records %q", i, end, bit, got.frames)
				}
			}
			b[i] ^= 1 << bit
		}
	}
	if harmless != 8*(used-end-entryHead) { // behind the place of the next record
		t.Errorf("%d flips were harmless", harmless)
	}
}

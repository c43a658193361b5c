package blind

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Keys is how many keys the job has. So many rows in sequence show all its state.
const Keys = 64

// As in Stock.java.
const (
	windowKeys  = 8
	remembered  = 3
	bytesPerKey = 80 * 16 << 10
)

var kinds = []string{"state", "timer", "window"}

type lineID struct {
	kind string
	row  int
}

// Output checks the files that the job has committed.
type Output struct {
	dir   string
	files map[string]bool
	lines map[lineID]bool
	rows  int
}

// NewOutput returns a checker that has read nothing of a directory yet.
func NewOutput(dir string) *Output {
	return &Output{dir: dir, files: map[string]bool{}, lines: map[lineID]bool{}}
}

// Rows is one more than the highest row that was read.
func (o *Output) Rows() int { return o.rows }

// Update reads the new files. A wrong or repeated line is an error.
func (o *Output) Update() error {
	files, err := os.ReadDir(o.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, f := range files {
		if uncommitted := strings.HasPrefix(f.Name(), "."); uncommitted || o.files[f.Name()] {
			continue
		}
		o.files[f.Name()] = true
		text, err := os.ReadFile(filepath.Join(o.dir, f.Name()))
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(text)) {
			if err := o.add(strings.TrimSuffix(line, "\n")); err != nil {
				return fmt.Errorf("%s: %w", f.Name(), err)
			}
		}
	}
	return nil
}

func (o *Output) add(line string) error {
	kind, rest, _ := strings.Cut(line, " ")
	number, values, _ := strings.Cut(rest, " ")
	row, err := strconv.Atoi(number)
	if err != nil || row < 0 || !slices.Contains(kinds, kind) {
		return fmt.Errorf("%q is no line of the job", line)
	}
	id := lineID{kind, row}
	if want := id.values(); values != want {
		return fmt.Errorf("%q is wrong: want %s", line, want)
	}
	if o.lines[id] {
		return fmt.Errorf("%q was written twice", line)
	}
	o.lines[id], o.rows = true, max(o.rows, row+1)
	return nil
}

// CheckComplete returns an error unless each of the first rows has its state, its timer and its window.
func (o *Output) CheckComplete(rows int) error {
	var errs []error
	for _, kind := range kinds {
		var missing []int
		for row := range rows {
			if !o.lines[lineID{kind, row}] {
				missing = append(missing, row)
			}
		}
		if len(missing) > 0 {
			errs = append(errs, fmt.Errorf("%d rows from %d to %d lack their %s", len(missing), missing[0], slices.Max(missing), kind))
		}
	}
	return errors.Join(errs...)
}

// values is what a job that never stopped writes.
func (id lineID) values() string {
	key := id.row % Keys
	switch id.kind {
	case "timer":
		return fmt.Sprintf("key=%d", key)
	case "window":
		return fmt.Sprintf("key=%d start=%d", id.row%windowKeys, id.row-key)
	}
	var recent []int
	for n := max(key, id.row-remembered*Keys); n <= id.row; n += Keys {
		recent = append(recent, n)
	}
	count := id.row/Keys + 1
	return fmt.Sprintf("value=%d/%d list=%v map=%v blocks=%d", count, count*(key+id.row)/2, recent, recent, checksums()[key])
}

var checksums = sync.OnceValue(func() []uint32 {
	sums, blocks := make([]uint32, Keys), make([]byte, bytesPerKey)
	for key := range sums {
		x := uint64(key + 1)
		for word := range slices.Chunk(blocks, 8) {
			x ^= x << 13
			x ^= x >> 7
			x ^= x << 17
			binary.BigEndian.PutUint64(word, x)
		}
		sums[key] = crc32.ChecksumIEEE(blocks)
	}
	return sums
})

package sqlcases

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/rows"
)

// The kinds of changes, as Flink prints them.
const (
	insert       = "+I"
	updateBefore = "-U"
	updateAfter  = "+U"
	deletion     = "-D"
)

// table is one that the job reads or writes, as Cases.java describes it. Of one that is written it tells only name and columns.
type table struct {
	Name     string
	Columns  []rows.Column
	Computed []string // a file may have them, as the result of SELECT * does
	Key      []int
	Time     string   // the column of event time
	Ops      []string // the changes that its connector gives
	Format   format
}

func (t table) isRead() bool { return len(t.Ops) > 0 }

func (t table) upserts() bool {
	return slices.Contains(t.Ops, updateAfter) && !slices.Contains(t.Ops, updateBefore)
}

func (t table) names() (names []string) {
	for _, c := range t.Columns {
		names = append(names, c.Name)
	}
	return names
}

// opColumn is the name of the column with the kind of a change.
func (t table) opColumn() string {
	if slices.Contains(t.names(), "op") || slices.Contains(t.Computed, "op") {
		return "_op"
	}
	return "op"
}

// row has its values in the order of the table's columns.
type row struct {
	Op     string    `json:"op"`
	Values []*string `json:"values"`
	Record string    `json:"record,omitempty"` // for the table's format

	at     int
	places []int // of the values; 0: the file lacks the column
}

// file has the rows of one table.
type file struct {
	source

	table      table
	rows       []row
	hasRecords bool            // the table's format reads them
	notes      manifest.Faults // do not fail the case
	isInDoubt  bool            // whether it has rows or records
	emptyLines int             // earlier releases wrote one for each result that has only NULLs
}

// content is a file as CaseFile.java gets it.
type content struct {
	Rows       []row  `json:"rows"`
	HasRecords bool   `json:"hasRecords"`
	Text       string `json:"text,omitempty"` // for a format that reads whole files
}

func (f *file) content() content {
	c := content{Rows: f.rows, HasRecords: f.hasRecords}
	if f.hasRecords && f.table.Format.Name == formatCSV && len(f.rows) > 0 {
		c.Text = f.text
	}
	return c
}

func (f *file) notef(at int, format string, args ...any) {
	f.notes = append(f.notes, f.faultf(at, format, args...))
}

func readFile(t table, path string, data []byte) (file, error) {
	s, err := decode(path, data)
	f := file{source: s, table: t}
	if err != nil {
		return f, err
	}
	if filepath.Ext(path) == ".csv" {
		f.passOverTitle()
	}
	if f.hasRecords = f.chooseRecords(); f.hasRecords {
		err := f.readRecords()
		return f, err
	}
	records, err := f.records()
	if err != nil {
		return f, err
	}
	for _, r := range records {
		read, err := f.rowOf(r)
		if err != nil {
			return f, err
		}
		if f.mayBeARecordInCSV(r) {
			read.Record = r.text
		}
		f.rows = append(f.rows, read)
	}
	return f, f.checkChanges()
}

func (f *file) records() ([]record, error) {
	if filepath.Ext(f.path) == ".jsonl" {
		return readJSONLines(f.source)
	}
	csv, err := readCSV(f.source)
	if err != nil {
		return nil, err
	}
	if csv.header == nil {
		return nil, f.faultf(0, "the file is empty: its first line must name the columns, as in %s", strings.Join(f.table.names(), ","))
	}
	for _, name := range csv.header {
		if name.value == nil {
			continue
		}
		*name.value = unguarded(strings.TrimSpace(*name.value))
		if _, err := f.column(*name.value, name.at); err != nil {
			return nil, err
		}
	}
	records, empty, err := csv.named()
	if err != nil {
		return nil, err
	}
	f.emptyLines = empty
	return records, f.respell(records, csv.separator)
}

// What column returns besides an index.
const (
	ofChanges = -1
	ignored   = -2
)

// column finds a name in another case too.
func (f *file) column(name string, at int) (int, error) {
	t, names := f.table, f.table.names()
	alike := func(other string) bool { return strings.EqualFold(other, name) }
	switch {
	case slices.Contains(names, name):
		return slices.Index(names, name), nil
	case t.isRead() && alike(t.opColumn()):
		return ofChanges, nil
	case slices.ContainsFunc(t.Computed, alike):
		return ignored, nil
	case slices.ContainsFunc(names, alike):
		return slices.IndexFunc(names, alike), nil
	}
	return ignored, f.faultf(at, "the table %s has no column %q%s: its columns are %s",
		t.Name, rows.Shorten(name, widestValue), flink.Meant(name, names), strings.Join(names, ", "))
}

func (f *file) rowOf(r record) (row, error) {
	read, err := f.valuesOf(r)
	if err != nil {
		return read, err
	}
	return read, f.requireValues(read)
}

func (f *file) valuesOf(r record) (row, error) {
	t := f.table
	read := row{Op: insert, Values: make([]*string, len(t.Columns)), at: r.at, places: make([]int, len(t.Columns))}
	var seen []int
	for _, v := range r.fields {
		c, err := f.column(v.name, v.nameAt)
		switch {
		case err != nil:
			return read, err
		case c != ignored && slices.Contains(seen, c):
			return read, f.faultf(v.nameAt, "the column %q is there twice: remove one", v.name)
		case c >= 0:
			read.Values[c], read.places[c] = v.value, v.at
		case c == ofChanges && v.value != nil:
			read.Op = cmp.Or(strings.ToUpper(unguarded(strings.TrimSpace(*v.value))), insert)
			if err := f.checkOp(read.Op, v); err != nil {
				return read, err
			}
		}
		seen = append(seen, c)
	}
	return read, nil
}

func (f *file) requireValues(read row) error {
	t := f.table
	for i, c := range t.Columns {
		needsOnlyItsKey := read.Op == deletion && t.upserts() && !slices.Contains(t.Key, i)
		switch {
		case read.Values[i] != nil || !t.isRead():
		case read.Record != "" && t.Format.reads(i):
		case c.Name == t.Time:
			return f.faultf(read.place(i), "%s: needs a value, since it is the event time of %s", c.Name, t.Name)
		case strings.HasSuffix(c.Type, " NOT NULL") && !needsOnlyItsKey:
			return f.faultf(read.place(i), "%s: needs a value, since it is %s", c.Name, c.Type)
		}
	}
	return nil
}

func (r row) place(column int) int {
	if column < 0 {
		return r.at
	}
	return cmp.Or(r.places[column], r.at)
}

func (f *file) checkOp(op string, v field) error {
	switch {
	case !isOp(&op):
		return f.faultf(v.at, "%s: %q: must be +I, -U, +U or -D", v.name, rows.Shorten(*v.value, widestValue))
	case op != insert && len(f.table.Ops) == 1:
		return f.faultf(v.at, "%s: %q: must be +I, since the connector and format of %s only append rows. Changes come from upsert-kafka, debezium-json and the like",
			v.name, op, f.table.Name)
	}
	return nil
}

// checkChanges makes the changes those that the table's connector would give.
func (f *file) checkChanges() error {
	var kept []row
	for i, r := range f.rows {
		follows := func(op string) bool { return i > 0 && f.rows[i-1].Op == op }
		precedes := func(op string) bool { return i+1 < len(f.rows) && f.rows[i+1].Op == op }
		switch upserts := f.table.upserts(); {
		case r.Op == updateBefore && !precedes(updateAfter):
			return f.faultf(r.at, "a -U row needs a +U row after it, with the new values")
		case r.Op == updateAfter && !follows(updateBefore) && !upserts:
			return f.faultf(r.at, "in %s, a +U row needs a -U row before it, with the old values", f.table.Name)
		case upserts && r.Op == insert:
			r.Op = updateAfter
		case upserts && r.Op == updateBefore && f.keyOf(r) == f.keyOf(f.rows[i+1]):
			continue
		case upserts && r.Op == updateBefore:
			r.Op = deletion
		}
		kept = append(kept, r)
	}
	f.rows = kept
	return nil
}

func (f *file) keyOf(r row) string {
	var key []*string
	for _, column := range f.table.Key {
		key = append(key, r.Values[column])
	}
	return identity(key)
}

// widestValue bounds a value in a message.
const widestValue = 80

// fault gives its place to what Cases.java has found.
func (f *file) fault(found fault) *manifest.Fault {
	if found.Row < 0 {
		return &manifest.Fault{File: f.path, Text: found.Text}
	}
	r := f.rows[found.Row]
	if found.Column < 0 {
		return f.faultOfRow(r, found.Text)
	}
	return f.faultf(r.place(found.Column), "%s: %q: %s", f.table.Columns[found.Column].Name, rows.Shorten(*r.Values[found.Column], widestValue), found.Text)
}

package sqlcases

import (
	"bytes"
	"cmp"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/rows"
)

// These names of files leave no doubt how they are read.
const (
	suffixOfRecords = ".records"
	suffixOfRows    = ".rows.jsonl"
)

const (
	formatCSV  = "csv"
	formatJSON = "json"
)

// format is that of a table's records, as RecordFormat.java describes it.
type format struct {
	Name    string            // empty: a test cannot read such records
	Columns []int             // that a record has
	Options map[string]string // without their prefix
}

func (f format) reads(column int) bool { return slices.Contains(f.Columns, column) }

func (f format) isJSON() bool { return strings.HasSuffix(f.Name, formatJSON) }

func (f format) hasISOTimestamps() bool { return f.Options["timestamp-format.standard"] == "ISO-8601" }

func (f format) exampleTimestamp(c rows.Column) string {
	example := "2025-01-31 14:30:00"
	if f.hasISOTimestamps() {
		example = "2025-01-31T14:30:00"
	}
	if strings.HasPrefix(c.Type, "TIMESTAMP_LTZ") {
		example += "Z"
	}
	return example
}

// suffix is what follows the table's name.
func (f *file) suffix() string { return strings.TrimPrefix(filepath.Base(f.path), f.table.Name) }

// chooseRecords reports whether the table's format reads the file. It notes a choice that could surprise.
func (f *file) chooseRecords() bool {
	t := f.table
	switch suffix := f.suffix(); {
	case suffix == ".csv" && t.Format.Name == formatCSV && f.lacksNames():
		f.notef(0, "this line names no column, so the table's format reads the file. Name it %s to confirm that", t.Name+suffixOfRecords)
		f.isInDoubt = true
		return true
	case suffix != ".jsonl" || !t.Format.isJSON():
		return suffix == suffixOfRecords
	case t.Format.Name != formatJSON:
		return slices.ContainsFunc(f.split(), f.isEnvelope)
	case f.wasSavedWithOtherTimestamps():
		f.notef(0, "the job could not read these timestamps, which are not in ISO 8601. The test takes the file for rows from `try --save`. "+
			"Name it %s to confirm that, or %s if it has real records", t.Name+suffixOfRows, t.Name+suffixOfRecords)
		return false
	}
	return true
}

func (f *file) lacksNames() bool {
	first, _, _ := strings.Cut(strings.TrimSpace(f.text), "\n")
	if first == "" || separatorLine.MatchString(f.text) {
		return false
	}
	csv, err := readCSV(source{text: first})
	if err != nil {
		return true
	}
	return !slices.ContainsFunc(csv.header, func(name field) bool {
		return name.value != nil && f.table.has(unguarded(strings.TrimSpace(*name.value)))
	})
}

// has finds a column in another case too.
func (t table) has(name string) bool {
	return slices.ContainsFunc(append(t.names(), t.Computed...), func(own string) bool { return strings.EqualFold(own, name) })
}

// isEnvelope reports whether an object has its row in a field, as those of Debezium, Canal, Maxwell and GoldenGate do.
func (f *file) isEnvelope(r record) bool {
	return slices.ContainsFunc(r.fields, func(v field) bool {
		return slices.Contains([]string{"before", "after", "payload", "data", "database"}, v.name) && !f.table.has(v.name)
	})
}

var dateAndTime = regexp.MustCompile(`\d{4}-\d\d-\d\d([ T])\d\d:`)

// wasSavedWithOtherTimestamps finds the one kind of file from `try --save` that the table's format would not read back.
func (f *file) wasSavedWithOtherTimestamps() (found bool) {
	if !f.table.Format.hasISOTimestamps() {
		return false
	}
	for _, r := range f.split() {
		var compact bytes.Buffer
		isCompact := json.Compact(&compact, []byte(r.text)) == nil && compact.Len() == len(r.text)
		read, err := f.valuesOf(r)
		if !isCompact || err != nil {
			return false
		}
		for i, c := range f.table.Columns {
			if read.Values[i] == nil || !strings.Contains(c.Type, "TIMESTAMP") || !f.table.Format.reads(i) {
				continue
			}
			parts := dateAndTime.FindStringSubmatch(*read.Values[i])
			if parts != nil && parts[1] == "T" {
				return false
			}
			found = found || parts != nil
		}
	}
	return found
}

// split makes a record of each line, however broken it is. Only valid JSON can also be an array, or have objects that span lines.
func (f *file) split() (all []record) {
	isJSON := f.table.Format.isJSON()
	if objects, err := readJSONLines(f.source); isJSON && err == nil {
		spansLines := slices.ContainsFunc(objects, func(r record) bool { return strings.Contains(r.text, "\n") })
		if spansLines || strings.HasPrefix(strings.TrimSpace(f.text), "[") {
			return objects
		}
	}
	at := 0
	for line := range strings.Lines(f.text) {
		r := record{at: at, text: strings.TrimRight(line, "\r\n")}
		at += len(line)
		trimmed := strings.TrimSpace(line)
		if isJSON && strings.HasPrefix(trimmed, "{") && json.Valid([]byte(line)) {
			r.fields = fieldsOf(line, r.at)
		}
		if trimmed != "" {
			all = append(all, r)
		}
	}
	return all
}

// readRecords leaves each record to the format. It reads only the fields that stand for what a message has beside its value.
func (f *file) readRecords() error {
	t := f.table
	if t.Format.Name == "" {
		return f.faultf(0, "a test reads records only in json, csv, raw and the JSON formats of change capture: write the rows of %s into %s", t.Name, t.fileNames()[0])
	}
	records := f.split()
	f.noteOtherCase(records)
	for _, r := range records {
		r.fields = f.ownFields(r)
		read, err := f.valuesOf(r)
		if err != nil {
			return err
		}
		if read.Op != deletion { // its message has only a key
			read.Record = r.text
		}
		if isBroken := t.Format.isJSON() && !json.Valid([]byte(r.text)); !isBroken {
			if err := f.requireValues(read); err != nil {
				return err
			}
		}
		f.rows = append(f.rows, read)
	}
	return f.checkChanges()
}

// ownFields are those for a column or for the kind of a change. Of two with one name, the last counts.
func (f *file) ownFields(r record) (own []field) {
	t := f.table
	for _, v := range r.fields {
		isChange := t.upserts() && strings.EqualFold(v.name, t.opColumn()) && isOp(v.value)
		if isChange || t.has(v.name) {
			own = append(slices.DeleteFunc(own, func(earlier field) bool { return strings.EqualFold(earlier.name, v.name) }), v)
		}
	}
	return own
}

func isOp(value *string) bool {
	return value != nil && slices.Contains([]string{insert, updateBefore, updateAfter, deletion}, strings.ToUpper(strings.TrimSpace(*value)))
}

func (f *file) noteOtherCase(records []record) {
	names := f.table.names()
	for _, r := range records {
		for _, v := range r.fields {
			meant := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, v.name) })
			if f.table.Format.reads(meant) && !slices.Contains(names, v.name) {
				f.notef(v.nameAt, "the job skips the field %q, since its column is spelled %q", v.name, names[meant])
				return
			}
		}
	}
}

// mayBeARecordInCSV reports whether a row below a line of names has the columns and the delimiter of the table's records.
func (f *file) mayBeARecordInCSV(r record) bool {
	own := f.table.Format
	if own.Name != formatCSV || f.suffix() != ".csv" {
		return false
	}
	hasDelimiter := len(r.fields) == 1 || strings.Contains(r.text, cmp.Or(own.Options["field-delimiter"], ","))
	return hasDelimiter && slices.EqualFunc(r.fields, own.Columns, func(v field, c int) bool { return v.name == f.table.Columns[c].Name })
}

// faultOfRow adds value and type to an error of Flink's format json, which names only the field.
func (f *file) faultOfRow(r row, text string) *manifest.Fault {
	for i, c := range f.table.Columns {
		before, isOfColumn := strings.CutSuffix(text, ": Fail to deserialize at field: "+c.Name+".")
		if !isOfColumn || r.Values[i] == nil {
			continue
		}
		wanted := c.Type
		if strings.HasPrefix(c.Type, "TIMESTAMP") {
			wanted += ". With the table's 'json.timestamp-format.standard' it reads " + f.table.Format.exampleTimestamp(c)
		}
		return f.faultf(r.place(i), "%s: %q: %s as %s", c.Name, rows.Shorten(*r.Values[i], widestValue), before, wanted)
	}
	return f.faultf(r.at, "%s", text)
}

// otherReading follows the faults of a file that can be meant as rows or as records.
func (f *file) otherReading() manifest.Faults {
	var advice string
	switch t := f.table; {
	case f.hasRecords && f.suffix() == ".jsonl":
		advice = "if this file has rows, and no real records, name it " + t.Name + suffixOfRows
	case f.hasRecords && t.Format.Name == formatCSV:
		advice = "to give rows instead of real records, begin " + t.Name + ".csv with the line " + strings.Join(t.names(), ",")
	case f.suffix() == ".csv" && t.Format.Name == formatCSV:
		advice = "if this file has real records, name it " + t.Name + suffixOfRecords + ", and give it no line of names"
	default:
		return nil
	}
	return manifest.Faults{{File: f.path, Text: advice}}
}

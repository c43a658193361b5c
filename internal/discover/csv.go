package discover

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// nullSpellings are those that exports write.
var nullSpellings = []string{"", "NULL", "null", `\N`, "NA", "N/A"}

// csvTable has the rows of several texts. Each text is a file, or a message.
type csvTable struct {
	rows   [][]string
	firsts []int // the rows with which a text begins
	unread int
}

func splitCSV(texts []string, delimiter, comment rune) (t csvTable) {
	for _, text := range texts {
		in := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "\ufeff")))
		in.Comma, in.Comment, in.FieldsPerRecord, in.LazyQuotes = delimiter, comment, -1, true
		for first := len(t.rows); ; {
			row, err := in.Read()
			if err != nil {
				if !errors.Is(err, io.EOF) {
					t.unread++
				}
				break
			}
			if len(t.rows) == first {
				t.firsts = append(t.firsts, first)
			}
			t.rows = append(t.rows, row)
		}
	}
	return t
}

// width is the most frequent number of fields, and how many rows have it.
func (t csvTable) width() (fields, rows int) {
	counts := map[int]int{}
	for _, row := range t.rows {
		if counts[len(row)]++; counts[len(row)] > rows {
			fields, rows = len(row), counts[len(row)]
		}
	}
	return fields, rows
}

// guessDelimiter takes the one that splits the most rows alike. The comma is last, since it can be a decimal one.
func guessDelimiter(texts []string, comment rune) rune {
	best, most := ',', 0
	for _, delimiter := range "\t;|," {
		if fields, rows := splitCSV(texts, delimiter, comment).width(); fields > 1 && rows > most {
			best, most = delimiter, rows
		}
	}
	return best
}

// header finds a first row of names: above a column of another type, or in each of several files.
func (t csvTable) header(fields int, areFiles bool) []string {
	first := t.rows[0]
	names := trimmed(first)
	isName := func(name string) bool {
		var s scalars
		s.addText(name, false)
		return s.kinds == plainText && canName(name) && !slices.Contains(nullSpellings, name)
	}
	areDistinct := len(slices.Compact(slices.Sorted(slices.Values(names)))) == len(names)
	if len(first) != fields || !areDistinct || slices.ContainsFunc(names, func(name string) bool { return !isName(name) }) {
		return nil
	}
	isInEachFile := areFiles && len(t.firsts) > 1 && !slices.ContainsFunc(t.firsts, func(i int) bool { return !slices.Equal(t.rows[i], first) })
	isAboveAType := slices.ContainsFunc(t.without(first).columns(fields, nullSpellings), func(s *scalars) bool { return s.kinds != 0 && s.kinds&plainText == 0 })
	if isInEachFile || isAboveAType {
		return first
	}
	return nil
}

func trimmed(row []string) (texts []string) {
	for _, text := range row {
		texts = append(texts, strings.TrimSpace(text))
	}
	return texts
}

func (t csvTable) without(header []string) csvTable {
	return csvTable{rows: slices.DeleteFunc(slices.Clone(t.rows), func(row []string) bool { return slices.Equal(row, header) })}
}

func (t csvTable) columns(fields int, nulls []string) []*scalars {
	all := make([]*scalars, fields)
	for i := range all {
		all[i] = new(scalars)
		for _, row := range t.rows {
			if len(row) == fields && !slices.Contains(nulls, row[i]) {
				all[i].addText(strings.TrimSpace(row[i]), false)
			}
		}
	}
	return all
}

// guessNull is the spelling of NULL that gives the most columns a type.
func (t csvTable) guessNull(fields int) (nulls []string) {
	countTyped := func(nulls []string) int {
		return len(slices.DeleteFunc(t.columns(fields, nulls), func(s *scalars) bool { return s.kinds == 0 || s.kinds&plainText != 0 }))
	}
	most := countTyped(nil)
	for _, spelling := range nullSpellings {
		if typed := countTyped([]string{spelling}); typed > most {
			nulls, most = []string{spelling}, typed
		}
	}
	return nulls
}

// ofCSV takes the prefix of the format's options.
func (d discovery) ofCSV(texts []string, prefix string, areFiles bool) (schema, error) {
	var s schema
	if quote := d.option(prefix + "quote-character"); quote != "" && quote != `"` || d.option(prefix+"escape-character") != "" {
		return s, d.refuse("it has its own quote or escape character, which this command cannot read: write its columns by hand")
	}
	var comment rune
	if strings.EqualFold(d.option(prefix+"allow-comments"), "true") {
		comment = '#'
	}
	named := strings.NewReplacer(`\t`, "\t", `\u0009`, "\t", `\u0001`, "\x01").Replace(d.option(prefix + "field-delimiter"))
	delimiter := []rune(named + string(guessDelimiter(texts, comment)))[0]
	t := splitCSV(texts, delimiter, comment)
	fields, rows := t.width()
	if rows == 0 || fields > maxColumns {
		return s, d.refuse("its records are no CSV of 1 to %d columns: correct 'format'", maxColumns)
	}
	if named == "" && delimiter != ',' {
		s.options = append(s.options, sql.Option{Key: prefix + "field-delimiter", Value: strings.ReplaceAll(string(delimiter), "\t", `\t`)})
	}
	header := t.header(fields, areFiles)
	values := t.without(header)
	s.note("The columns are guessed from %s. A later record can have other types.", counted(len(values.rows), "record"))
	if others := len(t.rows) - rows + t.unread; others > 0 {
		s.note("Another number of fields than %d is in %s. A job can fail at such a record.", fields, counted(others, "record"))
	}
	root := new(node)
	for i, found := range values.columns(fields, d.chooseNull(&s, values, fields, prefix)) {
		name := fmt.Sprintf("column_%d", i+1)
		if header != nil {
			name = strings.TrimSpace(header[i])
		}
		root.field(name).scalars = *found
	}
	s.addFields(root, false)
	d.noteHeader(&s, header, values.firstFilled(fields, s.columns), prefix)
	return s, nil
}

func (d discovery) chooseNull(s *schema, values csvTable, fields int, prefix string) []string {
	key := prefix + "null-literal"
	if slices.ContainsFunc(d.Options, func(o sql.Option) bool { return o.Key == key }) {
		return []string{d.option(key)}
	}
	nulls := values.guessNull(fields)
	if nulls != nil {
		s.options = append(s.options, sql.Option{Key: key, Value: nulls[0]})
		s.note("%s stands for NULL, also in a column of text.", cmp.Or(nulls[0], "An empty field"))
	}
	return nulls
}

// firstFilled is a column that has a type, and a value in each row; -1: there is none.
func (t csvTable) firstFilled(fields int, columns []column) int {
	for i, c := range columns[:min(fields, len(columns))] {
		lacksValue := func(row []string) bool { return len(row) == fields && slices.Contains(nullSpellings, row[i]) }
		if c.typ != "STRING" && !slices.ContainsFunc(t.rows, lacksValue) {
			return i
		}
	}
	return -1
}

// noteHeader tells what a line of names costs: Flink's format has no option that passes over it.
func (d discovery) noteHeader(s *schema, header []string, filled int, prefix string) {
	if header == nil {
		s.note("No line names the columns. CSV is read by position, so you can rename them.")
		return
	}
	if slices.ContainsFunc(s.columns, func(c column) bool { return c.typ != "STRING" && c.typ != "" }) {
		if key := prefix + "ignore-parse-errors"; d.option(key) == "" {
			s.options = append(s.options, sql.Option{Key: key, Value: "true"})
		}
		s.note("Flink cannot pass over the line of names, so the table ignores errors: each value that it cannot read becomes NULL, unseen.")
	}
	if filled >= 0 {
		s.note("The line of names can give a row. Leave it out with WHERE %s IS NOT NULL.", quoteName(s.columns[filled].name))
	} else {
		s.note("The line of names can give a row, which has names or NULLs for values. Leave it out with WHERE.")
	}
}

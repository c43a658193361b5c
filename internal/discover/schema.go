package discover

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// maxColumns is of a table, and of a ROW. Flink takes long to plan many more.
const maxColumns = 1000

// schema is what was found out about a table.
type schema struct {
	notes       []string // sentences, the source of the columns first
	columns     []column
	key         []string
	partitionBy []string
	options     []sql.Option // that the table lacks
}

// column is one of a table, or a field of a ROW.
type column struct {
	name       string
	typ        string // empty: it is computed
	expression string
	notes      []string
}

func (s *schema) note(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

func (s *schema) has(name string) bool {
	return slices.ContainsFunc(s.columns, func(c column) bool { return c.name == name })
}

// compute adds a column whose name no other has.
func (s *schema) compute(name, expression, note string) {
	for s.has(name) {
		name += "_"
	}
	s.columns = append(s.columns, column{name: name, expression: expression, notes: []string{note}})
}

// write has no semicolon.
func (s *schema) write(d sql.Declaration) string {
	var b strings.Builder
	for _, note := range s.notes {
		b.WriteString("-- " + note + "\n")
	}
	var entries []string
	for _, c := range s.columns {
		var entry strings.Builder
		for _, note := range c.notes {
			entry.WriteString("  -- " + note + "\n")
		}
		if c.typ == "" {
			c.typ = "AS " + c.expression
		}
		entries = append(entries, entry.String()+"  "+quoteName(c.name)+" "+c.typ)
	}
	if len(s.key) > 0 {
		entries = append(entries, "  PRIMARY KEY ("+quoteNames(s.key, ", ")+") NOT ENFORCED")
	}
	fmt.Fprintf(&b, "%s (\n%s\n) ", d.Head, strings.Join(entries, ",\n"))
	if len(s.partitionBy) > 0 {
		b.WriteString("PARTITIONED BY (" + quoteNames(s.partitionBy, ", ") + ") ")
	}
	entries = nil
	for _, o := range d.Options {
		entries = append(entries, "  "+writeOption(o))
	}
	for _, o := range s.options {
		entries = append(entries, "  "+withoutVariables(writeOption(o)))
	}
	return b.String() + "WITH (\n" + strings.Join(entries, ",\n") + "\n)"
}

func writeOption(o sql.Option) string { return quoteText(o.Key) + " = " + quoteText(o.Value) }

func quoteText(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// quoteName quotes each name, since each release of Flink reserves more words.
func quoteName(name string) string {
	return withoutVariables("`" + strings.ReplaceAll(name, "`", "``") + "`")
}

func quoteNames(names []string, separator string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = quoteName(name)
	}
	return strings.Join(quoted, separator)
}

var variable = regexp.MustCompile(`\$\([A-Za-z_]\w*\)`)

// withoutVariables keeps a text from a record from reading the job's environment.
func withoutVariables(text string) string { return variable.ReplaceAllString(text, "$$$0") }

// canName reports whether SQL can have a name on one line, and a person can see all of it.
func canName(name string) bool {
	return strings.TrimSpace(name) != "" && len(name) <= 1000 && !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsGraphic(r) })
}

// mention is a name in a comment.
func mention(name string) string {
	if !canName(name) {
		return fmt.Sprintf("%.80s", strconv.QuoteToASCII(name))
	}
	return name
}

func rowOf(fields []column) string {
	list := make([]string, len(fields))
	for i, f := range fields {
		list[i] = quoteName(f.name) + " " + f.typ
	}
	return "ROW<" + strings.Join(list, ", ") + ">"
}

package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/waterwheel-io/waterwheel/internal/printable"
	"github.com/waterwheel-io/waterwheel/internal/rows"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func rowsOf(t *flinkv1.TriedTable) rows.Table {
	table := rows.Table{Name: t.GetName()}
	for _, c := range t.GetColumns() {
		table.Columns = append(table.Columns, rows.Column{Name: c.GetName(), Type: c.GetType()})
	}
	for _, row := range t.GetRows() {
		values := make([]*string, len(row.GetValues()))
		for i, v := range row.GetValues() {
			if text, ok := v.GetKind().(*structpb.Value_StringValue); ok {
				values[i] = &text.StringValue
			}
		}
		table.Rows = append(table.Rows, values)
	}
	return table
}

// tablesOf are those that the options ask for. It refuses what cannot be delivered, so that nobody waits for the try's end in vain.
func (o tryOptions) tablesOf(p *flinkv1.TryProgress) (tables []*flinkv1.TriedTable, _ error) {
	var names []string
	for _, t := range p.GetTables() {
		if names = append(names, t.GetName()); o.table == "" || o.table == t.GetName() {
			tables = append(tables, t)
		}
	}
	names = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool { return name == "" })
	isOfAnotherTable := func(t *flinkv1.TriedTable) bool { return t.GetName() == "" || t.GetName() != tables[0].GetName() }
	switch {
	case len(p.GetTables()) == 0:
		return nil, nil
	case len(tables) == 0:
		return nil, usagef("--table %s: must be one of the try's tables: %s", o.table, orNone(strings.Join(names, ", ")))
	case o.form == "csv" && slices.ContainsFunc(tables[1:], isOfAnotherTable):
		return nil, usagef("-o csv takes one table, and the try has %d. Use -o json, or choose one with --table: %s", len(tables), strings.Join(names, ", "))
	case o.save != "":
		return tables, o.canSave(tables)
	}
	return tables, nil
}

func (o tryOptions) fileOf(t *flinkv1.TriedTable) string {
	return filepath.Join(o.save, t.GetName()+".jsonl")
}

func (o tryOptions) canSave(tables []*flinkv1.TriedTable) error {
	for i, t := range tables {
		name := t.GetName()
		if slices.ContainsFunc(tables[:i], func(other *flinkv1.TriedTable) bool { return other.GetName() == name }) {
			return usagef("--save: two tables of different databases have the name %q, and would have one file. Give one another name", name)
		}
		if !filepath.IsLocal(name) || strings.ContainsAny(name, `/\`) {
			return usagef("--save: the table %q has a name that no file can have. Give it another name", name)
		}
		if _, err := os.Lstat(o.fileOf(t)); !errors.Is(err, fs.ErrNotExist) {
			return usagef("--save %s: the file %s exists, or cannot be read. Delete it, or name another directory", o.save, o.fileOf(t))
		}
	}
	return nil
}

// deliver writes the result of a try in the form that was asked for.
func (o tryOptions) deliver(cmd *cobra.Command, p *flinkv1.TryProgress) error {
	tables, err := o.tablesOf(p)
	if err != nil || len(tables) == 0 {
		return err
	}
	switch out := cmd.OutOrStdout(); {
	case o.save != "":
		err = o.saveInputs(cmd, tables)
	case o.form == "json":
		err = writeTriedJSON(out, tables, p.GetEnd())
	case o.form == "csv":
		_, err = io.WriteString(out, csvOf(tables, isTerminal(out)))
	default:
		_, err = io.WriteString(out, tablesText(tables, 0))
	}
	for _, t := range tables {
		if isShownAlready := o.form == "" && o.save == ""; !isShownAlready && len(t.GetRows()) == 0 {
			cmd.PrintErrln(headingOf(t))
		}
	}
	cmd.PrintErrln(oneLine(p.GetEnd() + " It ran without the job's state, and wrote to no sink."))
	return err
}

// csvOf has the rows of several INSERTs into one table. CSV has no escapes, so only a file can get control characters as they are.
func csvOf(tables []*flinkv1.TriedTable, forTerminal bool) string {
	all := rowsOf(tables[0])
	for _, t := range tables[1:] {
		all.Rows = append(all.Rows, rowsOf(t).Rows...)
	}
	var text strings.Builder
	if _ = all.WriteCSV(&text); forTerminal { // into memory
		return printable.Lines(text.String())
	}
	return text.String()
}

func (o tryOptions) saveInputs(cmd *cobra.Command, tables []*flinkv1.TriedTable) error {
	if err := os.MkdirAll(o.save, 0o750); err != nil {
		return err
	}
	for _, t := range tables {
		var lines strings.Builder
		if err := errors.Join(rowsOf(t).WriteJSONLines(&lines), os.WriteFile(o.fileOf(t), []byte(lines.String()), 0o600)); err != nil {
			return err
		}
		say(cmd, "%s has %s", o.fileOf(t), rowCount(t))
	}
	say(cmd, "To write the expected tables: waterwheel test -f %s --update %s", strings.Join(o.files, " -f "), o.save)
	return nil
}

func writeTriedJSON(w io.Writer, tables []*flinkv1.TriedTable, end string) error {
	type column struct {
		Name string `json:"name"`
		Type string `json:"type"`
	}
	type table struct {
		Name     string            `json:"name"`
		Line     int32             `json:"line"`
		Columns  []column          `json:"columns"`
		Rows     []json.RawMessage `json:"rows"`
		Changes  bool              `json:"changes"`
		More     bool              `json:"more"`
		WhyEmpty string            `json:"whyEmpty,omitempty"`
	}
	var all []table
	for _, t := range tables {
		next := table{Name: t.GetName(), Line: t.GetLine(), Rows: rowsOf(t).Objects(), Changes: t.GetChanges(), More: t.GetMore(), WhyEmpty: oneLine(t.GetWhyEmpty())}
		for _, c := range t.GetColumns() {
			next.Columns = append(next.Columns, column{c.GetName(), c.GetType()})
		}
		all = append(all, next)
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(map[string]any{"tables": all, "end": end})
}

// tablesText has at most some rows of each table; 0: all.
func tablesText(tables []*flinkv1.TriedTable, mostRows int) string {
	var parts []string
	for _, t := range tables {
		var text strings.Builder
		text.WriteString(headingOf(t) + "\n")
		if table := rowsOf(t); len(table.Rows) > 0 {
			if mostRows > 0 {
				table.Rows = table.Rows[:min(len(table.Rows), mostRows)]
			}
			_ = table.WriteText(&text) // into memory
		}
		parts = append(parts, text.String())
	}
	return strings.Join(parts, "\n")
}

func headingOf(t *flinkv1.TriedTable) string {
	name := t.GetName()
	switch {
	case name == "" && t.GetLine() > 0:
		name = fmt.Sprintf("Query in line %d", t.GetLine())
	case name == "":
		name = "Query"
	case t.GetLine() > 0:
		name = "INSERT INTO " + name
	}
	if t.GetWhyEmpty() != "" {
		return oneLine(name) + ": no rows\n  " + strings.ReplaceAll(oneLine(t.GetWhyEmpty()), ". ", ".\n  ")
	}
	return oneLine(name + ": " + rowCount(t))
}

func rowCount(t *flinkv1.TriedTable) string {
	text := fmt.Sprintf("%d rows", len(t.GetRows()))
	if len(t.GetRows()) == 1 {
		text = "1 row"
	}
	if t.GetMore() {
		text = "the first " + strings.TrimPrefix(text, "1 ")
	}
	if t.GetChanges() && len(t.GetRows()) > 0 {
		text += ", which later input can change"
	}
	return text
}

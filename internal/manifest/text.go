package manifest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// textAt is where a text of several lines stands as it is written.
type textAt struct {
	file           string
	before, indent int      // lines and columns before it
	parts          []textAt // of a text that was joined from several
	begins         int      // of a part: the lines of the joined text before it
}

// partWith is the text that has a line.
func (d Document[M]) partWith(field string, line int) (textAt, bool) {
	whole, ok := d.texts[field]
	t := whole
	for _, part := range whole.parts {
		if part.begins < line {
			t = part
		}
	}
	return t, ok && t.file != ""
}

// FileLine is the file and the line of a line of a field's text. It is false if the text is not written line by line, as it is after a "|".
func (d Document[M]) FileLine(field string, line int) (file string, own int, ok bool) {
	t, ok := d.partWith(field, line)
	return t.file, t.before + line, ok
}

// Within is FileLine with a column, as FILE:LINE:COL.
func (d Document[M]) Within(field string, line, col int) (string, bool) {
	t, ok := d.partWith(field, line)
	return fmt.Sprintf("%s:%d:%d", t.file, t.before+line, t.indent+col), ok
}

// Text says where the text of a field is written line by line: in which file, after how many lines, and how far indented.
func (d Document[M]) Text(field string) (file string, before, indent int, ok bool) {
	t, ok := d.texts[field]
	return t.file, t.before, t.indent, ok
}

// Include has Within name the file that the text of a field was read from.
func (d Document[M]) Include(field, file string) { d.texts[field] = textAt{file: file} }

// IncludeAll is Include for a text that was joined from files, each after some of its lines. An empty name is the field's earlier text.
func (d Document[M]) IncludeAll(field string, files []string, linesBefore []int) {
	var parts []textAt
	for i, file := range files {
		part := textAt{file: file}
		if file == "" {
			part = d.texts[field]
		}
		part.begins, part.before = linesBefore[i], part.before-linesBefore[i]
		parts = append(parts, part)
	}
	d.texts[field] = textAt{parts: parts}
}

// literal notes where a text after a "|" begins.
func (w walker[M]) literal(n ast.Node, path string) {
	l, ok := n.(*ast.LiteralNode)
	if !ok || !strings.HasPrefix(l.Start.Value, "|") {
		return
	}
	written, read := firstLine(l.Value.GetToken().Origin), firstLine(l.Value.Value)
	w.texts[path] = textAt{file: w.file, before: w.line + l.Start.Position.Line, indent: indentOf(written) - indentOf(read)}
}

// firstLine is the first one with more than white space.
func firstLine(text string) string {
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			return line
		}
	}
	return ""
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// textOf writes a text of several lines after a "|" where each reader of YAML reads it back the same.
func textOf(s, indent string) string {
	body, ended := strings.CutSuffix(s, "\n")
	lines := strings.Split(body, "\n")
	if len(lines) < 2 || strings.TrimLeft(lines[0], " \t") != lines[0] || lines[0] == "" || quotedOnly(body[len(body)-1:]) || slices.ContainsFunc(lines, quotedOnly) {
		return plainOrQuoted(s)
	}
	out := "|"
	if !ended {
		out = "|-"
	}
	for _, line := range lines {
		out += "\n"
		if line != "" {
			out += indent + line
		}
	}
	return out
}

// quotedOnly reports whether a line does not survive without quotes.
func quotedOnly(line string) bool {
	line = strings.ReplaceAll(line, "\t", " ")
	return strings.TrimSpace(line) == "" && line != "" || quote(line) != `"`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(line)+`"`
}

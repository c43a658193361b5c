package manifest

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"google.golang.org/protobuf/proto"
)

// Form is a kind of manifest: a message with the fields apiVersion and kind.
type Form[M proto.Message] struct {
	APIVersion string
	Kind       string
	New        func() M // an empty message
	Ignored    []string // top-level fields that are read over, such as status
	MaxValues  int      // in a file; 0: any number
}

// Document is one manifest and where it stands.
type Document[M proto.Message] struct {
	Value M
	File  string
	Line  int // of its first field, from 1
	at    map[string]position
	texts map[string]textAt
}

// Where is the place of a field, such as spec.parallelism, as FILE:LINE:COL. For
// one that is not there it is that of what it belongs into, or FILE alone.
func (d Document[M]) Where(field string) string {
	line, col := d.Place(field)
	if line == 0 {
		return d.File
	}
	return fmt.Sprintf("%s:%d:%d", d.File, line, col)
}

// Place is Where as numbers; 0: the file alone.
func (d Document[M]) Place(field string) (line, col int) {
	for path := field; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		if p, ok := d.at[path]; ok {
			return p.line, p.col
		}
	}
	return 0, 0
}

type position struct{ line, col int }

// Fault is one thing wrong with a file. It is an error.
type Fault struct {
	File      string
	Line, Col int // from 1; 0: the file as a whole
	Text      string
}

// Error is FILE:LINE:COL: TEXT.
func (f *Fault) Error() string {
	if f.Line == 0 {
		return f.File + ": " + f.Text
	}
	return fmt.Sprintf("%s:%d:%d: %s", f.File, f.Line, f.Col, f.Text)
}

// Faults are all things wrong with what was read, in their order there.
type Faults []*Fault

// Error has one line for each fault.
func (f Faults) Error() string {
	lines := make([]string, len(f))
	for i, fault := range f {
		lines[i] = fault.Error()
	}
	return strings.Join(lines, "\n")
}

// Cause reports whether a fault that was found later in a field comes of one of these: in the same place, or of a field that was
// misspelt.
func (f Faults) Cause(field string, line, col int) bool {
	name := field[strings.LastIndexByte(field, '.')+1:]
	return slices.ContainsFunc(f, func(o *Fault) bool {
		return o.Line == line && o.Col == col || strings.Contains(o.Text, fmt.Sprintf("%q", name)) || strings.HasPrefix(o.Text, field+":")
	})
}

// Read reads the documents of one file, whose name is used in messages only. A
// document may also be a list, {items: [...]}. An empty document is passed
// over. The error, if any, is Faults; the documents are then what could be read all the same.
func (f Form[M]) Read(file string, data []byte) ([]Document[M], error) {
	if json.Valid(data) { // where a tab can only be white space, which YAML does not take
		data = bytes.ReplaceAll(data, []byte("\t"), []byte(" "))
	}
	r := &reader[M]{form: f, file: file}
	data = fromUTF16(data)
	if at := invalid(data); at >= 0 { // which a parser would take for U+FFFD, and so change what was written
		return nil, Faults{{
			File: file, Line: 1 + bytes.Count(data[:at], []byte("\n")), Col: at - bytes.LastIndexByte(data[:at], '\n'),
			Text: fmt.Sprintf("not UTF-8: the byte 0x%02x", data[at]),
		}}
	}
	for _, part := range split(data) {
		r.line = part.line
		if r.document(part.text); r.hasTooManyValues() {
			break
		}
	}
	if len(r.faults) > 0 {
		return r.docs, append(findHiddenCauses(file, data), r.faults...)
	}
	return r.docs, nil
}

// Unmarked is text in UTF-8 without the mark that some editors write at its start. Text in UTF-16 is converted if it has one.
func Unmarked(text []byte) []byte {
	return bytes.TrimPrefix(fromUTF16(text), []byte("\ufeff"))
}

// fromUTF16 is data in UTF-8 if its mark says that it is UTF-16, as Windows PowerShell keeps what a command writes.
func fromUTF16(data []byte) []byte {
	var order binary.ByteOrder
	switch {
	case len(data)%2 != 0:
		return data
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		order = binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		order = binary.BigEndian
	default:
		return data
	}
	units := make([]uint16, 0, len(data)/2)
	for at := 2; at < len(data); at += 2 {
		units = append(units, order.Uint16(data[at:]))
	}
	text := []byte(string(utf16.Decode(units)))
	if bytes.ContainsRune(text, utf8.RuneError) {
		return data // half a character: it is told as it stands
	}
	return text
}

// invalid is where data stops being UTF-8, -1 if nowhere.
func invalid(data []byte) int {
	for at := 0; at < len(data); {
		r, size := utf8.DecodeRune(data[at:])
		if r == utf8.RuneError && size == 1 {
			return at
		}
		at += size
	}
	return -1
}

// part is the text of one document, and how many lines are before it.
type part struct {
	line int
	text []byte
}

// split cuts at the lines that begin with "---", which YAML allows nowhere but
// between documents. (go-yaml's parser loses what follows an empty document.)
func split(data []byte) []part {
	data = bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	parts := []part{{}}
	n := 0
	for line := range bytes.Lines(data) {
		rest, marker := bytes.CutPrefix(line, []byte("---"))
		if marker && (len(rest) == 0 || bytes.ContainsAny(rest[:1], " \t\r\n")) {
			parts = append(parts, part{line: n})
			line = append([]byte("   "), rest...)
		}
		last := &parts[len(parts)-1]
		last.text = append(last.text, line...)
		n++
	}
	return parts
}

type reader[M proto.Message] struct {
	form   Form[M]
	file   string
	line   int // lines before the document
	values int // in the documents so far
	docs   []Document[M]
	faults Faults
}

func (r *reader[M]) fault(n ast.Node, format string, args ...any) {
	p := r.position(n)
	r.faults = append(r.faults, &Fault{File: r.file, Line: p.line, Col: p.col, Text: fmt.Sprintf(format, args...)})
}

func (r *reader[M]) position(n ast.Node) position {
	t := n.GetToken()
	if m, ok := n.(*ast.MappingNode); ok && !m.IsFlowStyle && len(m.Values) > 0 {
		t = m.Values[0].Key.GetToken() // its own token is the first colon
	}
	return position{r.line + t.Position.Line, t.Position.Column}
}

func (r *reader[M]) document(text []byte) {
	tokens := lexer.Tokenize(string(text))
	if t, why := r.tooCostly(tokens, len(text)); t != nil {
		r.faults = append(r.faults, &Fault{File: r.file, Line: r.line + t.Position.Line, Col: t.Position.Column, Text: why})
		return
	}
	file, err := parser.Parse(tokens, 0)
	if err != nil {
		r.faults = append(r.faults, r.syntax(err))
		return
	}
	for _, doc := range file.Docs {
		if doc.Body == nil {
			continue
		}
		if _, ok := doc.Body.(*ast.NullNode); ok {
			continue
		}
		body, ok := doc.Body.(*ast.MappingNode)
		if !ok {
			r.fault(doc.Body, "must be a %s, got %s", r.form.Kind, describe(doc.Body))
			continue
		}
		if items, ok := listed(body); ok {
			r.items(items)
			continue
		}
		r.manifest(body)
	}
}

// syntax turns the parser's error into a fault of one line.
func (r *reader[M]) syntax(err error) *Fault {
	f := &Fault{File: r.file, Text: "not YAML"}
	if e, ok := errors.AsType[*yaml.SyntaxError](err); ok {
		f.Text = e.Message
		if e.Token != nil {
			f.Line, f.Col = r.line+e.Token.Position.Line, e.Token.Position.Column
		}
	}
	return f
}

// listed reports whether a document is the list that `get -o yaml` writes.
func listed(m *ast.MappingNode) (ast.Node, bool) {
	if len(m.Values) != 1 || keyOf(m.Values[0]) != "items" {
		return nil, false
	}
	return m.Values[0].Value, true
}

func (r *reader[M]) items(n ast.Node) {
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		r.fault(n, "items: must be a list, got %s", describe(n))
		return
	}
	for _, item := range list.Values {
		if body, ok := item.(*ast.MappingNode); ok {
			r.manifest(body)
		} else {
			r.fault(item, "must be a %s, got %s", r.form.Kind, describe(item))
		}
	}
}

func (r *reader[M]) manifest(body *ast.MappingNode) {
	if !r.header(body, "apiVersion", r.form.APIVersion) || !r.header(body, "kind", r.form.Kind) {
		return // another schema: its fields would only be noise
	}
	m := r.form.New()
	w := walker[M]{reader: r, at: map[string]position{}, texts: map[string]textAt{}}
	w.message(m.ProtoReflect(), body, "", r.form.Ignored)
	r.docs = append(r.docs, Document[M]{Value: m, File: r.file, Line: r.position(body).line, at: w.at, texts: w.texts})
}

// header checks one of the two fields that say which schema this is.
func (r *reader[M]) header(body *ast.MappingNode, field, want string) bool {
	for _, kv := range body.Values {
		if keyOf(kv) != field {
			continue
		}
		if s, ok := kv.Value.(*ast.StringNode); !ok || s.Value != want {
			r.fault(kv.Value, "%s: must be %s, got %s", field, want, describe(kv.Value))
			return false
		}
		return true
	}
	r.fault(body, "%s is required: set it to %s", field, want)
	return false
}

func keyOf(kv *ast.MappingValueNode) string {
	if s, ok := kv.Key.(*ast.StringNode); ok {
		return s.Value
	}
	return kv.Key.GetToken().Value
}

// describe is a node as an error may show it.
func describe(n ast.Node) string {
	switch n := n.(type) {
	case *ast.MappingNode:
		return "a mapping"
	case *ast.SequenceNode:
		return "a list"
	case *ast.NullNode:
		return "nothing"
	case *ast.StringNode:
		return fmt.Sprintf("the string %.40q", n.Value)
	case *ast.IntegerNode, *ast.FloatNode, *ast.InfinityNode, *ast.NanNode:
		return "the number " + n.GetToken().Value
	case *ast.BoolNode:
		return "the boolean " + n.GetToken().Value
	case *ast.LiteralNode:
		return "a multi-line string"
	}
	return "something else"
}

package sql

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Script is what a text of statements says.
type Script struct {
	Steps    []Step
	Queries  []Step    // a job skips them, and a try shows their rows
	Faults   []Fault   // in the order of the text
	Notes    []Fault   // statements that are skipped, and why
	Literals []Literal // all texts in quotes, and comments

	// A script of several files leaves out the declarations that it does not use. Steps and Literals lack them.
	Unused         []Step
	UnusedLiterals []Literal
}

// Position is a place in a text: lines and characters, both from 1.
type Position struct {
	Line   int `json:"line"`
	Column int `json:"column"`
}

// String is the place as messages have it.
func (p Position) String() string { return fmt.Sprintf("line %d, column %d", p.Line, p.Column) }

// Fault is something that cannot run, and what would be right.
type Fault struct {
	Position

	Remedy string
}

// Literal is a text in quotes, or a comment.
type Literal struct {
	Position

	Name string // of the option that it is the value of; empty: of none
	Text string

	Comment bool
}

// Kinds of steps.
const (
	Set    = "set"    // an option
	Reset  = "reset"  // undoes a Set, or without a key all of them; it is not for the runner
	Run    = "run"    // a statement that makes, changes or removes something by name
	Insert = "insert" // all of them together are the job; one can create its table
	Show   = "show"   // a query; it is only among Script.Queries
)

// Step is one statement.
type Step struct {
	Position

	Do    string `json:"do"`
	Key   string `json:"key,omitempty"` // of Set
	InSet int    `json:"set,omitempty"` // counts the statement sets; 0: it is in none
	Parts []Part `json:"parts"`         // the statement, or the value of Set

	source string // of a statement
}

// Text is the statement, or the value of Set, with its variables as they are written.
func (s Step) Text() string {
	var b strings.Builder
	for _, part := range s.Parts {
		if part.Variable != "" {
			b.WriteString("$(" + part.Variable + ")")
		}
		b.WriteString(variables.ReplaceAllString(part.Text, "$$$0"))
	}
	return b.String()
}

// Part is a piece of a statement as it is written, or a variable.
type Part struct {
	Position

	Text     string `json:"text,omitempty"`
	Variable string `json:"variable,omitempty"`
	Quote    string `json:"quote,omitempty"` // the variable is between two of these
	Login    string `json:"login,omitempty"` // where it stands in a line of JAAS; empty: in none
}

// Argument is the script as the runner reads it.
func (s Script) Argument() string {
	text, err := json.Marshal(s.Steps)
	if err != nil { // texts and numbers
		return ""
	}
	return string(text)
}

// Variables are the names of the environment variables that the script refers to.
func (s Script) Variables() []string {
	var names []string
	for _, step := range s.Steps {
		for _, part := range step.Parts {
			if part.Variable != "" {
				names = append(names, part.Variable)
			}
		}
	}
	return names
}

// Parse reads a script. The steps of one with faults are not to be run.
func Parse(text string) Script {
	text = plainSpaces(text)
	p := parsing{text: text, places: newPlaces(text)}
	var statement []token
	for _, t := range tokens(text) {
		switch t.kind {
		case comment:
			p.Literals = append(p.Literals, Literal{Position: p.places.at(t.start), Text: p.raw(t), Comment: true})
			if t.open {
				p.fault(t, "this comment has no end: write */ after it")
			}
		case stop:
			p.statement(statement)
			statement = nil
		default:
			statement = append(statement, t)
			p.quotes(statement)
		}
	}
	p.statement(statement)
	p.end()
	if FilesOf(text) != nil {
		p.leaveOutUnused()
	}
	return p.Script
}

// parsing is one call of Parse.
type parsing struct {
	Script

	text   string
	places places
	set    *token // that begins the statement set around the next statement
	sets   int    // that have begun so far
	filled bool   // it has an INSERT
	quit   bool   // the SQL client would have ended
	query  *token // that begins the first query
}

func (p *parsing) fault(at token, format string, args ...any) {
	p.Faults = append(p.Faults, Fault{Position: p.places.at(at.start), Remedy: fmt.Sprintf(format, args...)})
}

// quotes looks at the last token of a statement so far.
func (p *parsing) quotes(statement []token) {
	t := statement[len(statement)-1]
	switch {
	case t.open:
		p.fault(t, "this quote has no end: write %s after the text. A quote within it is written twice", p.text[t.start:t.start+1])
	case t.kind == symbol && p.text[t.start] == '"' && p.word(statement[0]) != "SET":
		p.fault(t, "Flink has no double quotes: write 'TEXT', or `NAME` for a name")
	}
}

func (p *parsing) literal(t token, name, text string) {
	p.Literals = append(p.Literals, Literal{Position: p.places.at(t.start), Name: name, Text: text})
}

func (p *parsing) raw(t token) string { return p.text[t.start:t.end] }

// value is the text between quotes.
func (p *parsing) value(t token) string {
	inner := p.text[t.start+1 : max(t.start+1, t.end-1)]
	quote := p.text[t.start : t.start+1]
	return strings.ReplaceAll(inner, quote+quote, quote)
}

// parts cuts a range of the text at its variables.
func (p *parsing) parts(start, end int, quote string) []Part {
	var parts []Part
	whole := p.text[start:end]
	add := func(part Part, at int) {
		part.Position = p.places.at(at)
		parts = append(parts, part)
	}
	for start < end {
		at := variables.FindStringIndex(p.text[start:end])
		if at == nil {
			add(Part{Text: p.text[start:end]}, start)
			break
		}
		from, to := start+at[0], start+at[1]
		if from > start {
			add(Part{Text: p.text[start:from]}, start)
		}
		if found := p.text[from:to]; strings.HasPrefix(found, "$$") {
			add(Part{Text: found[1:]}, from+1)
		} else {
			add(Part{Variable: strings.Trim(found, "$()"), Quote: quote}, from)
		}
		start = to
	}
	markLogin(whole, parts)
	return parts
}

// statementParts is parts, each variable with the quotes around it. Comments stay as they are.
func (p *parsing) statementParts(statement []token) []Part {
	var parts []Part
	end := statement[len(statement)-1].end
	plain := statement[0].start // where text without variables begins that is not in parts yet
	flush := func(to int) {
		if to > plain {
			parts = append(parts, Part{Position: p.places.at(plain), Text: p.text[plain:to]})
		}
	}
	for _, t := range statement {
		quote := ""
		switch t.kind {
		case literal, name:
			quote = p.text[t.start : t.start+1]
		case variable:
		default:
			continue
		}
		if found := variables.FindString(p.text[t.start:t.end]); found == "" {
			continue
		}
		flush(t.start)
		parts = append(parts, p.parts(t.start, t.end, quote)...)
		plain = t.end
	}
	flush(end)
	return parts
}

// places turns offsets into positions.
type places struct {
	text  string
	lines []int // where each begins

	// The last answer. Counting goes on from there, since a line can be long.
	offset int
	last   Position
}

func newPlaces(text string) places {
	p := places{text: text, lines: []int{0}}
	for i := range len(text) {
		if text[i] == '\n' {
			p.lines = append(p.lines, i+1)
		}
	}
	return p
}

func (p *places) at(offset int) Position {
	line, _ := slices.BinarySearch(p.lines, offset+1)
	if line != p.last.Line {
		p.offset, p.last = p.lines[line-1], Position{Line: line, Column: 1}
	}
	if offset >= p.offset {
		p.last.Column += utf8.RuneCountInString(p.text[p.offset:offset])
	} else {
		p.last.Column -= utf8.RuneCountInString(p.text[offset:p.offset])
	}
	p.offset = offset
	return p.last
}

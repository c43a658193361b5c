package sql

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

type kind int

const (
	comment  kind = iota
	literal       // 'text'
	name          // `name`
	word          // also a number
	variable      // $(NAME) outside of quotes
	bare          // the value of a SET without quotes
	symbol
	stop // ;
)

// token is a part of a script that is more than white space.
type token struct {
	kind       kind
	start, end int // bytes
	open       bool
}

// variables are references to environment variables, as everywhere in a spec. A second $ before one makes it text.
var (
	variables = regexp.MustCompile(`\$?\$\([A-Za-z_][A-Za-z0-9_]*\)`)
	reference = regexp.MustCompile(`^` + variables.String())
)

// tokens cuts a script as Flink's parser does. A hint is part of its statement, and no comment.
func tokens(text string) []token {
	var all []token
	first, last, inHint := "", "", false // of the statement so far
	for at := 0; at < len(text); {
		rest := text[at:]
		if r, size := utf8.DecodeRuneInString(rest); isSpace(r) {
			at += size
			continue
		}
		t := next(text, at)
		switch {
		case first != "" && t.kind == comment && !t.open && hint.MatchString(rest):
			t, inHint = token{kind: symbol, start: at, end: at + len("/*+")}, true
		case inHint && strings.HasPrefix(rest, "*/"):
			t.end, inHint = at+len("*/"), false
		case last == "=" && strings.EqualFold(first, "SET") && t.kind != literal && t.kind != stop && t.kind != comment:
			t = token{kind: bare, start: at, end: at + bareEnd.FindStringIndex(rest)[0]}
		}
		if t.kind == stop {
			first, last, inHint = "", "", false
		} else if t.kind != comment {
			last = text[t.start:t.end]
			first = cmp.Or(first, last)
		}
		all = append(all, t)
		at = t.end
	}
	return all
}

var (
	hint    = regexp.MustCompile("^/\\*\\+\\s*[\\w`$]")
	bareEnd = regexp.MustCompile(`\s*(?:[;\n]|\s--|\s/[/*]|$)`)
)

// isSpace includes the marks that editors and web pages leave in a text.
func isSpace(r rune) bool { return unicode.IsSpace(r) || r == '\uFEFF' || r == '\u200B' }

// plainSpaces replaces the spaces between tokens that Flink does not know. All positions stay.
func plainSpaces(text string) string {
	foreign := func(r rune) bool { return r >= utf8.RuneSelf && isSpace(r) }
	if !strings.ContainsFunc(text, foreign) {
		return text
	}
	var b strings.Builder
	end := 0
	for _, t := range tokens(text) {
		for _, r := range text[end:t.start] {
			if foreign(r) {
				r = ' '
			}
			b.WriteRune(r)
		}
		b.WriteString(text[t.start:t.end])
		end = t.end
	}
	return b.String()
}

func next(text string, at int) token {
	rest := text[at:]
	t := token{kind: symbol, start: at, end: at + 1}
	switch {
	case strings.HasPrefix(rest, "--"), strings.HasPrefix(rest, "//"):
		t.kind, t.end = comment, at+upTo(rest, "\n")
	case strings.HasPrefix(rest, "/*"):
		end := strings.Index(rest[2:], "*/")
		t.kind, t.end, t.open = comment, at+end+4, end < 0
	case rest[0] == '\'':
		t = quoted(text, at, literal)
	case rest[0] == '`':
		t = quoted(text, at, name)
	case rest[0] == '"': // Flink knows none
		t.end = at + min(1+upTo(rest[1:], `"`)+1, upTo(rest, "\n"))
	case rest[0] == ';':
		t.kind = stop
	case rest[0] == '$' && reference.MatchString(rest):
		t.kind, t.end = variable, at+len(reference.FindString(rest))
	default:
		if end := strings.IndexFunc(rest, func(r rune) bool { return !inWord(r) }); end != 0 {
			t.kind, t.end = word, at+end
			if end < 0 {
				t.end = len(text)
			}
		} else {
			_, size := utf8.DecodeRuneInString(rest)
			t.end = at + size
		}
	}
	if t.open {
		t.end = len(text)
	}
	return t
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }

// upTo is where end begins in a text, or the text's own end.
func upTo(text, end string) int {
	if i := strings.Index(text, end); i >= 0 {
		return i
	}
	return len(text)
}

// quoted reads up to the closing quote. Two quotes in a row are one that belongs to the text.
func quoted(text string, at int, k kind) token {
	quote := text[at]
	for i := at + 1; i < len(text); i++ {
		switch {
		case text[i] != quote:
		case i+1 < len(text) && text[i+1] == quote:
			i++
		default:
			return token{kind: k, start: at, end: i + 1}
		}
	}
	return token{kind: k, start: at, open: true}
}

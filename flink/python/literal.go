package python

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// Literal is a text in quotes, or a comment.
type Literal struct {
	Line, Column int    // from 1; columns are characters
	Name         string // of the variable, argument, key or option that gets the text; empty: none is known
	Text         string // without quotes; $ stands for each value that is put in when the program runs
	Filled       bool   // there are such values
}

// quoted begins a text: what may stand before the quote, and the quote.
var quoted = regexp.MustCompile(`^(?i:[rbuft]{0,2})("""|'''|"|')`)

// Literals are in the order of the program. A text that does not end is read to the end of its line, or of the program.
func Literals(program string) []Literal {
	var all []Literal
	line, column, counted := 1, 1, 0 // column is that of the offset counted, so a long line is counted only once
	add := func(start int, name, text string, filled bool) {
		column, counted = column+utf8.RuneCountInString(program[counted:start]), start
		all = append(all, Literal{Line: line, Column: column, Name: name, Text: text, Filled: filled})
	}
	inWord := false
	for at := 0; at < len(program); {
		end := at + 1
		switch c := program[at]; {
		case c == '#':
			end = at + upTo(program[at:], "\n")
			add(at, "", program[at+1:end], false)
		case !inWord || c == '"' || c == '\'':
			if begin := quoted.FindStringSubmatch(program[at:]); begin != nil {
				var text string
				text, end = body(program, at+len(begin[0]), begin[1])
				prefix := strings.ToLower(strings.TrimSuffix(begin[0], begin[1]))
				fixed := withoutValues(text, strings.ContainsAny(prefix, "ft"))
				add(at, nameBefore(program[:at]), fixed, fixed != text)
			}
		}
		inWord = isWord(program[end-1])
		if n := strings.Count(program[at:end], "\n"); n > 0 {
			line, column, counted = line+n, 1, at+strings.LastIndex(program[at:end], "\n")+1
		}
		at = end
	}
	return all
}

func isWord(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= utf8.RuneSelf
}

// body reads a text up to its closing quote.
func body(program string, start int, quote string) (text string, end int) {
	for i := start; i < len(program); i++ {
		switch {
		case program[i] == '\\':
			i++
		case strings.HasPrefix(program[i:], quote):
			return program[start:i], i + len(quote)
		case program[i] == '\n' && len(quote) == 1:
			return program[start:i], i
		}
	}
	return program[start:], len(program)
}

// upTo is where end begins in a text, or the text's own end.
func upTo(text, end string) int {
	if i := strings.Index(text, end); i >= 0 {
		return i
	}
	return len(text)
}

// namings are what can stand before a text and name it.
var namings = []*regexp.Regexp{
	regexp.MustCompile(`(\w+)\s*=\s*\(?\s*$`),                                                    // name = "text", also of an argument
	regexp.MustCompile(`["']([\w.-]+)["']\s*\]?\s*[:=]\s*$`),                                     // {"name": "text"}, settings["name"] = "text"
	regexp.MustCompile(`\b(?:option|set|set_string|set_property)\(\s*["']([\w.-]+)["']\s*,\s*$`), // .option("name", "text")
}

// farthest is how much before a text is read for its name.
const farthest = 200

func nameBefore(program string) string {
	before := program[max(len(program)-farthest, 0):]
	for _, naming := range namings {
		if found := naming.FindStringSubmatch(before); found != nil {
			return found[1]
		}
	}
	return ""
}

// What is put into a text when the program runs, or stands for a value that nobody is to see.
var (
	expressions = regexp.MustCompile(`\{[^{}]*\}`)
	fields      = regexp.MustCompile(`\{\w*\}|%s|%\(\w+\)s|\*{3,}`)
)

func withoutValues(text string, formatted bool) string {
	if formatted {
		text = expressions.ReplaceAllLiteralString(text, "$")
	}
	return fields.ReplaceAllLiteralString(text, "$")
}

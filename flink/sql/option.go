package sql

import (
	"regexp"
	"slices"
	"strings"
)

// option is SET key = value. Flink's SQL client takes each with quotes and without.
func (p *parsing) option(s []token) {
	last := len(s) - 1
	key, ok := p.key(s[1:max(last-1, 1)])
	if !ok || p.word(s[last-1]) != "=" || s[last].kind != literal && s[last].kind != bare {
		p.fault(s[0], "write SET 'KEY' = 'VALUE';")
		return
	}
	value := s[last]
	if value.open {
		return
	}
	if text := p.raw(value); value.kind == literal || len(text) > 1 && text[0] == '"' && text[len(text)-1] == '"' {
		value.start, value.end = value.start+1, value.end-1
	}
	step := Step{Position: p.places.at(s[0].start), Do: Set, Key: key, Parts: p.parts(value.start, value.end, "")}
	if value.kind == literal {
		for i := range step.Parts {
			step.Parts[i].Text = strings.ReplaceAll(step.Parts[i].Text, "''", "'")
		}
	}
	p.literal(s[1], "", key)
	p.literal(s[last], key, step.Text())
	p.Steps = append(p.Steps, step)
}

// reset is RESET key, or RESET for all options.
func (p *parsing) reset(s []token) {
	key, ok := p.key(s[1:])
	if !ok && len(s) > 1 {
		p.fault(s[0], "write RESET 'KEY';")
		return
	}
	p.Steps = append(p.Steps, Step{Position: p.places.at(s[0].start), Do: Reset, Key: key})
}

// key reads the name of an option: in quotes, or without any space.
func (p *parsing) key(s []token) (key string, ok bool) {
	switch {
	case len(s) == 0:
		return "", false
	case len(s) == 1 && s[0].kind == literal:
		return p.value(s[0]), true
	}
	key = strings.Trim(p.text[s[0].start:s[len(s)-1].end], "`\"")
	return key, !strings.ContainsAny(key, " \t\r\n'=")
}

// optionLists are the words before a list of options.
var optionLists = []string{"WITH", "OPTIONS", "SET", "PROPERTIES", "TBLPROPERTIES"}

var shellVariable = regexp.MustCompile(`^\$\{[\w.]+\}?`)

// literals collects the texts of a statement. One has a name only in a list of options: elsewhere = compares.
func (p *parsing) literals(s []token) {
	inList := false
	for i, t := range s {
		switch w := p.word(t); {
		case t.open:
		case w == "(", w == ")":
			inList = w == "(" && i > 0 && slices.Contains(optionLists, p.word(s[i-1]))
		case t.kind == literal && inList && p.word(s[i-1]) == "=":
			key, _ := p.key(s[i-2 : i-1])
			p.literal(t, key, p.continued(s[i:]))
		case t.kind == literal, t.kind == name:
			p.literal(t, "", p.value(t))
		case w == "$" && shellVariable.MatchString(p.text[t.start:]):
			p.literal(t, "", shellVariable.FindString(p.text[t.start:]))
		}
	}
}

// continued is the text that the first token begins. SQL joins texts in quotes that follow each other.
func (p *parsing) continued(s []token) string {
	var b strings.Builder
	for _, t := range s {
		if t.kind != literal || t.open {
			break
		}
		b.WriteString(p.value(t))
	}
	return b.String()
}

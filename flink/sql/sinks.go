package sql

import (
	"slices"
	"strings"
)

// Table is one that a script creates.
type Table struct {
	Name    string
	Options map[string]string
}

// Sinks are the tables that a script creates and writes to. One whose options may also come from elsewhere is left out: from
// LIKE, ALTER TABLE, a hint, or a second table of its name.
func (s Script) Sinks() (sinks []Table) {
	tables := map[string]*Table{}
	for _, step := range s.Steps {
		if step.Do != Run && step.Do != Insert {
			continue
		}
		p := parsing{text: plainSpaces(step.Text())}
		p.places = newPlaces(p.text)
		words := slices.DeleteFunc(tokens(p.text), func(t token) bool { return t.kind == comment })
		name := p.tableOf(words)
		key := strings.ToLower(name)
		if _, known := tables[key]; name != "" && p.word(words[0]) != "INSERT" {
			tables[key] = nil
			if !known && p.word(words[0]) != "ALTER" && !slices.ContainsFunc(words, func(t token) bool { return p.word(t) == "LIKE" }) {
				tables[key] = &Table{Name: name, Options: p.options(words)}
			}
		}
		if t := tables[key]; t != nil && step.Do == Insert && !strings.Contains(p.text, "/*+") {
			sinks, tables[key] = append(sinks, *t), nil
		}
	}
	return sinks
}

// tableOf is the table that a statement creates, alters or inserts into, as it is written; empty: there is none.
func (p *parsing) tableOf(s []token) string {
	first := slices.IndexFunc(s[:min(len(s), 5)], func(t token) bool { return slices.Contains([]string{"TABLE", "INTO", "OVERWRITE"}, p.word(t)) })
	if first < 0 {
		return ""
	}
	s = s[first+1:]
	if p.begins(s, "IF NOT EXISTS") {
		s = s[3:]
	}
	var name strings.Builder
	for i, t := range s {
		if i > 0 && t.start != s[i-1].end || p.word(t) == "(" {
			break
		}
		name.WriteString(strings.Trim(p.raw(t), "`"))
	}
	return name.String()
}

func (p *parsing) options(s []token) map[string]string {
	p.literals(s)
	all := map[string]string{}
	for _, l := range p.Literals {
		if l.Name != "" {
			all[l.Name] = l.Text
		}
	}
	return all
}

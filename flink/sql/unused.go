package sql

import (
	"cmp"
	"slices"
	"strings"
)

// leaveOutUnused takes the declarations out of a script that nothing in it uses. A file of shared tables has those of other jobs
// too. They must not restart this one, nor need their variables and connectors.
func (s *Script) leaveOutUnused() {
	unused := findUnused(s.Steps, s.Queries)
	s.Steps = slices.DeleteFunc(s.Steps, func(step Step) bool {
		if unused[step.Position] {
			s.Unused = append(s.Unused, step)
		}
		return unused[step.Position]
	})
	ends := make([]Position, len(s.Unused))
	for i, step := range s.Unused {
		ends[i] = step.end()
	}
	s.Literals = slices.DeleteFunc(s.Literals, func(l Literal) bool {
		i, _ := slices.BinarySearchFunc(ends, l.Position, comparePositions)
		isUnused := i < len(ends) && comparePositions(s.Unused[i].Position, l.Position) <= 0
		if isUnused {
			s.UnusedLiterals = append(s.UnusedLiterals, l)
		}
		return isUnused
	})
}

func comparePositions(a, b Position) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) }

// end is the position just after a statement.
func (s Step) end() Position {
	places := newPlaces(s.source)
	return s.within(places.at(len(s.source)))
}

// findUnused takes each word for a use, also one that means a column. It finds nothing if a variable can stand for a name.
func findUnused(steps, queries []Step) map[Position]bool {
	unused, declaring := map[Position]bool{}, map[string][]Step{}
	reached := slices.Clone(queries)
	for _, step := range steps {
		if name := step.declared(); name != "" {
			unused[step.Position], declaring[name] = true, append(declaring[name], step)
		} else {
			reached = append(reached, step)
		}
	}
	for i := 0; i < len(reached); i++ {
		step := reached[i]
		delete(unused, step.Position)
		mayNameAnything := func(p Part) bool { return p.Variable != "" && p.Quote != "'" }
		if step.Do != Set && slices.ContainsFunc(step.Parts, mayNameAnything) {
			return nil
		}
		p := parsing{text: step.source}
		for _, t := range tokens(p.text) {
			name := p.folded(t)
			reached = append(reached, declaring[name]...)
			delete(declaring, name)
		}
	}
	return unused
}

// folded is a name as it is compared here; empty: the token is none. A lake has tables such as orders$files beside orders.
func (p *parsing) folded(t token) string {
	text := p.raw(t)
	switch {
	case t.kind == name && !t.open:
		text = p.value(t)
	case t.kind != word:
		return ""
	}
	text, _, _ = strings.Cut(text, "$")
	return strings.ToLower(text)
}

// declared is the last part of the name of what a statement creates, folded; empty: the statement can do more than that.
func (s Step) declared() string {
	if s.Do != Run {
		return ""
	}
	p := parsing{text: s.source}
	kind, name, _ := p.creates(p.words())
	if kind == "" || len(name) == 0 {
		return ""
	}
	return p.folded(name[len(name)-1])
}

func (p *parsing) words() []token {
	return slices.DeleteFunc(tokens(p.text), func(t token) bool { return t.kind == comment })
}

// creates splits a CREATE of a table, a view, a function, a model or a catalog. The kind is empty for any other statement.
func (p *parsing) creates(s []token) (kind string, fullName, rest []token) {
	if !p.begins(s, "CREATE") {
		return "", nil, nil
	}
	s = s[1:]
	for p.begins(s, "TEMPORARY") || p.begins(s, "SYSTEM") {
		s = s[1:]
	}
	if len(s) < 2 || !slices.Contains([]string{"TABLE", "VIEW", "FUNCTION", "MODEL", "CATALOG"}, p.word(s[0])) {
		return "", nil, nil
	}
	kind, s = p.word(s[0]), s[1:]
	if p.begins(s, "IF NOT EXISTS") {
		s = s[3:]
	}
	end := min(1, len(s))
	for end+1 < len(s) && p.word(s[end]) == "." {
		end += 2
	}
	if end > 0 && end < len(s) && s[end].start == s[end-1].end && p.word(s[end]) != "(" { // Flink may read on, as in my$table
		return "", nil, nil
	}
	return kind, s[:end], s[end:]
}

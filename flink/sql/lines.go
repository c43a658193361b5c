package sql

import (
	"slices"
	"strings"
)

// Defining are the statements that create or alter a table. The name has no catalog or database, as in the names of operators.
func (s Script) Defining(table string) []Step { return s.naming(table, Run) }

// Writing are the statements that insert into a table.
func (s Script) Writing(table string) []Step { return s.naming(table, Insert) }

func (s Script) naming(table, do string) []Step {
	return slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool {
		if step.Do != do {
			return true
		}
		p := parsing{text: plainSpaces(step.Text())}
		name := p.tableOf(slices.DeleteFunc(tokens(p.text), func(t token) bool { return t.kind == comment }))
		return name != table && !strings.HasSuffix(name, "."+table)
	})
}

// Uses reports whether a statement that does not define a table has its name.
func (s Script) Uses(table string) bool {
	defining := s.Defining(table)
	return slices.ContainsFunc(s.Steps, func(step Step) bool {
		isDefining := slices.ContainsFunc(defining, func(d Step) bool { return d.Position == step.Position })
		return !isDefining && hasToken(step.Text(), table, word, name)
	})
}

// HasValue reports whether a statement has a text in quotes, once the values of some variables are put in.
func (s Script) HasValue(text string, values map[string]string) bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return hasToken(step.Resolved(values), text, literal) })
}

func hasToken(statement, text string, kinds ...kind) bool {
	p := parsing{text: plainSpaces(statement)}
	return slices.ContainsFunc(tokens(p.text), func(t token) bool {
		return slices.Contains(kinds, t.kind) && strings.Trim(p.raw(t), "'`") == text
	})
}

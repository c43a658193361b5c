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

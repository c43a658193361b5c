package archtest

import (
	"go/ast"
	"slices"
)

// headAdapters copy a head into another form, and decide nothing about it.
var headAdapters = []string{planner + "/head.go", planner + "/lazy.go", "internal/wire/history.go", "internal/confine/paths.go"}

// storedHead are the fields in which the planner's memory and its runs store the head.
var storedHead = []string{"HadSnapshot", "Instead", "Emptied", "Forgoes"}

// headWrites finds code outside flink/history that changes the head of a job.
func headWrites(t *Tree) []string {
	var out []string
	for f := range t.eachGo {
		if f.IsTest() || f.Dir() == "flink/history" || slices.Contains(headAdapters, f.Path) {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			a, ok := n.(*ast.AssignStmt)
			if ok && slices.ContainsFunc(a.Lhs, func(left ast.Expr) bool { return isHead(selectors(left), f.Dir() == planner) }) {
				out = append(out, f.At(n.Pos(), "only history.Record changes the head: give it an event"))
			}
			return true
		})
	}

	return out
}

// isHead reports whether the names of an expression lead to a head, or into one.
func isHead(through []string, isInPlanner bool) bool {
	if len(through) < 2 {
		return false
	}
	owner, field := through[len(through)-2], through[len(through)-1]
	isStored := slices.Contains(storedHead, field) || owner == "m" && field == "Snapshot"

	return slices.Contains(through[1:], "Head") || isInPlanner && isStored
}

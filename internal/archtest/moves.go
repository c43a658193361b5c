package archtest

import (
	"go/ast"
	"slices"
)

// moves finds code outside flink/move that tells the kinds of a stored move apart, or sets a field of one.
func moves(t *Tree) []string {
	var out []string
	for f := range t.eachGo {
		if f.IsTest() || under(f.Dir(), "flink") {
			continue
		}
		movePkg := f.nameOf(module + "/flink/move")
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok && x.Name == movePkg && slices.Contains([]string{"Ordinary", "Rescue", "Trial"}, n.Sel.Name) {
					out = append(out, f.At(n.Pos(), "move.%s is for stored moves: ask a method of the move", n.Sel.Name))
				}
			case *ast.AssignStmt:
				if slices.ContainsFunc(n.Lhs, isFieldOfMove) {
					out = append(out, f.At(n.Pos(), "only move.Decide changes a move: add an event"))
				}
			}
			return true
		})
	}

	return out
}

func isFieldOfMove(e ast.Expr) bool {
	field, ok := e.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	owner, ok := field.X.(*ast.SelectorExpr)

	return ok && (owner.Sel.Name == "Move" || owner.Sel.Name == "Trial")
}

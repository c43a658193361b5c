package archtest

import (
	"go/ast"
	"strings"
)

// children finds programs that start the go command in a way that leaves its compilers running when the program is
// stopped. internal/run has the right way; the module e2e/offline/node, which sees no other module, has its own.
func children(t *Tree) []string {
	var out []string
	for f := range t.eachGo {
		execPkg := f.nameOf("os/exec")
		if f.IsTest() || execPkg == "" || under(f.Dir(), "e2e/offline/node/programs") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			sel, ok := call.Fun.(*ast.SelectorExpr)
			if ok && (isSelector(sel, execPkg, "Command") || isSelector(sel, execPkg, "CommandContext")) && startsGo(call.Args) {
				out = append(out, f.At(call.Pos(), "start the go command with run.Command, which ends its compilers too"))
			}

			return true
		})
	}

	return out
}

// startsGo tells that one of the arguments of a command is the word go.
func startsGo(args []ast.Expr) bool {
	for _, arg := range args {
		if word, ok := arg.(*ast.BasicLit); ok && strings.Trim(word.Value, "\"`") == "go" {
			return true
		}
	}

	return false
}

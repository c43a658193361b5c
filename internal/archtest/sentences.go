package archtest

import (
	"go/ast"
	"slices"
	"strings"
)

// sentenceReader is the one file that may read our own sentences: those of released agents and hubs.
const sentenceReader = "flink/released.go"

// causeReaders are the directories in which a field Message is a text of Flink or Kubernetes.
var causeReaders = []string{"flink/failure", "flink/heal", "agent/flinkrest", "agent/kube", "agent/process", "agent/act"}

var (
	sentenceFields = []string{"Message", "Why", "UnusableWhy", "Detail", "Headline", "GetMessage", "GetWhy", "GetDetail", "GetHeadline", "sentence"}
	searches       = []string{"Contains", "HasPrefix", "HasSuffix", "Cut", "CutPrefix", "CutSuffix", "Index", "LastIndex"}
)

// sentences finds code that searches a sentence of ours, and code in hub/admin that rewrites one.
func sentences(t *Tree) []string {
	var out []string
	for f := range t.eachGo {
		if f.IsTest() || f.Path == sentenceReader || !underAny(f.Dir(), []string{"flink", "hub", "agent", "internal/cli", "internal/summary"}) {
			continue
		}
		for _, d := range f.AST.Decls {
			s := sentenceFinder{copies: map[string]bool{}, causes: underAny(f.Dir(), causeReaders)}
			ast.Inspect(d, func(n ast.Node) bool {
				s.noteCopies(n)
				switch c, _ := n.(*ast.CallExpr); {
				case c == nil:
				case lastName(c.Fun) == "SetMessage" && f.Dir() == "hub/admin":
					out = append(out, f.At(c.Pos(), "only flink/report words a status: give it the fact"))
				case isSearch(lastName(c.Fun)) && slices.ContainsFunc(c.Args, s.hasSentence):
					out = append(out, f.At(c.Pos(), "only %s reads a sentence of ours: add a field", sentenceReader))
				}

				return true
			})
		}
	}

	return out
}

func isSearch(name string) bool {
	isOfRegexp := strings.HasPrefix(name, "Find") && strings.Contains(name, "String") || name == "MatchString"

	return isOfRegexp || slices.Contains(searches, name)
}

// sentenceFinder follows sentences through one declaration.
type sentenceFinder struct {
	copies map[string]bool // variables that hold one
	causes bool            // a field Message is none
}

func (s sentenceFinder) noteCopies(n ast.Node) {
	if a, ok := n.(*ast.AssignStmt); ok && len(a.Lhs) == len(a.Rhs) {
		for i, left := range a.Lhs {
			if name, ok := left.(*ast.Ident); ok && s.hasSentence(a.Rhs[i]) {
				s.copies[name.Name] = true
			}
		}
	}
}

func (s sentenceFinder) hasSentence(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return s.copies[e.Name]
	case *ast.CallExpr:
		return slices.Contains(sentenceFields, lastName(e.Fun))
	case *ast.SelectorExpr:
		isOfCause := s.causes || slices.Contains([]string{"Cause", "cause"}, lastName(e.X))

		return slices.Contains(sentenceFields, e.Sel.Name) && (e.Sel.Name != "Message" || !isOfCause)
	}

	return false
}

// lastName is the name at the end of an expression like a.b.c.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}

	return ""
}

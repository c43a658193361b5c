package condition

import (
	"cmp"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Fault is the first thing wrong with a condition. It is an error.
type Fault struct {
	Line, Column int // from 1
	Text         string
}

// Error says where it is and what would be right.
func (f *Fault) Error() string {
	if f.Line > 1 {
		return fmt.Sprintf("line %d, column %d: %s", f.Line, f.Column, f.Text)
	}
	return fmt.Sprintf("column %d: %s", f.Column, f.Text)
}

// Check names what is wrong with the conditions of rules. field is where the rules stand. A missing condition is no fault of it.
func Check(field string, rules []flink.HealingRule) []flink.Fault {
	var faults []flink.Fault
	for i, r := range rules {
		if strings.TrimSpace(r.When) == "" || len(r.When) > flink.MaxConditionBytes {
			continue
		}
		if _, err := Compile(r.When); err != nil {
			faults = append(faults, flink.Fault{Field: fmt.Sprintf("%s[%d].when", field, i), Value: r.When, Remedy: err.Error()})
		}
	}
	return faults
}

func check(env *cel.Env, text string) (*cel.Ast, error) {
	checked, issues := env.Compile(text)
	if issues.Err() != nil {
		first := slices.MinFunc(issues.Errors(), func(a, b *cel.Error) int {
			return cmp.Or(a.Location.Line()-b.Location.Line(), a.Location.Column()-b.Location.Column())
		})
		at := first.Location
		return nil, &Fault{max(at.Line(), 1), max(at.Column(), 0) + 1, plain(first.Message, after(text, at.Line(), at.Column()))}
	}
	if kind := checked.OutputType(); !kind.IsExactType(cel.BoolType) {
		return nil, &Fault{1, 1, fmt.Sprintf(`is %s, but a condition is true or false: compare it, as in failures >= 3 or class == "a.b.C"`, typeName(kind.String()))}
	}
	if f := patterns(checked.NativeRep()); f != nil {
		return nil, f
	}
	cost, err := env.EstimateCost(checked, sizes{})
	if err != nil {
		return nil, fmt.Errorf("estimate the cost: %w", err)
	}
	if cost.Max > maxCost {
		return nil, &Fault{1, 1, fmt.Sprintf("can take %d steps, must be at most %d: use shorter lists or patterns, or several rules", cost.Max, maxCost)}
	}
	return checked, nil
}

// patterns checks the regular expressions. CEL has a limit of its own for their size, which panics for a{2}.
func patterns(tree *ast.AST) *Fault {
	for _, call := range ast.MatchDescendants(ast.NavigateAST(tree), ast.FunctionMatcher("matches")) {
		args := call.AsCall().Args()
		arg := args[len(args)-1]
		at := tree.SourceInfo().GetStartLocation(arg.ID())
		fault := func(text string) *Fault { return &Fault{at.Line(), at.Column() + 1, text} }
		if arg.Kind() != ast.LiteralKind {
			return fault(`matches needs a text in quotation marks, such as "timeout|refused"`)
		}
		pattern, _ := arg.AsLiteral().Value().(string)
		parsed, err := syntax.Parse(pattern, syntax.Perl)
		if err != nil {
			return fault("is no regular expression: " + strings.TrimPrefix(err.Error(), "error parsing regexp: "))
		}
		program, err := syntax.Compile(parsed.Simplify())
		if err != nil || len(program.Inst) > maxPattern {
			return fault("the regular expression is too large: use smaller repetitions")
		}
	}
	return nil
}

// after is the text from a place on; CEL counts lines from 1 and columns from 0.
func after(text string, line, column int) string {
	lines := strings.Split(text, "\n")
	if line < 1 || line > len(lines) {
		return ""
	}
	rest := []rune(lines[line-1])
	return string(rest[min(max(column, 0), len(rest)):])
}

// messages are what CEL says, and how to say it to somebody who does not know CEL. The first that matches counts.
var messages = []struct {
	like *regexp.Regexp
	say  func(found []string, rest string) string
}{
	{regexp.MustCompile(`^undeclared reference to '([^']*)'`), func(found []string, rest string) string { return unknown(found[1], rest) }},
	{regexp.MustCompile(`^found no matching overload for '([^']*)' applied to '(.*)'`), func(found []string, _ string) string { return mismatch(found[1], found[2]) }},
	{regexp.MustCompile(`^expected type '([^']*)' but found '([^']*)'`), func(found []string, _ string) string {
		return fmt.Sprintf("must be %s, not %s", typeName(found[1]), typeName(found[2]))
	}},
	{regexp.MustCompile(`^invalid duration argument`), func([]string, string) string { return `must be a duration such as "30s" or "10m"` }},
	{regexp.MustCompile(`token recognition error at: '["']`), func([]string, string) string { return "the closing quotation mark is missing" }},
	{regexp.MustCompile(`token recognition error at: '=`), func([]string, string) string { return "write == to compare" }},
	{regexp.MustCompile(`(?s)at '<EOF>'|input '<EOF>'`), func([]string, string) string {
		return "the condition is not complete: a value or a closing bracket is missing"
	}},
	{regexp.MustCompile(`(?s)^Syntax error: .*?(?:input|at:?) '(.*?)'(?: expecting|$)`), func(found []string, _ string) string {
		if right, ok := instead[found[1]]; ok {
			return "write " + right
		}
		return fmt.Sprintf(`%q cannot stand here. Texts need quotation marks, functions look like message.contains("a"), and && or || joins two conditions`, found[1])
	}},
}

// instead is what to write for words that are not of CEL.
var instead = map[string]string{
	"and": "&& instead of and", "or": "|| instead of or", "AND": "&& instead of AND", "OR": "|| instead of OR", "not": "! instead of not",
	"s": `a duration as duration("30s")`, "m": `a duration as duration("10m")`, "h": `a duration as duration("1h")`,
	"contains": `it as message.contains("a")`, "matches": `it as message.matches("a|b")`,
}

// plain is a message of CEL in plain words. rest is the condition from where it is wrong.
func plain(message, rest string) string {
	for _, m := range messages {
		if found := m.like.FindStringSubmatch(message); found != nil {
			return m.say(found, rest)
		}
	}
	return message
}

// functions that are of use here.
var functions = []string{"contains", "startsWith", "endsWith", "matches", "size", "duration"}

func unknown(name, rest string) string {
	var names []string
	for _, v := range variables {
		names = append(names, v.name)
	}
	if strings.HasPrefix(rest, "(") { // CEL names the bracket of a call
		return fmt.Sprintf("%s is no function%s: use %s", name, near(name, functions), strings.Join(functions, ", "))
	}
	return fmt.Sprintf("%s is no variable%s: use %s. Texts need quotation marks", name, near(name, names), strings.Join(names, ", "))
}

// near also finds a word with other capitals.
func near(name string, known []string) string {
	for _, k := range known {
		if strings.EqualFold(name, k) {
			return fmt.Sprintf(" (did you mean %q?)", k)
		}
	}
	return flink.Meant(name, known)
}

// mismatch says that a function or an operator does not take these types, such as (int, string) or string.(int).
func mismatch(function, types string) string {
	operator := strings.Trim(function, "_")
	on, with, member := strings.Cut(types, ".(")
	kinds := strings.Split(strings.Trim(with, "()"), ", ")
	if !member {
		kinds = strings.Split(strings.Trim(types, "()"), ", ")
	}
	if !strings.Contains(function, "_") {
		if !member && slices.Contains(functions[:4], function) {
			return fmt.Sprintf(`write it as message.%s("a")`, function)
		}
		if member && on != "string" {
			return fmt.Sprintf("%s works on a text, not on %s", function, typeName(on))
		}
		return fmt.Sprintf("%s does not take %s: %s", function, typeNames(kinds), hint(append(kinds, "string")))
	}
	if len(kinds) == 1 {
		return fmt.Sprintf("%s does not work on %s", operator, typeName(kinds[0]))
	}
	return fmt.Sprintf("%s does not work on %s: %s", operator, typeNames(kinds), hint(kinds))
}

// hint is what would most likely be right where types do not fit.
func hint(kinds []string) string {
	has := func(kind string) bool { return slices.Contains(kinds, kind) }
	switch {
	case has("duration"):
		return `write a duration as duration("10m")`
	case has("double"):
		return "write a whole number, such as 3"
	case has("int") && has("string"):
		return "numbers have no quotation marks, and texts need them"
	}
	return "both sides must be of the same type"
}

func typeNames(kinds []string) string {
	names := make([]string, len(kinds))
	for i, k := range kinds {
		names[i] = typeName(k)
	}
	return strings.Join(names, " and ")
}

func typeName(kind string) string {
	names := map[string]string{
		"string": "a text", "int": "a number", "double": "a number with a decimal point", "duration": "a duration", "bool": "true or false",
	}
	return cmp.Or(names[kind], kind)
}

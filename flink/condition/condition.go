package condition

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/cost"
)

// Failure is what a condition can ask for. docs/jobs/scaling-and-healing.md has the table of its variables.
type Failure struct {
	Class           string        // class: of the exception; empty: a process ended without one
	Message         string        // message
	Process         string        // process: JobManager or TaskManager if that ended; empty: the job failed in it
	Failures        int           // failures: that the condition is about, with this one
	SinceCheckpoint int           // failuresSinceCheckpoint: those after the last completed checkpoint
	FailingFor      time.Duration // failingFor: from the first of them to this one
}

type variable struct {
	name   string
	kind   *cel.Type
	counts bool // it depends on how often the job failed
}

var variables = []variable{
	{"class", cel.StringType, false},
	{"message", cel.StringType, false},
	{"process", cel.StringType, false},
	{"failures", cel.IntType, true},
	{"failuresSinceCheckpoint", cel.IntType, true},
	{"failingFor", cel.DurationType, true},
}

// Limits of one evaluation.
const (
	maxCost    = 100_000 // as CEL counts steps: some milliseconds at most
	maxText    = 1024    // bytes of a variable
	maxPattern = 1000    // instructions of a regular expression
)

// Condition is ready to be evaluated.
type Condition struct{ program cel.Program }

// Compile makes a condition ready. The error is a *Fault if the condition is wrong.
func Compile(text string) (*Condition, error) {
	env, err := environment()
	if err != nil {
		return nil, err
	}
	checked, err := check(env, text)
	if err != nil {
		return nil, err
	}
	program, err := env.Program(checked, cel.CostLimit(maxCost), cel.EvalOptions(cel.OptPartialEval))
	if err != nil {
		return nil, fmt.Errorf("prepare the condition: %w", err)
	}
	return &Condition{program}, nil
}

// Fits reports whether the condition is about a failure: it can be true for it, however often that happens.
func (c *Condition) Fits(f Failure) (bool, error) {
	var counts []*cel.AttributePatternType
	for _, v := range variables {
		if v.counts {
			counts = append(counts, cel.AttributePattern(v.name))
		}
	}
	vars, err := cel.PartialVars(f.values(), counts...)
	if err != nil {
		return false, fmt.Errorf("set the variables: %w", err)
	}
	return c.eval(vars, true)
}

// Holds reports whether the condition is true for a failure.
func (c *Condition) Holds(f Failure) (bool, error) { return c.eval(f.values(), false) }

// eval is unknown where the value depends on a variable that is not given.
func (c *Condition) eval(vars any, unknown bool) (bool, error) {
	out, _, err := c.program.Eval(vars)
	if err != nil {
		return false, errors.New(strings.TrimPrefix(err.Error(), "operation "))
	}
	if is, ok := out.Value().(bool); ok {
		return is, nil
	}
	return unknown, nil
}

func (f Failure) values() map[string]any {
	return map[string]any{
		"class": bounded(f.Class), "message": bounded(f.Message), "process": f.Process,
		"failures": f.Failures, "failuresSinceCheckpoint": f.SinceCheckpoint, "failingFor": f.FailingFor,
	}
}

func bounded(s string) string {
	if len(s) > maxText {
		s = strings.ToValidUTF8(s[:maxText], "")
	}
	return s
}

func environment() (*cel.Env, error) {
	options := []cel.EnvOption{cel.ASTValidators(cel.ValidateDurationLiterals())}
	for _, v := range variables {
		options = append(options, cel.Variable(v.name, v.kind))
	}
	env, err := cel.NewEnv(options...)
	if err != nil {
		return nil, fmt.Errorf("prepare CEL: %w", err)
	}
	return env, nil
}

// sizes tells CEL how long texts can be, for an estimate of the cost.
type sizes struct{}

func (sizes) EstimateSize(n cost.AstNode) *cost.SizeEstimate {
	const written = 100 // texts in a list; if one is longer, maxCost still holds
	switch path := n.Path(); {
	case n.Type().Kind() != cel.StringKind:
		return nil
	case len(path) == 1 && slices.ContainsFunc(variables, func(v variable) bool { return v.name == path[0] }):
		return &cost.SizeEstimate{Max: maxText}
	}
	return &cost.SizeEstimate{Max: written}
}

func (sizes) EstimateCallCost(string, string, *cost.AstNode, []cost.AstNode) *cost.CallEstimate {
	return nil
}

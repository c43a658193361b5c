package diagnose

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Graph is how rows flow through a job.
type Graph struct {
	At    time.Time // of its sample
	Steps []Step    // each after its inputs
}

// Step is a vertex, or a sink at the end of one. The API describes its fields.
type Step struct {
	Kind, Title, Detail, Operators, Vertex         string
	Line, Parallelism                              int32
	Inputs                                         []int32
	Rate, Busy, BackPressure, StateBytes, LateRows float64
	Watermark                                      time.Time
}

const sourceStep, sinkStep, otherStep = "Source", "Sink", "Step"

// lastTwo are the newest sample and the one before. They are the same after the first one.
func (w Watch) lastTwo() (before, now Sample) {
	if len(w.samples) == 0 {
		return before, now
	}
	return w.samples[max(len(w.samples)-2, 0)], w.now()
}

// EventTimeFigures are those of flink.Figures, by the last samples. Both are negative for a job without a watermark.
func (w Watch) EventTimeFigures() (watermarkDelay, lateRows float64) {
	before, now := w.lastTwo()
	watermarkDelay, late := -1, 0.0
	for _, v := range now.Vertices {
		if !v.Watermark.IsZero() {
			watermarkDelay = max(watermarkDelay, now.At.Sub(v.Watermark).Seconds(), 0)
		}
		late += max(v.late()-before.vertex(v.ID).late(), 0)
	}
	if watermarkDelay < 0 || !now.At.After(before.At) {
		return watermarkDelay, -1
	}
	return watermarkDelay, late / now.At.Sub(before.At).Seconds()
}

func (v Vertex) late() (rows float64) {
	for _, o := range v.Operators {
		rows += o.Late
	}
	return rows
}

// Graph is that of the last sample, with a newer load. mask gets each text of the job before a part of it is taken.
func (w Watch) Graph(load flink.Load, mask func(string) string) Graph {
	before, now := w.lastTwo()
	now.Load = load
	g, script, position := Graph{At: now.At}, sql.Parse(w.job.Spec.SQL), map[string]int32{}
	for _, v := range now.Vertices {
		chain, l := operatorsOf(mask(v.Name)), now.loadOf(v.ID)
		step := Step{
			Operators: mask(v.Name), Vertex: v.ID, Parallelism: v.Parallelism, Watermark: v.Watermark, LateRows: v.late(),
			Rate: l.Rate, Busy: max(l.MostBusy, l.Busy), BackPressure: l.BackPressure, StateBytes: cmp.Or(v.StateBytes, -1),
		}
		step.name(chain, mask(v.Description), script)
		for _, id := range v.Inputs {
			if at, runs := position[id]; runs && !slices.Contains(step.Inputs, at) {
				step.Inputs = append(step.Inputs, at)
			}
		}
		position[v.ID], g.Steps = int32(len(g.Steps)), append(g.Steps, step)
		for _, operator := range chain[1:] {
			if !writesRows(operator) {
				continue
			}
			sink := Step{
				Operators: operator, Vertex: v.ID, Parallelism: v.Parallelism, Inputs: []int32{position[v.ID]},
				Rate: -1, Busy: -1, BackPressure: -1, StateBytes: -1,
			}
			if o := v.operator(operator); o.Name != "" && now.At.After(before.At) {
				sink.Rate = max(o.In-before.vertex(v.ID).operator(operator).In, 0) / now.At.Sub(before.At).Seconds()
			}
			sink.name([]string{operator}, "", script)
			g.Steps = append(g.Steps, sink)
		}
	}
	return g
}

// writesRows leaves out the sink that Flink puts behind the writer of files.
func writesRows(operator string) bool {
	return IsSink(operator) && operator != "end: Writer" && operator != "Sink: end"
}

// operatorsOf splits the name of a vertex, such as "a -> (b -> c, d(1, 2))".
func operatorsOf(name string) (all []string) {
	start, own, branches := 0, 0, 0 // own: the open parentheses within one name
	cut := func(end, next int) {
		if end > start {
			all = append(all, name[start:end])
		}
		start = next
	}
	for i := range len(name) {
		switch rest := name[i:]; {
		case i < start:
		case own == 0 && strings.HasPrefix(rest, " -> ("):
			branches++
			cut(i, i+len(" -> ("))
		case own == 0 && strings.HasPrefix(rest, " -> "):
			cut(i, i+len(" -> "))
		case own == 0 && branches > 0 && strings.HasPrefix(rest, ", "):
			cut(i, i+len(", "))
		case rest[0] == '(':
			own++
		case rest[0] == ')' && own > 0:
			own--
		case rest[0] == ')' && branches > 0:
			branches--
			cut(i, i+1)
		}
	}
	if start < len(name) || len(all) == 0 {
		all = append(all, name[start:])
	}
	return all
}

var (
	plannedOperator = regexp.MustCompile(`^(?:Global|Group)?([A-Za-z]+)\[\d+\]$`)
	wordStart       = regexp.MustCompile(`([a-z])([A-Z])`)
	// routine are operators that nearly each vertex has, and the first phases of aggregations.
	routine = regexp.MustCompile(`^(Calc|ConstraintEnforcer|WatermarkAssigner|MiniBatchAssigner|StreamRecordTimestampInserter|Local\w+)\[\d+\]$|Committer$`)

	keysOf      = regexp.MustCompile(`\b(?:groupBy|partitionBy|key)=\[([^\]]+)\]`)
	conditionOf = regexp.MustCompile(`Join\(.*?\bwhere=\[(.*?)\], \w+=`)
	windowOf    = regexp.MustCompile(`\b(TUMBLE|HOP|CUMULATE|SESSION)\(.*?\b(?:size|max_size|gap)=\[([^\]]+)\]`)
)

// name sets what a step is called. A source or sink has the name of its table, and another step that of its main operator.
func (s *Step) name(chain []string, description string, script sql.Script) {
	first := chain[0]
	others := slices.DeleteFunc(slices.Clone(chain), func(o string) bool { return IsSource(o) || IsSink(o) || routine.MatchString(o) })
	for i, o := range others {
		others[i] = inWords(o)
	}
	var statements []sql.Step
	switch table := tableOf(first); {
	case IsSource(first):
		s.Kind, s.Title, statements = sourceStep, cmp.Or(table, strings.TrimPrefix(first, "Source: ")), script.Defining(table)
	case writesRows(first):
		s.Kind, s.Title, statements = sinkStep, cmp.Or(table, strings.TrimSuffix(strings.TrimPrefix(first, "Sink: "), ": Writer")), script.Writing(table)
	case len(others) > 0:
		s.Kind, s.Title, others = otherStep, others[0], others[1:]
	default:
		s.Kind, s.Title = otherStep, inWords(first)
	}
	if len(statements) > 0 && tableOf(first) != "" {
		s.Line = int32(statements[0].Line)
	}
	if s.Kind == otherStep {
		s.Detail = clausesOf(description)
	}
	if len(others) > 0 {
		s.Detail = strings.TrimPrefix(s.Detail+", then "+strings.Join(others, ", "), ", ")
	}
}

// inWords is "Window aggregate" for GlobalWindowAggregate[7]. A name that a program gave stays as it is.
func inWords(operator string) string {
	found := plannedOperator.FindStringSubmatch(operator)
	switch {
	case found == nil:
		return operator
	case found[1] == "Calc":
		return "Select"
	}
	words := wordStart.ReplaceAllString(found[1], "$1 $2")
	return words[:1] + strings.ToLower(words[1:])
}

// clausesOf are the window, keys and condition of the first operator in a description of SQL.
func clausesOf(description string) string {
	first, _, _ := strings.Cut(description, "<br/>")
	var clauses []string
	if found := windowOf.FindStringSubmatch(first); found != nil {
		clauses = append(clauses, found[1]+" "+found[2])
	}
	if found := keysOf.FindStringSubmatch(first); found != nil {
		clauses = append(clauses, "by "+found[1])
	}
	if found := conditionOf.FindStringSubmatch(first); found != nil {
		condition := found[1]
		if inner, isEnclosed := strings.CutPrefix(condition, "("); isEnclosed { // the planner encloses each operation
			condition = strings.TrimSuffix(inner, ")")
		}
		clauses = append(clauses, "on "+condition)
	}
	return strings.Join(clauses, " ")
}

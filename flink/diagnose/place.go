package diagnose

import (
	"regexp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// tableOperator is the name that the planner gives to the source or sink of a table. Kafka's connector names its sources itself.
var tableOperator = regexp.MustCompile(`^(?:Source: |Sink: )?(.+)\[\d+\](?:: Writer)?$|^Source: KafkaSource-[^.]+\.[^.]+\.(.+)$`)

// finding is one at an operator, or without its name at all operators of a vertex. In SQL it has the table of a source, or else
// that of the first INSERT that its rows reach.
func (w *Watch) finding(kind flink.FindingKind, v Vertex, operator string, since time.Time) flink.Finding {
	f := flink.Finding{Kind: kind, Since: since.UTC().Truncate(time.Second), Vertex: v.ID, Operator: operator}
	if operator == "" {
		f.Operator = v.Name
	}
	table, statements := tableOf(operator), sql.Script.Writing
	if IsSource(operator) {
		statements = sql.Script.Defining
	} else if !IsSink(operator) {
		table = w.firstTableAfter(v)
	}
	return inSQL(f, w.job.Spec.SQL, table, statements)
}

// AtSource is a finding at the operator of a source. The text is the SQL of its job, or empty.
func AtSource(f flink.Finding, text, operator string) flink.Finding {
	f.Operator = operator
	return inSQL(f, text, tableOf(operator), sql.Script.Defining)
}

// inSQL adds a table to a finding, with the line of the first of some of its statements.
func inSQL(f flink.Finding, text, table string, statements func(sql.Script, string) []sql.Step) flink.Finding {
	if f.Operator = flink.FindingText(f.Operator); text == "" || table == "" {
		return f
	}
	f.Table = flink.FindingText(table)
	if found := statements(sql.Parse(text), table); len(found) > 0 {
		f.Line = int32(found[0].Line)
	}
	return f
}

func (w *Watch) firstTableAfter(from Vertex) string {
	reached := map[string]bool{from.ID: true}
	for _, v := range w.now().Vertices {
		reached[v.ID] = reached[v.ID] || slices.ContainsFunc(v.Inputs, func(id string) bool { return reached[id] })
		if table := tableOf(v.first(IsSink).Name); reached[v.ID] && table != "" {
			return table
		}
	}
	return ""
}

func tableOf(operator string) string {
	if found := tableOperator.FindStringSubmatch(operator); found != nil {
		return found[1] + found[2]
	}
	return ""
}

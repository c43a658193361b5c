package diagnose

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// tableOperator is the name that the planner gives to the source or sink of a table.
var tableOperator = regexp.MustCompile(`^(?:Source: |Sink: )?(.+)\[\d+\](?:: Writer)?$`)

// finding is one at an operator, or without its name at all operators of a vertex.
func (w *Watch) finding(kind flink.FindingKind, v Vertex, operator string, since time.Time) flink.Finding {
	f := flink.Finding{Kind: kind, Since: since.UTC().Truncate(time.Second), Vertex: v.ID, Operator: operator}
	if operator == "" {
		f.Operator = v.Name
	}
	if w.job.Spec.SQL != "" && v.ID != "" {
		f.Table, f.Line = w.placeInSQL(v, operator)
	}
	f.Operator, f.Table = short(f.Operator), short(f.Table)
	return f
}

// placeInSQL is the table of a source and the line that creates it. For any other operator it is the first INSERT that its rows reach.
func (w *Watch) placeInSQL(v Vertex, operator string) (table string, line int32) {
	script := sql.Parse(w.job.Spec.SQL)
	table, statements := tableOf(operator), script.Defining
	if !IsSource(operator) {
		statements = script.Writing
		if !IsSink(operator) {
			table = w.firstTableAfter(v)
		}
	}
	if found := statements(table); table != "" && len(found) > 0 {
		line = int32(found[0].Line) //nolint:gosec // a spec has at most 256 KiB
	}
	return table, line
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
		return found[1]
	}
	return ""
}

func short(text string) string {
	if len(text) <= flink.MaxFindingText {
		return text
	}
	return strings.ToValidUTF8(text[:flink.MaxFindingText-len("…")], "") + "…"
}

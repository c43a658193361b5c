package redact

import (
	"context"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Outcome is the answer of a JobManager that ran a program, without the secrets of its job. Other outcomes stay as they are.
func (g *Guard) Outcome(ctx context.Context, a plan.Action, seen flink.Observed, out plan.Outcome) plan.Outcome {
	var run flink.Run
	switch a := a.(type) {
	case plan.Preflight:
		run = a.Run
	case plan.Submit:
		run = a.Run
	}
	i := slices.IndexFunc(seen.Runs, func(r flink.RunObserved) bool { return r.Run == run })
	if i < 0 {
		return out
	}
	m := g.masking(ctx, run.UID, seen.Runs[i])
	if r := out.Refusal; r != nil {
		out.Refusal = &flink.Refusal{Kind: r.Kind, Cause: *m.cause(&r.Cause), Change: r.Change}
		if r.Verdict != nil && m.learned() {
			out.Refusal.Verdict = r.Verdict.WithTexts(m.mask)
		}
		out.Refusal.Change.Operators = m.text(r.Change.Operators)
		out.Refusal.Change.ReplayNotes = m.text(r.Change.ReplayNotes)
		out.Err = out.Refusal.Error()
	} else {
		out.Err, out.Thrown = m.err(out.Err), m.cause(out.Thrown)
	}
	if out.Graph != nil {
		graph := *out.Graph
		graph.Unread, graph.Lost = m.text(graph.Unread), slices.Clone(graph.Lost)
		if namesOperators := len(graph.Lost) > 0 || graph.Report != "" || graph.Verdict != nil; namesOperators && m.learned() { // the name of an operator can have a value of its statement
			for i := range graph.Lost {
				graph.Lost[i].Name = m.mask(graph.Lost[i].Name)
			}
		}
		graph.Report, graph.Change.Operators = m.mask(graph.Report), m.mask(graph.Change.Operators)
		graph.Shown = m.mask(graph.Shown)
		graph.Change.ReplayNotes, graph.FromNowOn = m.mask(graph.Change.ReplayNotes), m.mask(graph.FromNowOn)
		graph.Replay.Notes, graph.Replay.Obstacle = m.mask(graph.Replay.Notes), m.mask(graph.Replay.Obstacle)
		graph.Verdict = graph.Verdict.WithTexts(m.mask)
		out.Graph = &graph
	}
	return out
}

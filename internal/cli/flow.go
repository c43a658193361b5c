package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// maxIndent is the depth from which a tree is not indented further, so a long chain stays on the screen.
const maxIndent = 12

// flow adds a job's graph. Nothing that goes wrong with it fails the description.
func (p *sheet) flow(ctx context.Context, h *hub, name string) {
	resp, err := h.graphs.GetJobGraph(ctx, adminv1.GetJobGraphRequest_builder{Tenant: h.tenant, Name: name}.Build())
	if unknownCall(err) {
		return
	}
	p.section("Flow, from sources to sinks")
	switch {
	case err != nil:
		fmt.Fprintf(p, "Not known: %s\n", oneLine(err.Error()))
	case !resp.HasGraph():
		fmt.Fprintln(p, oneLine(resp.GetNotKnown()))
	default:
		p.tree(resp.GetGraph())
	}
}

// tree has each step below its last input, so the steps of all inputs come before it. The other inputs name it.
func (p *sheet) tree(g *flinkv1.Graph) {
	steps := g.GetSteps()
	next := make([][]int, len(steps))
	waitsFor := make([]int, len(steps))
	for i, s := range steps {
		for _, input := range s.GetInputs() {
			if input >= 0 && int(input) < i {
				next[input], waitsFor[i] = append(next[input], i), waitsFor[i]+1
			}
		}
	}
	t := newTable("STEP", "TASKS", "ROWS/S", "BUSY", "BLOCKED", "WATERMARK", "STATE", "LATE", "FINDINGS")
	var add func(i int, branch string, indent []string)
	add = func(i int, branch string, indent []string) {
		lead := strings.Join(indent[:min(len(indent), maxIndent)], "") + branch
		if waitsFor[i]--; waitsFor[i] > 0 {
			t.add(append([]cell{{indent: lead, text: fmt.Sprintf("to %d. %s", i+1, steps[i].GetTitle())}}, make([]cell, 8)...)...)
			return
		}
		t.add(stepCells(fmt.Sprintf("%s%d. ", lead, i+1), steps[i], g)...)
		if branch != "" {
			indent = append(slices.Clip(indent), map[string]string{"├─ ": "│  ", "└─ ": "   "}[branch])
		}
		for n, to := range next[i] {
			if n < len(next[i])-1 {
				add(to, "├─ ", indent)
			} else {
				add(to, "└─ ", indent)
			}
		}
	}
	for i, s := range steps {
		if len(s.GetInputs()) == 0 {
			add(i, "", nil)
		}
	}
	_ = t.write(p, false) // a Buffer takes everything
	if note := g.GetNamesWithheld(); note != "" {
		fmt.Fprintln(p, oneLine(note))
	}
}

func stepCells(lead string, s *flinkv1.Step, g *flinkv1.Graph) []cell {
	name := strings.TrimSpace(s.GetTitle() + " " + s.GetDetail())
	if s.GetPlace() != "" {
		name += fmt.Sprintf(" (%s)", oneLine(s.GetPlace()))
	} else if s.GetLine() > 0 {
		name += fmt.Sprintf(" (line %d)", s.GetLine())
	}
	var watermark, state, late string
	if delay := g.GetSampledAt().AsTime().Sub(s.GetWatermark().AsTime()); s.HasWatermark() && delay < 0 {
		watermark = Age(delay.Abs()) + " ahead"
	} else if s.HasWatermark() {
		watermark = Age(delay) + " behind"
	}
	if s.GetStateBytes() > 0 {
		state = Bytes(int64(s.GetStateBytes()))
	}
	if s.GetLateRows() > 0 {
		late = short(s.GetLateRows())
	}
	rate := short(s.GetRate())
	if s.GetRate() > 0 && s.GetRate() < 1 { // a window writes few rows, which is not none
		rate = fmt.Sprintf("%.2f", s.GetRate())
	}
	var findings []string
	for _, f := range s.GetFindings() {
		if findings = append(findings, f.GetKind()); f.GetSilenced() {
			findings[len(findings)-1] += " (silenced)"
		}
	}
	return []cell{
		{indent: lead, text: name},
		number(s.GetParallelism()), plain(rate), plain(percent(s.GetBusy())), plain(percent(s.GetBackPressure())),
		plain(watermark), plain(state), plain(late), plain(strings.Join(findings, ", ")),
	}
}

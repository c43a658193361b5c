package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	reports "github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

var outcomeWords = map[flink.StateOutcome]string{
	flink.OutcomeNew:        "starts empty",
	flink.OutcomeKeepsState: "keeps its state",
	flink.OutcomeReplays:    "starts empty and reads its sources again",
	flink.OutcomeLosesState: "state would be lost",
	flink.OutcomeRefused:    "cannot keep its state",
}

var resultWords = map[string]string{
	flink.ResultsAsIfAlways: ", as if the new SQL had always run",
	flink.ResultsFromNowOn:  ", and is right only from now on",
}

// layOutVerdict has a line for each part, and below it what has changed, what happens to its state, and the ways on.
func layOutVerdict(v *flink.StateVerdict) (lines []string) {
	for _, part := range v.Parts {
		head := fmt.Sprintf("%s: %s%s", namePart(part), orElse(outcomeWords[part.Outcome], "not known"), resultWords[part.Results])
		if hasOneDoubt := part.Outcome == flink.OutcomeNotKnown && len(part.Effects) == 1 && len(part.Changes) == 0; hasOneDoubt {
			head += ": " + quoteJob(part.Effects[0]) // most operators of a jar are like that
			part.Effects = nil
		}
		lines = append(lines, head)
		var ways []string
		for _, way := range part.Ways {
			ways = append(ways, way.Effect)
		}
		lines = slices.Concat(lines, layOutRows("Change:", part.Changes), layOutRows("State:", part.Effects), layOutRows("Ways:", ways))
	}
	if v.Omitted > 0 {
		lines = append(lines, fmt.Sprintf("and %d more, for which there is no room here", v.Omitted))
	}
	for _, note := range v.Notes {
		lines = append(lines, "Note: "+quoteJob(note))
	}
	return lines
}

// layOutStatusVerdict lays out the verdict of a status. Beside a refusal it only counts the parts of which there is nothing to say.
func layOutStatusVerdict(s *flinkv1.JobStatus) []string {
	v := wire.StateVerdictFromProto(s.GetVerdict())
	if !v.HasParts() {
		return nil
	}
	all := len(v.Parts)
	noun := "operator"
	if len(v.Parts[0].Lines) > 0 {
		noun = "statement"
	}
	v.Parts = slices.DeleteFunc(v.Parts, func(p flink.PartVerdict) bool {
		return p.Outcome == flink.OutcomeKeepsState && p.Results != flink.ResultsFromNowOn && len(p.Effects)+len(p.Ways) == 0
	})
	lines := layOutVerdict(v)
	switch others := all - len(v.Parts); {
	case others == 1:
		lines = append(lines, fmt.Sprintf("One other %s keeps its state.", noun))
	case others > 1:
		lines = append(lines, fmt.Sprintf("%d other %ss keep their state.", others, noun))
	}
	return lines
}

// isToldByVerdict reports whether the verdict of a status says all that its cause does.
func isToldByVerdict(s *flinkv1.JobStatus) bool {
	return s.GetSummary().GetCauseKind() == string(reports.QuoteIsVerdict) && len(s.GetVerdict().GetParts()) > 0
}

// isRefusedByVerdict reports whether the verdict of a status, with its headline and remedies, says all that its message does.
func isRefusedByVerdict(s *flinkv1.JobStatus) bool { return s.HasRefusedChange() && isToldByVerdict(s) }

// failWith is an error about a job. If the job's change is refused for its state, the verdict and the ways on follow the text.
func failWith(j *flinkv1.Job, code int, text string) error {
	e := &exitError{code: code, text: text}
	if isRefusedByVerdict(j.GetStatus()) {
		blank := []string{""}
		e.details = slices.Concat(blank, layOutStatusVerdict(j.GetStatus()), blank, remedyLines(j, j.GetMetadata().GetTenant(), ""))
	}
	return e
}

// namePart says where a person finds a part.
func namePart(p flink.PartVerdict) string {
	name := quoteJob(p.Name)
	if len(p.Lines) == 0 {
		return orElse(name, "State of an unknown statement")
	}
	if len(p.Places) > 0 {
		return fmt.Sprintf("%s, INSERT INTO %s", quoteJob(strings.Join(p.Places, ", ")), name)
	}
	where := "line "
	if len(p.Lines) > 1 {
		where = "lines "
	}
	if p.Removed {
		where = "former " + where
	}
	numbers := make([]string, len(p.Lines))
	for i, line := range p.Lines {
		numbers[i] = fmt.Sprint(line)
	}
	return fmt.Sprintf("spec.sql, %s%s, INSERT INTO %s", where, strings.Join(numbers, ", "), name)
}

func layOutRows(label string, texts []string) (lines []string) {
	for _, text := range texts {
		lines = append(lines, fmt.Sprintf("    %-7s %s", label, quoteJob(text)))
		label = ""
	}
	return lines
}

func layOutPoints(points []string) (lines []string) {
	for _, point := range points {
		lines = append(lines, "  - "+quoteJob(point)+".")
	}
	return lines
}

// quoteJob is a text with names from a job, in which nothing passes for a command or a line of ours.
func quoteJob(text string) string {
	return strings.ReplaceAll(oneLine(text), "`waterwheel", "'waterwheel")
}

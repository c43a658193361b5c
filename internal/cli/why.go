package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/shell"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) whyCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "why JOB", Short: "Say what a job does or waits for, why, and what to do", Args: args(1, 1),
		Example: "  waterwheel why clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			j, err := h.job(cmd.Context(), name)
			if err == nil && form == asJSON {
				return form.one(cmd.OutOrStdout(), whyOf(j))
			}
			if form != asJSON && (err == nil || notFound(err)) {
				defer a.saySlotsOfDeleted(cmd, h, name)
			}
			if err != nil {
				return err
			}
			for _, line := range a.explain(j) {
				say(cmd, "%s", line)
			}
			return nil
		}),
	}
	return jsonFlag(cmd, &form, "the job's status, with its summary, verdict and open requests")
}

// explain is the lines of `why`: the headline, what others said, the remedies, and the open requests.
func (a *app) explain(j *flinkv1.Job) []string {
	s := j.GetStatus()
	summary, isLive := s.GetSummary(), s.GetFreshness() == freshnessLive
	if summary.GetHeadline() == "" { // such a hub has all in one sentence
		text := orElse(sentence(s), "No report from its cluster yet")
		if !isLive {
			text += " (" + freshness(a.now(), s) + ")"
		}
		return []string{a.scoped(oneLine(strings.Join(append([]string{text}, clusterNotes(j)...), ". ")))}
	}
	lines := []string{oneLine(summary.GetHeadline())}
	if !isLive && s.HasAsOf() {
		lines[0] += fmt.Sprintf(" (%s, reported %s ago)", s.GetFreshness(), age(a.now(), s.GetAsOf()))
	}
	for _, note := range clusterNotes(j) {
		lines = append(lines, a.scoped(note))
	}
	for _, block := range [][]string{causeLines(s), layOutStatusVerdict(s), remedyLines(j, a.tenant, a.context), requestLines(j, a.context)} {
		if len(block) > 0 {
			lines = append(append(lines, ""), block...)
		}
	}
	return lines
}

// causeLines mark each line of a quote, so that none passes for the product's own.
func causeLines(s *flinkv1.JobStatus) []string {
	c := s.GetSummary().GetCause()
	if c == nil || isToldByVerdict(s) {
		return nil
	}
	head, text := titleCause(s.GetSummary()), c.GetText()
	if c.GetTask() != "" {
		head += ", in " + oneLine(c.GetTask())
	}
	if c.GetException() != "" {
		text = strings.TrimSuffix(c.GetException()+": "+text, ": ")
	}
	lines := []string{head + ":"}
	for line := range strings.Lines(text) {
		lines = append(lines, "  | "+oneLine(line))
	}
	return lines
}

// titleCause calls a quote a cause only if it tells of a failure.
func titleCause(summary *flinkv1.Summary) string {
	if summary.GetCauseKind() != "" {
		return "Details"
	}
	return "Cause"
}

// remedyLines have the flags --tenant and --context of this command; empty: it has none.
func remedyLines(j *flinkv1.Job, tenant, context string) (lines []string) {
	summary := j.GetStatus().GetSummary()
	for _, r := range summary.GetRemedies() {
		command := r.GetCommand()
		if tenant == "" { // then the command finds the same tenant as this one
			command = strings.TrimSuffix(command, " --tenant "+shell.Word(j.GetMetadata().GetTenant()))
		}
		if context != "" {
			command += " --context " + shell.Word(context)
		}
		lines = append(lines, fmt.Sprintf("%s: `%s`", oneLine(r.GetTitle()), oneLine(command)))
		if r.GetNote() != "" {
			lines = append(lines, "  "+oneLine(r.GetNote()))
		}
		if len(r.GetPoints()) > 0 {
			lines = append(lines, layOutPoints(r.GetPoints())...)
		} else if r.GetWarning() != "" {
			lines = append(lines, "  "+oneLine(r.GetWarning()))
		}
	}
	if summary.GetReferral() != "" {
		lines = append(lines, oneLine(summary.GetReferral()))
	}
	return lines
}

// inBlocks is the sentence about a job for a command that reports on it, with cause and remedies on lines of their own.
func inBlocks(j *flinkv1.Job) string {
	summary, tenant := j.GetStatus().GetSummary(), j.GetMetadata().GetTenant()
	if summary.GetHeadline() == "" {
		return withFlag(oneLine(sentence(j.GetStatus())), "--tenant", tenant)
	}
	lines := slices.Concat([]string{oneLine(summary.GetHeadline())}, causeLines(j.GetStatus()), layOutStatusVerdict(j.GetStatus()), remedyLines(j, tenant, ""))
	return strings.Join(lines, "\n  ")
}

// headline is what a table shows of a job: our own words, and then the start of what they quote.
func headline(s *flinkv1.JobStatus) string {
	summary := s.GetSummary()
	c := summary.GetCause()
	if summary.GetHeadline() == "" || c == nil {
		return orElse(summary.GetHeadline(), sentence(s))
	}
	return fmt.Sprintf("%s. %s: %.200q", summary.GetHeadline(), titleCause(summary), strings.Trim(c.GetException()+": "+c.GetText(), ": "))
}

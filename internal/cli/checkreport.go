package cli

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// sayCheck shows what came of a check, and fails if it did not pass.
func sayCheck(cmd *cobra.Command, job *flinkv1.Job, came *flinkv1.SpecCheck) error {
	if verdict := wire.StateVerdictFromProto(came.GetVerdict()); verdict.HasParts() {
		return sayVerdict(cmd, job, came, verdict)
	}
	name, isSQL := job.GetMetadata().GetName(), job.GetSpec().GetSql() != ""
	for line := range strings.Lines(came.GetReport()) {
		block := []string{oneLine(strings.TrimSpace(line))}
		if isSQL {
			block = blockOfStatement(block[0])
		}
		for _, text := range block {
			say(cmd, "  %s", text)
		}
	}
	if came.GetPassed() {
		say(cmd, "  %s.", cmp.Or(oneLine(came.GetMessage()), "It can start there"))
		return nil
	}
	ways := wire.RefusedChangeFromProto(came.GetRefusedChange()).ManifestAdvice()
	if len(ways) == 0 || !isSQL || came.GetReport() == "" {
		return exitf(ExitUsage, "job/%s: %s", name, oneLine(came.GetMessage()))
	}
	for _, sentence := range ways {
		if strings.HasPrefix(sentence, "To ") {
			say(cmd, "")
			say(cmd, "  %s.", oneLine(sentence))
			continue
		}
		for note := range strings.SplitSeq(oneLine(sentence), ". ") {
			say(cmd, "      %s.", note)
		}
	}
	return exitf(ExitUsage, "job/%s: its SQL cannot take all state of the job. Change it, or add one of the values of stateChange above", name)
}

// sayVerdict is sayCheck for a check that has compared the state, and has its answer as data.
func sayVerdict(cmd *cobra.Command, job *flinkv1.Job, came *flinkv1.SpecCheck, verdict *flink.StateVerdict) error {
	name := job.GetMetadata().GetName()
	say(cmd, "")
	for _, line := range layOutVerdict(verdict) {
		say(cmd, "  %s", line)
	}
	say(cmd, "")
	if came.GetPassed() {
		say(cmd, "  %s.", oneLine(came.GetMessage()))
		sayReplayNotes(cmd, verdict)
		return nil
	}
	refused := wire.RefusedChangeFromProto(came.GetRefusedChange())
	if len(refused.Ways()) == 0 {
		return exitf(ExitUsage, "job/%s: %s", name, oneLine(came.GetMessage()))
	}
	for _, way := range refused.Ways() {
		say(cmd, "  %s: add `stateChange: %s` to the spec.", way.Purpose(), way)
		for _, line := range layOutPoints(refused.Points(way.State, verdict)) {
			say(cmd, "  %s", line)
		}
	}
	kind := "program"
	if job.GetSpec().GetSql() != "" {
		kind = "SQL"
	}
	return exitf(ExitUsage, "job/%s: its %s cannot take all state of the job. Change it, or add one of the values of stateChange above", name, kind)
}

// sayReplayNotes tells of a replay that a check which has passed offers. Its message tells of one that the spec has chosen.
func sayReplayNotes(cmd *cobra.Command, verdict *flink.StateVerdict) {
	isChosen := slices.ContainsFunc(verdict.Parts, func(p flink.PartVerdict) bool { return p.Outcome == flink.OutcomeReplays })
	if isChosen || len(verdict.ReplayNotes) == 0 {
		return
	}
	say(cmd, "  If you replay:")
	for _, line := range layOutPoints(verdict.ReplayNotes) {
		say(cmd, "  %s", line)
	}
}

// partOfVerdict ends at a semicolon outside of quoted SQL.
var partOfVerdict = regexp.MustCompile(`(?:"[^"]*"|[^;])+`)

// blockOfStatement gives each part of a long verdict a line of its own.
func blockOfStatement(line string) []string {
	const longest = 130
	parts := partOfVerdict.FindAllString(line, -1)
	if len(line) <= longest || len(parts) < 2 {
		return []string{"spec.sql, " + line}
	}
	block := []string{"spec.sql, " + parts[0]}
	for _, part := range parts[1:] {
		block = append(block, "    "+strings.TrimSpace(part))
	}
	return block
}

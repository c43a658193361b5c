package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Setback is a start that lacks a part of what its job has done. The job's sinks still have all of that.
type Setback int

// The setbacks.
const (
	EmptyState Setback = iota
	OlderState
	EmptyOperators // the others keep their state
)

// setbackEffects has, for each way to write, a sentence that takes the names of the outputs.
var setbackEffects = map[Setback]map[flink.Writing]string{
	EmptyState: {
		flink.WritingAppends:  "Rows twice in %s: the rows of earlier runs stay, and each row that the job reads again is appended.",
		flink.WritingReplaces: "Deleted rows stay in %s: the job replaces rows by their key, and removes none that its sources no longer have.",
	},
	OlderState: {
		flink.WritingAppends: "Rows twice in %s: the rows since that snapshot stay, and each row that the job reads again is appended.",
		flink.WritingReplaces: "Older values in %s until the job has caught up: it replaces rows by their key. " +
			"Deleted rows stay unless its sources give the deletions again.",
	},
	EmptyOperators: {
		flink.WritingAppends:  "Rows twice in %s, if a source that starts empty reads them again.",
		flink.WritingReplaces: "Deleted rows can stay in %s: an operator that starts empty takes back no row of earlier runs.",
	},
}

const unknownEffect = "It is not known what this start does to %s: rows can be there twice, and deleted rows can stay."

// DescribeSetback says what a start does to each output of the job's last run, and how to get exact tables.
// It returns nothing if no output keeps rows.
func DescribeSetback(setback Setback, outputs []flink.Output) (sentences []string) {
	names := map[flink.Writing][]string{}
	for _, o := range outputs {
		writing := o.Writing.Known()
		names[writing] = append(names[writing], withoutCommands(o.Name))
	}
	switch {
	case len(outputs) == 0:
		names[""] = []string{"the job's sinks"}
	case len(outputs) >= flink.MaxOutputs:
		names[""] = append(names[""], "any further sink")
	}
	for _, writing := range []flink.Writing{flink.WritingAppends, flink.WritingReplaces} {
		if len(names[writing]) > 0 {
			sentences = append(sentences, fmt.Sprintf(setbackEffects[setback][writing], strings.Join(names[writing], ", ")))
		}
	}
	if len(names[""]) > 0 {
		sentences = append(sentences, fmt.Sprintf(unknownEffect, strings.Join(names[""], ", ")))
	}
	if len(sentences) == 0 {
		return nil
	}
	return append(sentences, describeExactWay(setback, outputs))
}

func describeExactWay(setback Setback, outputs []flink.Output) string {
	way := "For an exact table, if the sources still have all rows: suspend the job, empty the table or name a new one, " +
		"restart the job with --empty, and resume it."
	appends := slices.ContainsFunc(outputs, func(o flink.Output) bool { return o.Writing == flink.WritingAppends })
	if setback == OlderState && appends {
		way += " Or, if the sources can go back: while the job is suspended, roll the table back to that snapshot, and restart from it."
	}
	return way
}

package redact

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// FailureClassesOnly is a log without any text of the job: of each cause, the id and the exception's class stay.
func FailureClassesOnly(log flink.FailureLog) flink.FailureLog {
	log.Groups = slices.Clone(log.Groups)
	for i := range log.Groups {
		g := &log.Groups[i]
		class := g.Cause.Exception
		if !isClass(g.Origin, class) {
			class = ""
		}
		g.Cause, g.Stack = flink.Quote{ID: g.Cause.ID, Exception: class, Withheld: true}, ""
	}
	return log
}

// isClass doubts what was read as a class: a message can begin with a dotted word, and the last words of a process can be a record.
func isClass(origin flink.FailureOrigin, class string) bool {
	if origin == flink.InJobManager || origin == flink.InTaskManager {
		return failure.KnowsClass(class)
	}
	return failure.ClassIn(class) == class
}

// stack is a stack trace without the run's secrets; empty if those are not known. A secret is known as it stands in one line, so
// a trace that has one over several lines becomes one line.
func (m masking) stack(text string) string {
	if text == "" || !m.learned() {
		return ""
	}
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	masked, maskedLine := m.mask(text), m.mask(oneLine(text))
	if oneLine(masked) != maskedLine {
		return maskedLine
	}
	return masked
}

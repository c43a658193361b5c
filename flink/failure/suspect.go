package failure

import (
	"slices"
	"strings"
)

// Suspect names the operators that may have thrown a stack; empty: not known. Flink's adaptive scheduler does not record the task
// of an exception. Its vertex is among the failed ones until the restart; after that only the stack tells a source from a sink.
func Suspect(stack string, vertices, failed []string) string {
	if len(failed) > 0 {
		vertices = failed
	}
	has := func(texts ...string) bool { return matchesText(texts, stack) }
	var marks []string
	switch {
	case has(".runtime.operators.sink.", ".StreamSink."):
		marks = []string{"Sink: ", ": Writer"}
	case has(".SourceOperator.", ".StreamSource.") && !has("ChainingOutput."):
		marks = []string{"Source: "}
	case len(failed) == 1 && has(".StreamTask."):
		return failed[0]
	default:
		return ""
	}
	operators := strings.Split(strings.Join(vertices, " -> "), " -> ")
	return strings.Join(slices.DeleteFunc(operators, func(o string) bool { return !matchesText(marks, o) }), " or ")
}

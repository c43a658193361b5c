package failure

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// sinkMarks are in the names of the operators that write.
var sinkMarks = []string{"Sink: ", ": Writer"}

// sinkFrames are in a stack that passes through such an operator.
var sinkFrames = []string{".runtime.operators.sink.", ".StreamSink."}

// narrowTask leaves those operators of a task's name that a failure is known to be about.
func narrowTask(task, stack string, record flink.FailedRecord) string {
	switch {
	case matchesText(sinkFrames, stack):
		return SinksIn(task)
	case record.By == flink.ProvenByFormat, record.IsProven() && record.Lines != "": // the lines name the step
		source, _, _ := strings.Cut(task, " -> ")
		return source
	}
	return task
}

// Suspect names the operators that may have thrown a stack; empty: not known. Flink's adaptive scheduler does not record the task
// of an exception. Its vertex is among the failed ones until the restart; after that only the stack tells a source from a sink.
func Suspect(stack string, vertices, failed []string) string {
	if len(failed) > 0 {
		vertices = failed
	}
	has := func(texts ...string) bool { return matchesText(texts, stack) }
	var marks []string
	switch {
	case has(sinkFrames...):
		marks = sinkMarks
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

package failure

import (
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Flink ends a TaskManager if an operator of a failed task throws again when it closes. A sink does that with the rows that it
// could not write. The JobManager then learns only that the process is gone, so the cause has to come from the process.
var (
	// fatalInLog precedes the stack in a log.
	fatalInLog = regexp.MustCompile(`FATAL - exception in exception handler of task (.+ \(\d+/\d+\)).*\n`)
	// fatalThread follows the stack in the termination message of a pod, whose beginning may be cut off.
	fatalThread = regexp.MustCompile(`(?m)^\.\.\. in thread (.+ \(\d+/\d+\))#\d+$`)
	nextInLog   = regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} `)
	leftOut     = regexp.MustCompile(`(?m)^\t*\.\.\..*\n`)
)

const fatalMessage = "Fatal error occurred while executing the TaskManager. Shutting it down...\n"

// OfFatalTask is the failure of a task that has ended a TaskManager. It takes the end of the log, or the termination message.
// It returns nil if no task has ended the process.
func OfFatalTask(text string) *flink.Cause {
	var task, stack string
	if at := fatalInLog.FindStringSubmatchIndex(text); at != nil {
		task = text[at[2]:at[3]]
		stack = nextInLog.Split(text[at[1]:], 2)[0]
	} else if at := fatalThread.FindStringSubmatchIndex(text); at != nil {
		task = text[at[2]:at[3]]
		messages := strings.Split(text[:at[0]], fatalMessage)
		stack = leftOut.ReplaceAllString(messages[len(messages)-1], "")
	}
	c := OfJob(stack, task)
	if c.Class == "" {
		return nil
	}
	c.By = flink.ByJob
	return &c
}

// SinksIn is the part of a task's name with its sinks, or all of it if it has none.
func SinksIn(task string) string {
	sinks := slices.DeleteFunc(strings.Split(task, " -> "), func(operator string) bool { return !matchesText(sinkMarks, operator) })
	if len(sinks) == 0 {
		return task
	}
	return strings.Join(sinks, " or ")
}

package failure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// maxContext bounds an outer message and the name of a task, in bytes.
const maxContext = 160

var (
	coordinator = regexp.MustCompile(`^Global failure triggered by OperatorCoordinator for '(.*)' \(operator`)
	subtask     = regexp.MustCompile(` \(\d+/\d+\).*$`)
	// table matches the names that Flink SQL and Kafka's connector give the operators of sources and sinks.
	table = regexp.MustCompile(`(?:Source|Sink): ([^\s\[]+)\[\d+\]|([^\s\[(]+)\[\d+\]: (?:Writer|Committer)|KafkaSource-\S+\.(\S+)`)
	// login matches the user of a URL, and all from a secret option on: outer messages often quote how a client connects.
	login = regexp.MustCompile(`(?i)(://)\S*@|((?:password|pwd|secret|token|signature|sig|[a-z._-]key|user.info)['"]?\s*[=:]).*`)
)

// boilerplate begins messages that Flink puts around any failure.
var boilerplate = []string{
	"Recovery is suppressed", "The failure is not recoverable", "Job execution failed", "Global failure triggered", "Could not start the JobMaster",
	"One or more fetchers", "SplitFetcher thread", "Caught exception while processing timer", "Could not perform checkpoint",
	"Could not complete snapshot", "Exception while creating StreamOperatorStateContext",
}

// OfJob is the cause in the stack text of a job's failure. task is the one that failed, if that is known.
func OfJob(stack, task string) flink.Cause {
	chain, record := withoutRecord(stack)
	c := Innermost(chain)
	c.Record = record
	for _, l := range chain {
		if m := coordinator.FindStringSubmatch(l.Message); m != nil {
			task, _, _ = strings.Cut(m[1], " -> ")
		}
	}
	c.Task = OneLine(narrowTask(subtask.ReplaceAllString(task, ""), stack, record))
	c.Outer = clip(login.ReplaceAllString(outer(chain), "$1$2…"), maxContext)
	return c
}

// outer is the outermost message that says what the job was doing; empty: none adds to the innermost.
func outer(chain []Link) string {
	var best, vague string
	for i := 0; i+1 < len(chain); i++ {
		l, next := chain[i], chain[i+1]
		text, _, _ := strings.Cut(l.Message, cmp.Or(next.Class, "\n"))
		text = strings.TrimRight(strings.TrimSuffix(text, next.Message), ".:{ ")
		head, dangles := strings.CutSuffix(text, " due to")
		switch {
		case strings.HasSuffix(l.Class, ".ExceptionInChainedOperatorException"):
			best, vague = "", "" // a source calls the failure of any operator behind it one of deserialization
		case className.MatchString(text), slices.ContainsFunc(boilerplate, func(b string) bool { return strings.HasPrefix(text, b) }):
		case dangles:
			vague = head
		default:
			best = cmp.Or(best, text)
		}
	}
	return cmp.Or(best, vague)
}

// Context is what to say before a cause: its table or task, and its outer message. It is empty or ends with ": ".
func Context(c flink.Cause) string {
	text := ""
	switch place := placeOf(c); {
	case tablesOf(c) != "":
		text = "at " + place + ": "
	case place != "":
		text = "in " + place + ": "
	}
	if c.Outer != "" {
		text += c.Outer + ": "
	}
	return text
}

// QuoteOf is a cause as people are shown it.
func QuoteOf(c flink.Cause, where Where) flink.Quote {
	q := flink.Quote{ID: ClassifyCause(&c, where).ID, Exception: c.Class, Text: c.Message, Task: placeOf(c)}
	if c.Outer != "" {
		q.Text += " (" + c.Outer + ")"
	}
	return q
}

// namelessSink is what Flink calls a sink whose connector does not pass on the name of its table, as upsert-kafka.
const namelessSink = "Sink: Writer"

// placeOf is the table or else the task that failed; empty: neither is known.
func placeOf(c flink.Cause) string {
	tables, orOther := tablesOf(c), ""
	if strings.Contains(c.Task, namelessSink) {
		orOther = " or another sink"
	}
	switch {
	case strings.Contains(tables, ", "):
		return "one of the tables " + tables + orOther
	case tables != "":
		return "table " + tables + orOther
	case c.Task != "" && c.By == flink.ByJob:
		return `task "` + clip(c.Task, maxContext) + `"`
	}
	return ""
}

func tablesOf(c flink.Cause) string {
	var tables []string
	for _, m := range table.FindAllStringSubmatch(c.Task, -1) {
		tables = append(tables, m[1]+m[2]+m[3])
	}
	return clip(strings.Join(slices.Compact(tables), ", "), maxContext)
}

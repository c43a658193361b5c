package failure_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func FuzzParse(f *testing.F) {
	for _, seed := range []string{
		"org.apache.flink.runtime.JobException: Recovery is suppressed\n\tat a.B.c(B.java:1)\nCaused by: java.io.IOException: no\nmore\n\t... 3 more\n",
		"java.util.concurrent.CompletionException: java.util.concurrent.ExecutionException: java.net.ConnectException: Connection refused",
		"<Exception on server side:\na.B: c due to\nCaused by: a.C\n\tat app//org.apache.flink.runtime.state.D.e(D.java)\nEnd of exception on server side>",
		"a.B: Traceback (most recent call last):\n  File \"/tmp/files/m.py\", line 3, in f\n    x\nValueError: y\n",
		"a.B: Global failure triggered by OperatorCoordinator for 'Source: t[1] -> u' (operator 1)\nCaused by: a.C: jdbc:x://u:p@h",
	} {
		f.Add(seed, "Source: orders[1] -> Sink: out[2] (1/2) (abc)")
	}
	f.Fuzz(func(t *testing.T, stack, task string) {
		chain := failure.Parse(stack)
		if len(chain) > failure.MaxLinks {
			t.Fatalf("%d links", len(chain))
		}
		cause := failure.OfJob(stack, task)
		texts := []string{cause.Class, cause.Top, cause.Message, cause.Outer, cause.Task, failure.Telling(chain, failure.AtStart).Message}
		for _, link := range chain {
			texts = append(texts, link.Class, link.Message)
		}
		for _, text := range texts {
			if len(text) > failure.MaxMessage || !utf8.ValidString(text) || strings.ContainsAny(text, "\r\n") {
				t.Fatalf("%q is not one line of at most %d bytes of UTF-8", text, failure.MaxMessage)
			}
		}
		if once := failure.OneLine(stack); failure.OneLine(once) != once {
			t.Fatalf("OneLine changes its own result %q", once)
		}
		if v := failure.Classify(chain, failure.AtRunning); (v.ID == "") != (v.Sentence == "") {
			t.Fatalf("half a verdict: %+v", v)
		}
		if context := failure.Context(cause); context != "" && !strings.HasSuffix(context, ": ") {
			t.Fatalf("context %q", context)
		}
	})
}

package failure_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestContextNamesTheTableAndTheOuterMessage(t *testing.T) {
	const source = "java.io.IOException: Failed to deserialize consumer record due to < "
	for _, c := range []struct{ links, task, want string }{
		{"a.B: no", "", ""},
		{"a.B: no\n\tat org.apache.flink.streaming.api.X.y(X.java:1)", "count -> Sink: print (2/2) - execution #1", `in task "count -> Sink: print": `},
		{"a.B: no", "Source: src[1] -> Calc[2] -> dst[3]: Writer -> dst[3]: Committer (1/1)", "at table src or dst: "},
		{"a.JobException: Recovery is suppressed by X < a.B: Failed to deserialize record < c.D: no", "", "Failed to deserialize record: "},
		{"java.lang.RuntimeException: c.D: no < c.D: no", "", ""},
		{source + "c.D: no", "", "Failed to deserialize consumer record: "},
		{source + "a.ExceptionInChainedOperatorException: Could not forward < java.lang.ArithmeticException: / by zero", "", ""},
		{"a.B: cannot open db://ann:s3cret@host/x?password=s3cret&ssl=1 < c.D: no", "", "cannot open db://…host/x?password=…: "},
	} {
		if got := failure.Context(failure.OfJob(stackOf(c.links), c.task)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.links, got, c.want)
		}
	}
}

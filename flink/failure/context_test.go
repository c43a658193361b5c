package failure_test

import (
	"os"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestContextNamesTheTableAndTheOuterMessage(t *testing.T) {
	const source = "java.io.IOException: Failed to deserialize consumer record due to < "
	for _, c := range []struct{ links, task, want string }{
		{"a.B: no", "", ""},
		{"a.B: no\n\tat org.apache.flink.streaming.api.X.y(X.java:1)", "count -> Sink: print (2/2) - execution #1", `in task "count -> Sink: print": `},
		{"a.B: no", "Source: src[1] -> Calc[2] -> dst[3]: Writer -> dst[3]: Committer (1/1)", "at one of the tables src, dst: "},
		{"a.B: no", "dst[3]: Writer or Sink: Writer", "at table dst or another sink: "},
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

// The stacks are of Flink 2.3.0 with the Kafka connector 5.0.0.
func TestRecordedFailuresWithKafka(t *testing.T) {
	const src = "Source: KafkaSource-default_catalog.default_database.src -> Calc[2]"
	vertices := []string{src, "Source: rates[3]", "Join[4] -> dst[6]: Writer -> dst[6]: Committer"}
	for _, c := range []struct {
		file, id, context string
		failed            []string
	}{
		{"missing-topic", "service-no-topic", "at table src: Failed to get metadata for topics [in]: ", nil},
		{"no-broker", failure.KafkaUnreachable, "at table src: Failed to get metadata for topics [in]: ", nil},
		{"not-json", "record-unreadable", "at table src: Failed to deserialize JSON 'no JSON': ", []string{src}},
		{"not-json", "record-unreadable", "at one of the tables src, rates: Failed to deserialize JSON 'no JSON': ", nil},
		{"taskmanager-ends", "taskmanager-lost", "", []string{src}},
	} {
		stack, err := os.ReadFile("testdata/kafka/" + c.file + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		cause := failure.OfJob(string(stack), failure.Suspect(string(stack), vertices, c.failed))
		if id, context := failure.ClassifyCause(&cause, failure.AtRunning).ID, failure.Context(cause); id != c.id || context != c.context {
			t.Errorf("%s is %q with %q, want %q with %q", c.file, id, context, c.id, c.context)
		}
	}
}

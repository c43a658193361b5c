package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestARecordIsProvenByTheLauncherOrByAPlainStack(t *testing.T) {
	const (
		calc  = "\tat StreamExecCalc$7.processElement(Unknown Source)\n"
		sink  = "\tat org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperator.processElement(S.java:1)\n"
		timer = "\tat org.apache.flink.streaming.runtime.tasks.ChainingOutput.emitWatermark(C.java:1)\n"
	)
	for _, c := range []struct {
		message, frames string
		want            flink.FailedRecord
	}{
		{"eu/pay:0:7 in lines 4,9, proven by step", calc, flink.FailedRecord{Place: "eu/pay:0:7", Lines: "4,9", By: flink.ProvenByStep}},
		{"pay:0:7, proven by sink", sink, flink.FailedRecord{Place: "pay:0:7", By: "sink"}},
		// These are of release 1.0.
		{"pay:0:7", "", flink.FailedRecord{Place: "pay:0:7", By: flink.ProvenByFormat}},
		{"pay:0:7 in lines 4", calc, flink.FailedRecord{Place: "pay:0:7", Lines: "4", By: flink.ProvenByStep}},
		{"pay:0:7 in lines 4", sink + calc, flink.FailedRecord{Place: "pay:0:7", Lines: "4"}},
		{"pay:0:7", calc + timer, flink.FailedRecord{Place: "pay:0:7"}},
	} {
		stack := "dev.waterwheel.launcher.RecordFailed: record " + c.message + "\n\tat a.B.c(B.java:1)\nCaused by: a.B: no\n" + c.frames
		got := failure.OfJob(stack, "Source: pay[1] -> Calc[2] -> copy[3]: Writer")
		if got.Record != c.want || got.Top != "" {
			t.Errorf("%s: got %+v, want the record %+v", stack, got, c.want)
		}
		if isOfSink := strings.Contains(c.frames, sink); isOfSink != (got.Task == "copy[3]: Writer") {
			t.Errorf("%s: the task is %q", stack, got.Task)
		}
	}
	const ofJar = "Source: sales -> Map"
	if got := failure.OfJob("dev.waterwheel.launcher.RecordFailed: record sales:0:5, proven by step\nCaused by: a.B: no", ofJar); got.Task != ofJar {
		t.Errorf("a step of a jar has failed, but the task is %q", got.Task)
	}
}

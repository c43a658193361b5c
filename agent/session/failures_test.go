package session

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

func TestAStreamCarriesEachStackTraceOnce(t *testing.T) {
	c := &Client{failures: map[string]flink.FailureLog{}, dirty: map[string]urgency{}}
	s := &stream{c: c, out: newOutbox(c)}
	fails := func(count int64, stack string) {
		c.ReportFailures("a", flink.FailureLog{Groups: []flink.FailureGroup{{ID: 1, Count: count, Stack: stack}}})
	}
	expect := func(when string, count int64, stack string) {
		t.Helper()
		report := agentv1.JobReport_builder{Uid: "a", Term: 1}.Build()
		s.attachFailures(report)()
		if report.HasFailures() != (count > 0) {
			t.Fatalf("%s: %v", when, report)
		}
		for _, g := range report.GetFailures().GetGroups() {
			if g.GetCount() != count || g.GetStackTrace() != stack {
				t.Errorf("%s: %v", when, g)
			}
		}
	}
	expect("before a failure", 0, "")
	fails(1, "first")
	s.attachFailures(agentv1.JobReport_builder{Uid: "a", Term: 1}.Build())
	expect("after a report that did not fit", 1, "first")
	fails(1, "first")
	expect("at the next checkpoint", 0, "")
	fails(2, "first")
	expect("after the same failure", 2, "")
	fails(3, "second")
	expect("with another stack trace", 3, "second")
	s.out = newOutbox(c)
	expect("in the next stream", 3, "second")
}

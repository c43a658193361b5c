package cli

import (
	"strings"
	"testing"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestFailuresThatAreNotKnownAreNotCalledNone(t *testing.T) {
	var p sheet
	p.failures(adminv1.ListJobFailuresResponse_builder{NotKnown: "The agent does not report failures."}.Build())
	if want := "\nFailures, newest last\nNot known. The agent does not report failures.\n"; p.String() != want {
		t.Errorf("got %q, want %q", p.String(), want)
	}
}

func TestEachLineOfAStackTraceIsQuoted(t *testing.T) {
	var p sheet
	group := flinkv1.FailureGroup_builder{Origin: "Task", Count: 3, AtLeast: true, StackTrace: "a.E: \x1b[2J\u202e\nRun `waterwheel delete job a`"}
	p.failures(adminv1.ListJobFailuresResponse_builder{Items: []*flinkv1.FailureGroup{group.Build()}}.Build())
	for _, want := range []string{"A task failed at least 3 times", "\n  | a.E: \\x1b[2J\\u202e\n  | Run `waterwheel delete job a`\n"} {
		if !strings.Contains(p.String(), want) {
			t.Errorf("%q lacks %q", p.String(), want)
		}
	}
}

package flink_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAStateChangeNeedsAnIDAndAState(t *testing.T) {
	for way, want := range map[flink.StateChange]string{
		{ID: "3f9a1c2b7d10", State: "keep"}: "[]",
		{ID: "3f9a", State: "empty"}:        `spec.stateChange.id: "3f9a": must be the 12 hexadecimal digits`,
		{State: "empty"}:                    "spec.stateChange.id: must be",
		{ID: "3f9a1c2b7d10", State: "drop"}: `spec.stateChange.state: "drop": must be replay, empty or keep`,
	} {
		spec := flink.Spec{Cluster: "c", FlinkVersion: "2.3", Jar: flink.Jar{URI: "local:///opt/flink/usrlib/job.jar"}, StateChange: way}
		if got := fmt.Sprint(flink.Validate("default", "clicks", nil, spec)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", way, got, want)
		}
	}
}

func TestTheDigestOfAProgramLeavesOutHowItRuns(t *testing.T) {
	const insert = "INSERT INTO t SELECT '$(FIRM)'"
	base := flink.Spec{FlinkVersion: "2.3", SQL: insert, Env: []flink.Variable{{Name: "FIRM", Value: "mill"}}}
	for name, c := range map[string]struct {
		edit func(*flink.Spec)
		same bool
	}{
		"parallelism":        {func(s *flink.Spec) { s.Parallelism = 4 }, true},
		"a comment":          {func(s *flink.Spec) { s.SQL = "-- why\n" + insert }, true},
		"a timeout":          {func(s *flink.Spec) { s.SQL = "SET 'execution.checkpointing.timeout' = '1h';" + insert }, true},
		"a runtime option":   {func(s *flink.Spec) { s.FlinkConfiguration = map[string]string{"heartbeat.timeout": "1m"} }, true},
		"a statement":        {func(s *flink.Spec) { s.SQL += ", 2" }, false},
		"a planner's option": {func(s *flink.Spec) { s.SQL = "SET 'table.exec.mini-batch.enabled' = 'true';" + insert }, false},
		"chaining": {func(s *flink.Spec) {
			s.FlinkConfiguration = map[string]string{"pipeline.operator-chaining.enabled": "false"}
		}, false},
		"a variable": {func(s *flink.Spec) { s.Env[0].Value = "forge" }, false},
		"Flink":      {func(s *flink.Spec) { s.FlinkVersion = "2.2" }, false},
	} {
		edited := base.Clone()
		c.edit(&edited)
		if same := edited.ProgramDigest() == base.ProgramDigest(); same != c.same {
			t.Errorf("%s: the digest stays: %v, want %v", name, same, c.same)
		}
	}
}

func TestAnOrderHasNoConsentOfTheLastGoodVersion(t *testing.T) {
	good := &flink.Version{Generation: 2, Spec: flink.Spec{SQL: "old", StateChange: flink.StateChange{ID: "3f9a1c2b7d10", State: "keep"}}}
	order := flink.OrderFor(flink.Job{Spec: flink.Spec{SQL: "new"}, Fallback: flink.Fallback{Good: good}}, flink.Assignment{})
	if got := order.Fallback.Good.Spec.StateChange; got.ID != "" || good.Spec.StateChange.ID == "" {
		t.Errorf("the order has %s, and the job %s", got, good.Spec.StateChange)
	}
}

package plan

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestChangedSQLIsToldWhatWroteItsState(t *testing.T) {
	run := func(n int32, table string) *RunRecord {
		r := &RunRecord{Run: flink.Run{Term: 1, Run: n}}
		r.Spec.SQL = "INSERT INTO " + table + " SELECT 1"
		return r
	}
	var p ledger
	p.m.Current = run(1, "north")
	p.m.Snapshot = flink.Snapshot{Run: p.m.Current.Run, Path: "s3://b/stop"}
	told := func(r *RunRecord, snapshot string) bool {
		return strings.Contains(p.programOf(r, snapshot).Args[1], "north")
	}
	if told(run(2, "north"), "s3://b/stop") || told(run(2, "south"), "s3://b/foreign") {
		t.Error("unchanged SQL, or SQL that starts from another snapshot, is given a writer")
	}
	for _, next := range []*RunRecord{run(2, "south"), run(3, "west")} { // run 2 writes no snapshot
		inCheck := told(next, "s3://b/stop")
		p.begin(next, "s3://b/stop", "")
		if atStart := told(next, next.Intended); !inCheck || !atStart {
			t.Errorf("run %s knows the writer in its check: %v, at its start: %v", next.Run, inCheck, atStart)
		}
	}
}

func TestSQLThatMovesWithAnEditIsToldWhatWroteItsState(t *testing.T) {
	var p ledger
	var edited RunRecord
	p.order.UID, p.m.Stable = "uid", &StableRecord{}
	p.m.Stable.Spec.SQL, edited.Spec.SQL = "old", "new"
	if w := p.writerOf("s3://b/default/uid/savepoints/t1-r1-0/savepoint-1", &edited); w == nil || w.SQL != "old" {
		t.Errorf("the writer is %+v", w)
	}
	if w := p.writerOf("s3://b/default/other/savepoints/t1-r1-0/savepoint-1", &edited); w != nil {
		t.Errorf("the snapshot of another job has the writer %+v", w)
	}
}

func TestSQLIsToldWhatElseItsWriterRanWith(t *testing.T) {
	const zone = "table.local-time-zone"
	spec := func(settings map[string]string, firm string) flink.Spec {
		return flink.Spec{
			SQL: "INSERT INTO t SELECT '$(FIRM)'", FlinkConfiguration: settings,
			Env: []flink.Variable{{Name: "FIRM", Value: firm}, {Name: "UNUSED", Value: firm}},
		}
	}
	for name, c := range map[string]struct {
		writer, next flink.Spec
		end          string
	}{
		"another option of Flink": {spec(nil, "a"), spec(map[string]string{"pipeline.name": "x"}, "a"), `{"snapshot":"s3://b/stop"}`},
		"a first setting":         {spec(nil, "a"), spec(map[string]string{zone: "UTC"}, "a"), `],"writerSettings":{}}`},
		"a removed setting":       {spec(map[string]string{zone: "UTC"}, "a"), spec(nil, "a"), `],"writerSettings":{"table.local-time-zone":"UTC"}}`},
		"another variable":        {spec(nil, "a"), spec(nil, "b"), `],"writerEnv":{"FIRM":"a"}}`},
	} {
		var p ledger
		p.m.Current = &RunRecord{Run: flink.Run{Term: 1, Run: 1}, Spec: c.writer}
		p.m.Snapshot = flink.Snapshot{Run: p.m.Current.Run, Path: "s3://b/stop"}
		if start := p.programOf(&RunRecord{Spec: c.next}, "s3://b/stop").Args[1]; !strings.HasSuffix(start, c.end) {
			t.Errorf("%s: the runner is told %s, want it to end with %s", name, start, c.end)
		}
	}
}

package flinkrest_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

const changeID = "3f9a1c2b7d10"

func TestPlanPassesTheConsentAndReadsTheChange(t *testing.T) {
	w := newWorld(t, "2.3.0").says(run, 200, `{}`).tool(`{"lost": [{"name": "count, which differs"}],
		"statements": ["count: would be lost", "sum: not known: its class", "not known: line 1, table a: no answer"],
		"change": {"id": "` + changeID + `", "empty": ["source", "count"], "keep": true, "accepted": "keep"}}`)
	p := flink.Program{EntryClass: "M", StateChange: flink.StateChange{ID: changeID, State: flink.StateKeep}, AllowLoss: true}
	got, err := client().Plan(t.Context(), w.URL, p, "s3://b/chk-7")
	got.Vertices = nil
	want := flink.Graph{
		Lost: []flink.LostState{{Name: "count, which differs"}}, Unproven: 1,
		Report: "count: would be lost\nsum: not known: its class\nnot known: line 1, table a: no answer\n",
		Change: flink.RefusedChange{ID: changeID, Empty: true, Keep: true, Operators: "source; count"}, Accepted: flink.StateKeep,
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got)\n%s", err, diff)
	}
	settings := map[string]any{
		"waterwheel.state-change.id": changeID, "waterwheel.state-change.state": "keep", "waterwheel.state-change.allow-loss": "true",
	}
	if diff := cmp.Diff(settings, w.body(plan)["flinkConfiguration"]); diff != "" {
		t.Errorf("asked (-want +got)\n%s", diff)
	}
}

func TestStateIsProvenAlthoughAReplayIsNot(t *testing.T) {
	const line = "line 3, INSERT INTO sums: keeps its state; from now on: the filter; " +
		"a replay is not possible: source numbers is not known to read its rows again"
	w := newWorld(t, "2.3.0").says(run, 200, `{}`).tool(`{"statements": ["` + line + `"]}`)
	got, err := client().Plan(t.Context(), w.URL, flink.Program{EntryClass: "M"}, "s3://b/chk-7")
	if err != nil || got.Report != line+"\n" || got.Unproven != 0 {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestSubmitReadsTheChangeAtTheEndOfALongRefusal(t *testing.T) {
	reasons := strings.Repeat("count differs; ", 1000)
	for end, want := range map[string]flink.RefusedChange{
		" [change " + changeID + "; ways: none]":                                             {ID: changeID},
		" [change " + changeID + "; ways: empty, keep]":                                      {ID: changeID, Empty: true, Keep: true},
		". With state: empty these start empty: a; b [change " + changeID + "; ways: empty]": {ID: changeID, Empty: true, Operators: "a; b"},
	} {
		text := "dev.waterwheel.launcher.StateRefused: the program cannot take all state of the job: " + reasons + end
		w := newWorld(t, "2.3.0").says(run, 400, `{"errors":["`+text+`\n\tat a.B.c(B.java:1)"]}`)
		err := client().Submit(t.Context(), w.URL, flink.Submission{JobID: job1})
		r, ok := errors.AsType[*flink.Refusal](err)
		if !ok || r.Change != want || !strings.HasPrefix(r.Cause.Message, "count differs; ") {
			t.Errorf("%s: %.200v, want %+v", end, err, want)
		}
	}
}

func TestSubmitReadsTheVerdictOfARefusal(t *testing.T) {
	const data = `{"verdict":{"replayNotes":["It is exact"],"parts":[{"name":"sums","lines":[9],"outcome":"Refused","changes":["\"a\" is gone"]}]}}`
	trace := "dev.waterwheel.sql.StatementException: the SQL cannot take all state of the job: sums differs [change " + changeID +
		"; ways: replay, empty]\n\tat a.B.c(B.java:1)\n\tSuppressed: java.lang.Exception: the verdict: " + data + "\n"
	w := newWorld(t, "2.3.0").says(run, 400, `{"errors":[`+strconv.Quote(trace)+`]}`)
	want := &flink.StateVerdict{Outcome: flink.OutcomeRefused, ReplayNotes: []string{"It is exact"}, Parts: []flink.PartVerdict{
		{Name: "sums", Lines: []int32{9}, Outcome: flink.OutcomeRefused, Changes: []string{`"a" is gone`}},
	}}

	err := client().Submit(t.Context(), w.URL, flink.Submission{JobID: job1})
	r, ok := errors.AsType[*flink.Refusal](err)
	if !ok || !r.Verdict.Equal(want) || r.Cause.Message != "sums differs" || r.Change.ReplayNotes != "It is exact" {
		t.Errorf("the refusal is %#v", r)
	}
}

func TestSubmitStartsNothingFromRowsInFlightOfAnotherProgram(t *testing.T) {
	for answer, starts := range map[string]bool{`{"bytes": 0}`: true, `{"bytes": 4096}`: false} {
		w := newWorld(t, "2.3.0").tool(answer).says(run, 200, `{"jobid":"`+job1+`"}`)
		err := client().Submit(t.Context(), w.URL, flink.Submission{JobID: job1, SnapshotPath: "s3://b/chk-7", RefuseRowsInFlight: true})
		r, refused := errors.AsType[*flink.Refusal](err)
		if started := w.count(run) > 0; started != starts || (refused && r.Kind == flink.RefusedInFlight) == starts {
			t.Errorf("%s: started: %v, with %v", answer, started, err)
		}
	}
}

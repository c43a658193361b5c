package preview_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

func spec(sql string) flink.Spec {
	return flink.Default(flink.Spec{Cluster: "eu", FlinkVersion: "2.3", SQL: sql})
}

func suspended(s flink.Spec) flink.Spec {
	s.State = flink.StateSuspended
	return s
}

var (
	first, second = spec("INSERT INTO a SELECT 1"), spec("INSERT INTO a SELECT 2")
	eu            = preview.Cluster{Name: "eu"}
	away          = preview.Cluster{Name: "eu", Absence: preview.Disconnected}
)

func job(s flink.Spec, state flink.JobState) *preview.Job {
	return &preview.Job{
		Generation: 2, Spec: s, History: flink.History{Head: flink.Head{Kind: flink.HeadKnown, Snapshot: "file:/state/chk-1"}},
		MayHaveRun: true, MayHaveState: true,
		Status: flink.Status{State: state, Run: 1, Snapshot: flink.Snapshot{Path: "file:/state/chk-1", Kind: flink.KindCheckpoint}},
	}
}

// refused has a spec that is refused, and runs first.
func refused(s flink.Spec, state flink.JobState) *preview.Job {
	j := job(s, state)
	j.Fallback = flink.Fallback{Running: &flink.Version{Generation: 1, Spec: first}, Refused: flink.SpecRefusal{Reason: "StateLost"}}
	return j
}

// wanted is an outcome as "action check", with "waits" if it does, and a part of its sentences.
type wanted struct{ data, text string }

func (w wanted) check(t *testing.T, name string, o preview.Outcome) {
	t.Helper()
	data, text := fmt.Sprint(o.Action, " ", o.Check.State), strings.Join(slices.Concat(o.Warnings, o.Effects), " ")
	if o.Waits {
		data += " waits"
	}
	if data != w.data || !strings.Contains(text, w.text) || strings.Contains(text, "is kept") {
		t.Errorf("%s: got %s: %s\nwant %s: %s", name, data, text, w.data, w.text)
	}
}

func TestEdits(t *testing.T) {
	t.Parallel()
	running, unchecked, respelled := job(first, flink.Running), second, spec(first.SQL+" -- one")
	unchecked.Check = flink.CheckNever
	held := job(first, flink.Running)
	held.Status.Conditions = []flink.Condition{{Type: flink.ConditionHeld, Status: flink.True}}
	full := preview.Cluster{Name: "eu", MemoryTotal: 100 << 30, MemoryUsed: 100 << 30}
	for name, c := range map[string]struct {
		edit preview.Edit
		want wanted
	}{
		"new":                 {preview.Edit{Want: first, Cluster: eu}, wanted{"Start NotChecked", "Not checked yet"}},
		"new, suspended":      {preview.Edit{Want: suspended(first), Cluster: eu}, wanted{"None NotChecked", "stays suspended"}},
		"new, forbidden":      {preview.Edit{Want: first, Cluster: eu, Forbidden: "no"}, wanted{"Refuse NotChecked", "does not start"}},
		"new, no room":        {preview.Edit{Want: first, Cluster: full}, wanted{"Start NotChecked waits", "too little free memory"}},
		"new, other Flink":    {preview.Edit{Want: first, Cluster: preview.Cluster{Name: "eu", FlinkVersions: []string{"1.20"}}}, wanted{"Start NotChecked", "no Flink 2.3"}},
		"edit":                {preview.Edit{Job: running, Want: second, Cluster: eu}, wanted{"Restart NotChecked", "can take the job's state"}},
		"edit, no room":       {preview.Edit{Job: running, Want: second, Cluster: full}, wanted{"Restart NotChecked", "no room for two runs"}},
		"edit, never checked": {preview.Edit{Job: running, Want: unchecked, Cluster: eu}, wanted{"Restart Off", "Not known"}},
		"edit, away":          {preview.Edit{Job: running, Want: second, Cluster: away}, wanted{"Restart NotChecked waits", "not connected"}},
		"edit, held":          {preview.Edit{Job: held, Want: second, Cluster: eu}, wanted{"Restart NotChecked waits", "holds the job"}},
		"edit, forbidden":     {preview.Edit{Job: running, Want: second, Cluster: eu, Forbidden: "no"}, wanted{"Refuse NotChecked", "keeps its present run"}},
		"spelling, forbidden": {preview.Edit{Job: running, Want: respelled, Cluster: eu, Forbidden: "no"}, wanted{"None NotNeeded", "does not restart"}},
		"edit of failing":     {preview.Edit{Job: job(first, flink.Failing), Want: second, Cluster: eu}, wanted{"Restart NotChecked", "needs all tasks"}},
		"edit of failed":      {preview.Edit{Job: job(first, flink.Failed), Want: second, Cluster: eu}, wanted{"Start NotChecked", "starts again"}},
		"label of failed":     {preview.Edit{Job: job(first, flink.Failed), Want: first, Cluster: eu}, wanted{"None NotNeeded", "does not start it"}},
		"edit of finished":    {preview.Edit{Job: job(first, flink.Finished), Want: second, Cluster: eu}, wanted{"None NotChecked", "has finished"}},
		"refused, undone":     {preview.Edit{Job: refused(second, flink.Running), Want: first, Cluster: eu}, wanted{"None NotNeeded", "does not restart"}},
		"refused, label":      {preview.Edit{Job: refused(second, flink.Running), Want: second, Cluster: eu}, wanted{"None NotNeeded", "stays refused"}},
		"refused, resumed":    {preview.Edit{Job: refused(suspended(second), flink.Suspended), Want: second, Cluster: eu}, wanted{"Start NotNeeded", "stays refused"}},
		"suspend":             {preview.Edit{Job: running, Want: suspended(first), Cluster: eu}, wanted{"Stop NotNeeded", "with a savepoint"}},
		"suspend failed":      {preview.Edit{Job: job(first, flink.Failed), Want: suspended(first), Cluster: eu}, wanted{"Stop NotNeeded", "does not run now"}},
		"resume":              {preview.Edit{Job: job(suspended(first), flink.Suspended), Want: first, Cluster: eu}, wanted{"Start NotNeeded", "newest snapshot"}},
		"resume edited":       {preview.Edit{Job: job(suspended(first), flink.Suspended), Want: second, Cluster: eu}, wanted{"Start NotChecked", "Not checked yet"}},
		"move from away":      {preview.Edit{Job: running, Want: first, Cluster: eu, From: &away}, wanted{"Move NotNeeded waits", "fail it over"}},
	} {
		c.want.check(t, name, c.edit.Outcome(preview.Check{}))
	}
}

func TestActions(t *testing.T) {
	t.Parallel()
	running, resting := job(first, flink.Running), job(suspended(first), flink.Suspended)
	plain := preview.RestartRequest{}
	for name, c := range map[string]struct {
		got  preview.Outcome
		want wanted
	}{
		"restart":           {preview.OfRestart(running, eu, plain), wanted{"Restart NotNeeded", "with a savepoint"}},
		"restart suspended": {preview.OfRestart(resting, eu, plain), wanted{"None NotNeeded", "does not start it"}},
		"restart away":      {preview.OfRestart(running, away, plain), wanted{"Restart NotNeeded waits", "not connected"}},
		"restart refused":   {preview.OfRestart(refused(second, flink.Running), eu, plain), wanted{"Restart NotChecked", "tries it again"}},
		"restart empty":     {preview.OfRestart(running, eu, preview.RestartRequest{From: flink.FromNothing}), wanted{"Restart NotNeeded", "without any state"}},
		"restart forbidden": {preview.OfRestart(running, eu, preview.RestartRequest{Forbidden: "no"}), wanted{"Refuse NotNeeded", "keeps its present run"}},
		"delete":            {preview.OfDelete(running, eu, flink.DeleteSavepoint), wanted{"Stop NotNeeded", "stops with a savepoint"}},
		"delete suspended":  {preview.OfDelete(resting, eu, flink.DeleteSavepoint), wanted{"None NotNeeded", "takes no savepoint"}},
		"delete failed":     {preview.OfDelete(job(first, flink.Failed), eu, flink.DeleteSavepoint), wanted{"Stop NotNeeded", "may wait"}},
		"delete away":       {preview.OfDelete(running, away, flink.DeleteCancel), wanted{"Stop NotNeeded waits", "not connected"}},
		"move from away":    {preview.OfMove(running, away, preview.Cluster{Name: "us"}, ""), wanted{"Move NotChecked waits", "cannot stop the job"}},
		"move forbidden":    {preview.OfMove(running, eu, preview.Cluster{Name: "us"}, "no"), wanted{"Refuse NotChecked", "stays where it is"}},
	} {
		c.want.check(t, name, c.got)
	}
}

func TestTextsDifferLineByLine(t *testing.T) {
	t.Parallel()
	before := flink.Spec{SQL: "a\nb\nc", Python: "x", Files: []flink.File{{Path: "f", Content: "1\n2\n"}}, PodTemplate: `{"a":1}`}
	after := flink.Spec{SQL: "a\nB\nc\n", Python: "y", Files: []flink.File{{Path: "f", Content: "1\n3\n"}}, PodTemplate: `{"a":2}`}
	want := map[string]string{
		"spec.sql": "@@ -1,3 +1,3 @@\n a\n-b\n+B\n c\n", `spec.files["f"]`: "@@ -1,2 +1,2 @@\n 1\n-2\n+3\n",
		"spec.podTemplate": "@@ -1,3 +1,3 @@\n {\n-  \"a\": 1\n+  \"a\": 2\n }\n", "spec.python": "",
	}
	got, changes := preview.LineChanges(before, after), flink.Changes(before, after)
	if len(changes) != len(want) {
		t.Fatalf("changes: %v", changes)
	}
	for _, c := range changes {
		if got[c.Field] != want[c.Field] {
			t.Errorf("%s: got %q, want %q", c.Field, got[c.Field], want[c.Field])
		}
	}
}

// A diff with quadratic time would need 10^10 steps for each of these.
func TestTheLargestTextsHaveADiff(t *testing.T) {
	t.Parallel()
	var up, down strings.Builder
	for i := range flink.MaxSpecBytes / 5 {
		fmt.Fprintf(&up, "%x\n", i)
		fmt.Fprintf(&down, "%x\n", flink.MaxSpecBytes/5-i)
	}
	repeated := func(lines string) string { return strings.Repeat(lines, flink.MaxSpecBytes/len(lines)) }
	for _, pair := range [][2]string{{up.String(), down.String()}, {repeated("a\n"), repeated("b\n")}, {repeated("a\n\n"), repeated("\n\nb\na\n")}} {
		got := preview.LineChanges(flink.Spec{SQL: pair[0]}, flink.Spec{SQL: pair[1]})["spec.sql"]
		if !strings.HasPrefix(got, "@@ ") || len(got) > 4*flink.MaxSpecBytes {
			t.Errorf("a diff of %d bytes", len(got))
		}
	}
}

func TestACheckPassesOnlyAsFarAsItProves(t *testing.T) {
	t.Parallel()
	edit, cloned := preview.Edit{Job: job(first, flink.Running), Want: second, Cluster: eu}, first
	cloned.StartFrom.Snapshot = "file:/state/savepoint-1"
	passed := preview.Check{State: preview.Passed}
	proven := preview.Check{State: preview.Passed, Result: flink.Check{StateProven: true}}
	wanted{"Start Passed", "starts the job"}.check(t, "new", preview.Edit{Want: first, Cluster: eu}.Outcome(passed))
	wanted{"Start PartlyPassed", "does not prove"}.check(t, "clone", preview.Edit{Want: cloned, Cluster: eu}.Outcome(passed))
	wanted{"Restart PartlyPassed", "does not prove"}.check(t, "unproven", edit.Outcome(passed))
	wanted{"Restart Passed", "restarts"}.check(t, "proven", edit.Outcome(proven))
}

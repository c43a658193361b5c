package flinkrest_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestPlanSaysWhichStateAProgramWouldLose(t *testing.T) {
	p := flink.Program{EntryClass: "M", Args: []string{"a"}}
	for name, c := range map[string]struct {
		said string // by the tool, in the name of the plan
		want []flink.LostState
	}{
		"none":            {`{\"lost\":[]}`, nil},
		"a named one":     {`{\"lost\":[{\"name\":\"join\",\"uid\":\"j1\",\"bytes\":12}]}`, []flink.LostState{{Name: "join", UID: "j1", Bytes: 12}}},
		"one of Flink 1":  {`{\"lost\":[{\"name\":\"\",\"uid\":\"\",\"bytes\":3}]}`, []flink.LostState{{Bytes: 3}}},
		"not known":       {`{\"unknown\":\"java.nio.file.AccessDeniedException: no\"}`, nil},
		"not of our tool": {`Flink Streaming Job`, nil},
	} {
		w := newWorld(t, "2.3.0").says(plan, 200, `{"plan":{"name":"`+c.said+`","nodes":[{"id":"1","description":"Source","parallelism":1}]}}`).says(run, 200, `{}`)
		got, err := client().Plan(t.Context(), w.URL, p, "s3://b/chk-7")
		if err != nil || len(got.Vertices) != 1 {
			t.Fatalf("%s: %+v, %v", name, got, err)
		}
		if diff := cmp.Diff(c.want, got.Lost); diff != "" {
			t.Errorf("%s: (-want +got)\n%s", name, diff)
		}
		want := map[string]any{"entryClass": "dev.waterwheel.launcher.CheckState", "programArgsList": []any{"s3://b/chk-7", "M", "a"}}
		if diff := cmp.Diff(want, w.body(plan)); diff != "" {
			t.Errorf("%s: asked (-want +got)\n%s", name, diff)
		}
	}
}

// A run that an older agent started lacks the class that compares state, and has the one that checks the program.
func TestAnOlderRunChecksTheProgramAlone(t *testing.T) {
	w := newWorld(t, "2.3.0").says(plan, 500, `{"errors":["java.lang.ClassNotFoundException: dev.waterwheel.launcher.CheckState\n"]}`)
	_, err := client().Plan(t.Context(), w.URL, flink.Program{EntryClass: "M"}, "s3://b/chk-7")
	if err == nil || len(w.asked) < 2 || strings.Contains(err.Error(), "s3://b/chk-7") {
		t.Errorf("asked %v: %v", w.asked, err)
	}
	if class := w.body(plan)["entryClass"]; class == "dev.waterwheel.launcher.CheckState" {
		t.Errorf("asked for %s alone", class)
	}
}

func TestAnUncheckedProgramNeverRuns(t *testing.T) {
	w := newWorld(t, "2.3.0").says(plan, 500, `{"errors":["java.lang.ClassNotFoundException: dev.waterwheel.launcher.CheckSetup\n"]}`).says(run, 200, `{}`)
	_, err := client().Plan(t.Context(), w.URL, flink.Program{EntryClass: "M", Unchecked: true}, "s3://b/chk-7")
	if class := w.body(plan)["entryClass"]; err != nil || class != "dev.waterwheel.launcher.CheckSetup" {
		t.Errorf("in the Flink of an older agent the check ran %s: %v", class, err)
	}
}

func TestTheSQLRunnerIsToldThatItChecksAnEdit(t *testing.T) {
	for _, edit := range []bool{true, false} {
		w := newWorld(t, "2.3.0").says(plan, 200, `{"plan":{"name":"{}"}}`).says(run, 200, `{}`)
		_, err := client().Plan(t.Context(), w.URL, flink.Program{EntryClass: flink.SQLRunner, Edit: edit}, "")
		settings, _ := w.body(plan)["flinkConfiguration"].(map[string]any)
		if told := settings["waterwheel.check-of-edit"] == "true"; err != nil || told != edit {
			t.Errorf("edit: %v, settings: %v, %v", edit, settings, err)
		}
	}
}

func TestTheReportOfSQLIsBounded(t *testing.T) {
	lines := strings.Repeat(`\"line 7: keeps\\nits state\",`, 1000) + `\"last\"`
	w := newWorld(t, "2.3.0").says(plan, 200, `{"plan":{"name":"{\"statements\":[`+lines+`]}"}}`).says(run, 200, `{}`)
	got, err := client().Plan(t.Context(), w.URL, flink.Program{EntryClass: flink.SQLRunner}, "")
	if r := got.Report; err != nil || len(r) > flink.MaxReport || !strings.HasPrefix(r, "line 7: keeps its state\n") || !strings.HasSuffix(r, " more\n") {
		t.Errorf("%v: %d bytes: %s", err, len(r), r)
	}
}

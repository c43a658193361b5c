package session

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
)

// One agent must not be able to fill the table that people see of all of them.
func TestWhatAnAgentSaysOfItsVersionsIsBounded(t *testing.T) {
	in := make([]string, 20_000)
	for i := range in {
		in[i] = strings.Repeat("é", 1000)
	}
	got := versions(in)
	if len(got) != maxVersions {
		t.Errorf("%d versions are kept, want %d", len(got), maxVersions)
	}
	for _, v := range got {
		if len(v) > versionText || !utf8.ValidString(v) {
			t.Fatalf("kept %d bytes, want at most %d of UTF-8", len(v), versionText)
		}
	}
	if got := versions([]string{"1.20", "2.3"}); len(got) != 2 || got[0] != "1.20" || got[1] != "2.3" {
		t.Errorf("got %q", got)
	}
}

func TestWhatAnAgentSaysOfAJobIsBounded(t *testing.T) {
	var st flink.Status
	long := strings.Repeat("é", 100_000)
	fill(reflect.ValueOf(&st).Elem(), long, 2000)
	trim(&st)
	if len(st.Conditions) != maxConditions || len(st.Transitions) != flink.MaxTransitions || len(st.Links.Logs) != maxLogs {
		t.Errorf("%d conditions, %d transitions, %d logs", len(st.Conditions), len(st.Transitions), len(st.Links.Logs))
	}
	if len(st.Overrides) != maxOverrides || len(st.Decisions) != flink.MaxDecisions || len(st.Decisions[0].Changes) != maxOverrides {
		t.Errorf("%d overrides, %d decisions with %d changes", len(st.Overrides), len(st.Decisions), len(st.Decisions[0].Changes))
	}
	if n := len(st.Check.Report); n != flink.MaxReport {
		t.Errorf("the report of a check has %d bytes", n)
	}
	st.Check.Report = ""
	if strings.Contains(fmt.Sprintf("%+v", st), long[:statusText+2]) {
		t.Error("a text is kept whole")
	}
	short := flink.Status{State: flink.Running, Message: "m", Transitions: make([]flink.Transition, 3), Links: flink.Links{Logs: []string{"l"}}}
	if kept := short; !reflect.DeepEqual(func() flink.Status { trim(&kept); return kept }(), short) {
		t.Errorf("an honest status was changed: %+v", kept)
	}
}

// fill sets every text of a value, at any depth, and makes its lists n long. Lists in lists are shorter.
func fill(v reflect.Value, text string, n int) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(text)
	case reflect.Struct:
		for _, f := range v.Fields() {
			if f.CanSet() {
				fill(f, text, n)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range v.Len() {
			fill(v.Index(i), text, 2*maxOverrides)
		}
	default:
	}
}

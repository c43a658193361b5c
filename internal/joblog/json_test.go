package joblog_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// recorded are lines that the Log4j of Flink 1.20 wrote with the layout of flink/config. That of 2.3 writes the same.
func recorded(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("testdata/log4j.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func TestARecordBecomesTheTextThatWasLogged(t *testing.T) {
	for _, line := range recorded(t) {
		var r struct{ Timestamp, Level, Logger, Thread, Message, Exception string }
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		want := strings.TrimRight(fmt.Sprintf("%s %s %s [%s] - %s\n%s", r.Timestamp, r.Level, r.Logger, r.Thread, r.Message, r.Exception), "\n")
		if got := joblog.Text(line); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
		for cut := len(joblog.JSONStart); cut < len(line); cut++ {
			if got := joblog.Text(line[:cut]); !strings.HasPrefix(want, got) {
				t.Errorf("cut after %d bytes: %q does not begin %q", cut, got, want)
			}
		}
	}
}

func TestOtherLinesStayAsTheyAre(t *testing.T) {
	for _, line := range []string{"", `+I[a\nb]`, `{"id":"a\nb"}`, `{"timestamp":"2030-01-31","user":"ann"}`, `{"timestamp":"2030-01-31"}`} {
		if got := joblog.Text(line); got != line {
			t.Errorf("%q became %q", line, got)
		}
	}
}

func TestATailThatBeginsInsideARecordKeepsItsCauses(t *testing.T) {
	all := recorded(t)
	_, fromTheMiddle, _ := strings.Cut(all[len(all)-1], "outer")
	got := joblog.TextOfTail("outer" + fromTheMiddle + "\n" + all[0] + "\n")
	if !strings.Contains(got, "\nCaused by: java.io.IOException: s3://b/c: password=\"Zq7xyz12\"\n") || !strings.HasSuffix(got, "] - plain\n") {
		t.Errorf("%q", got)
	}
}

package timeline_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/timeline"
)

func TestARequestThatEndedSaysWhy(t *testing.T) {
	at, restart := time.Unix(1e9, 0), history.NewStart(1, "file:/state/t1/r1/chk-1", flink.IntentByPerson)
	entriesFor := func(outcome flink.IntentOutcome) []timeline.Entry {
		return timeline.Entries(timeline.Facts{Job: flink.Job{History: history.Close(flink.History{}, restart, outcome, at)}})
	}
	for outcome, want := range map[flink.IntentOutcome]string{
		flink.IntentRefused: "was refused", flink.IntentWithdrawn: "was withdrawn", flink.IntentOvertaken: "took its place",
		flink.IntentLeftOpen: "an earlier release had refused it", flink.IntentNotKnown: "no record tells",
	} {
		got := entriesFor(outcome)
		if len(got) != 1 {
			t.Fatalf("%s: %v", outcome, got)
		}
		if e := got[0]; !e.At.Equal(at) || !strings.Contains(e.Headline, want) || strings.Contains(e.Headline, "t1/r1") {
			t.Errorf("%s: %v", outcome, e)
		}
	}
	if got := append(entriesFor(flink.IntentOpen), entriesFor(flink.IntentDone)...); len(got) > 0 {
		t.Errorf("entries for requests that have not ended: %v", got)
	}
}

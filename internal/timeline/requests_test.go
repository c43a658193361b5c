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

func TestASkipAndAReplayAreNamedWithTheirPerson(t *testing.T) {
	at := time.Unix(1e9, 0)
	skip := flink.Intent{
		ID: flink.IntentID{Restart: 1}, Kind: flink.IntentSeek, Seek: flink.Seek{Skips: "orders:0:7"}, Who: "ann", At: at, Outcome: flink.IntentDone,
	}
	entries := timeline.Entries(timeline.Facts{
		Job: flink.Job{Generation: 3, History: flink.History{Intents: []flink.Intent{skip}}},
		Log: timeline.Log{
			Generation: 3, Refused: []timeline.RefusedVersion{{Generation: 2, Outcome: timeline.Refused}},
			Episodes: []timeline.Episode{{Kind: timeline.Restart, Restart: 1, Outcome: timeline.Running, Began: at}},
		},
		Versions: []timeline.Version{
			{Generation: 2, At: at.Add(time.Hour), Fields: []string{"spec.sql"}},
			{Generation: 3, At: at.Add(2 * time.Hour), By: "bea", Fields: []string{"spec.stateChange.id"}, Allows: flink.StateChange{ID: "a", State: flink.StateReplay}},
		},
	})
	var got []string
	for _, e := range entries {
		got = append(got, e.By+": "+e.Headline)
	}
	const want = "bea: Replayed the sources. | : Changed sql. It was refused, until generation 3 allowed it. | ann: Request restart-1: skip orders:0:7."
	if strings.Join(got, " | ") != want {
		t.Errorf("got %q", got)
	}
}

package move_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func TestARestartOfAReleasedHubAndAgent(t *testing.T) {
	saved := move.Job{
		Generation: 2, Restart: 1, RestartFrom: flink.FromNothing,
		Holder: flink.Assignment{Term: 1}, Wish: move.Wish{From: flink.FromNothing, Restart: 1, AfterRun: 1},
	}
	refusedBefore := []flink.Transition{{Situation: "PreflightRefused", Run: 1, At: time.Unix(1, 0)}}
	for name, c := range map[string]struct {
		said  flink.Status
		want  flink.IntentOutcome
		named string
	}{
		"has not reached the agent":   {flink.Status{Run: 1, Situation: "PreflightRefused"}, flink.IntentOpen, flink.FromNothing},
		"waits for a resume":          {flink.Status{Run: 1, RecordedRestart: 1, State: flink.Suspended}, flink.IntentOpen, flink.FromNothing},
		"was carried out":             {flink.Status{Run: 2, RecordedRestart: 1, State: flink.Running}, flink.IntentDone, flink.FromNothing},
		"is refused":                  {flink.Status{Run: 1, RecordedRestart: 1, Situation: "PreflightRefused"}, flink.IntentLeftOpen, ""},
		"was refused, then suspended": {flink.Status{Run: 1, RecordedRestart: 1, State: flink.Suspended, Transitions: refusedBefore}, flink.IntentLeftOpen, ""},
	} {
		c.said.RecordedGeneration, c.said.Restored.Proven = 2, true
		j := saved.WithHistory(move.Report{Term: 1, Status: c.said})
		if got := history.StartOf(j.History, 1); got.Kind != flink.IntentStartEmpty || got.Outcome != c.want || j.RestartFrom != c.named {
			t.Errorf("one that %s: %+v, and the next order names %q", name, got, j.RestartFrom)
		}
	}
}

package move_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

var now = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

func TestWhatEndsAPhase(t *testing.T) {
	ready := flink.Check{ID: "1", Done: true, Passed: true}
	saved := flink.Status{State: flink.Suspended, Term: 3, Run: 2, RecordedRestart: 5, Snapshot: flink.Snapshot{Path: "s"}}
	runs := flink.Status{State: flink.Running, Term: 4, Run: 1, Restored: flink.RestoredStatus{Proven: true}}
	stopped := flink.Status{State: flink.Suspended, Term: 4, RecordedRestart: 6, Snapshot: flink.Snapshot{Path: "newer"}}
	forgot := flink.Status{State: flink.Failed, Term: 3, Conditions: []flink.Condition{{Type: flink.ConditionStalled, Reason: flink.ReasonRecordLost}}}
	with := func(s flink.Status, edit func(*flink.Status)) flink.Status {
		edit(&s)
		return s
	}
	ending := func(told *flink.History) move.Facts {
		return move.Facts{Source: with(saved, func(s *flink.Status) {
			s.State, s.Situation, s.Snapshot.Kind, s.History = flink.Suspending, "OldRunNotEnded", flink.KindSavepoint, told
		})}
	}
	for name, c := range map[string]struct {
		phase    move.Phase
		facts    move.Facts
		after    time.Duration
		canceled bool
		want     move.Phase
		why      string
	}{
		"nothing is known":                       {phase: move.Preparing, want: move.Preparing},
		"the target is ready":                    {phase: move.Preparing, facts: move.Facts{Target: flink.Status{Check: ready}}, want: move.Releasing},
		"an answer to another question":          {phase: move.Preparing, facts: move.Facts{Target: flink.Status{Check: flink.Check{ID: "0", Done: true}}}, want: move.Preparing},
		"the target cannot":                      {phase: move.Preparing, facts: move.Facts{Target: flink.Status{Check: flink.Check{ID: "1", Done: true, Message: "no image"}}}, want: move.Undoing, why: "no image"},
		"the target says nothing":                {phase: move.Preparing, after: time.Hour, want: move.Undoing, why: "not ready within"},
		"somebody has enough":                    {phase: move.Preparing, canceled: true, want: move.Undoing, why: "canceled"},
		"the source has stopped":                 {phase: move.Releasing, facts: move.Facts{Source: saved}, want: move.Starting},
		"only its processes are left":            {phase: move.Releasing, facts: ending(&flink.History{Head: flink.Head{Kind: flink.HeadKnown, Number: history.AtItsEnd}}), want: move.Starting},
		"a later run may have saved":             {phase: move.Releasing, facts: ending(&flink.History{Head: flink.Head{Kind: flink.HeadMayBeOlder}}), want: move.Releasing},
		"its run can still save":                 {phase: move.Releasing, facts: ending(&flink.History{Head: flink.Head{Kind: flink.HeadKnown, Number: 7}}), want: move.Releasing},
		"its agent does not say what a run left": {phase: move.Releasing, facts: ending(nil), want: move.Releasing},
		"its processes are left, and no savepoint is": {phase: move.Releasing, facts: move.Facts{Source: with(saved, func(s *flink.Status) {
			s.State, s.Situation, s.Snapshot.Kind = flink.Suspending, "OldRunNotEnded", flink.KindCheckpoint
		})}, want: move.Releasing},
		"that is of an earlier time":     {phase: move.Releasing, facts: move.Facts{Source: with(saved, func(s *flink.Status) { s.RecordedRestart = 4 })}, want: move.Releasing},
		"without its state":              {phase: move.Releasing, facts: move.Facts{Source: with(saved, func(s *flink.Status) { s.Snapshot.Path = "" })}, want: move.Undoing, why: "without a snapshot"},
		"the source has lost its record": {phase: move.Releasing, facts: move.Facts{Source: forgot}, want: move.Undoing, why: "lost its record"},
		"also before it is to stop":      {phase: move.Preparing, facts: move.Facts{Source: forgot, Target: flink.Status{Check: ready}}, want: move.Undoing, why: "lost its record"},
		"it may have run elsewhere":      {phase: move.Releasing, facts: move.Facts{Source: saved, MayHaveRunElsewhere: true}, want: move.Undoing, why: "move it again"},
		"the source does not stop":       {phase: move.Releasing, after: time.Hour, want: move.Undoing, why: "did not stop"},
		"the job runs at the target":     {phase: move.Starting, facts: move.Facts{Target: runs}, want: move.Tidying},
		"where it came from is not sure": {phase: move.Starting, facts: move.Facts{Target: with(runs, func(s *flink.Status) { s.Restored.Proven = false })}, want: move.Starting},
		"the job fails at the target":    {phase: move.Starting, facts: move.Facts{Target: flink.Status{State: flink.Failed, Term: 4, Message: "no"}}, want: move.Returning, why: "no"},
		"the target has stopped it":      {phase: move.Returning, facts: move.Facts{Target: stopped}, want: move.Undoing},
		"it stood by before":             {phase: move.Returning, facts: move.Facts{Target: with(stopped, func(s *flink.Status) { s.RecordedRestart = 5 })}, after: 24 * time.Hour, want: move.Returning},
		"the source has forgotten it":    {phase: move.Tidying, facts: move.Facts{SourceGone: true}, want: move.Moved},
		"the target has forgotten it":    {phase: move.Undoing, facts: move.Facts{TargetGone: true}, want: move.Failed},
		"it is over":                     {phase: move.Moved, canceled: true, want: move.Moved},
	} {
		m := move.Move{ID: "1", Term: 3, Phase: c.phase, Since: now, SourceRestart: 5, TargetRestart: 6, Canceled: c.canceled}
		c.facts.Now, c.facts.Stateful = now.Add(c.after), true
		got, _ := move.Next(m, c.facts)
		if got.Phase != c.want || !strings.Contains(got.Why, c.why) {
			t.Errorf("%s: %s %q, want %s %q", name, got.Phase, got.Why, c.want, c.why)
		}
	}
}

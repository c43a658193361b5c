package move_test

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

// TestStoredMovesGoOn takes moves of each kind and phase, as a released hub has saved them, to their end.
func TestStoredMovesGoOn(t *testing.T) {
	text, err := os.ReadFile("testdata/released.json")
	if err != nil {
		t.Fatal(err)
	}
	var all map[string]move.Move
	if err := json.Unmarshal(text, &all); err != nil || len(all) == 0 {
		t.Fatalf("%d moves: %v", len(all), err)
	}
	for name, m := range all {
		if same, changed := move.Next(m, move.Facts{Now: m.Since, Stateful: true}); changed || !reflect.DeepEqual(same, m) {
			t.Errorf("%s: without news it changes from\n%+v to\n%+v", name, m, same)
		}
		want := move.Moved
		if m.Kind == move.Trial || m.Phase == move.Returning || m.Phase == move.Undoing {
			want = move.Failed
		}
		for range 4 {
			m, _ = move.Next(m, allGoesWell(m))
		}
		if m.Phase != want {
			t.Errorf("%s ends at %s, want %s: %s", name, m.Phase, want, m.Why)
		}
	}
}

func allGoesWell(m move.Move) move.Facts {
	part := flink.Stored{Path: m.Snapshot}
	_, part.Name, _ = flink.PartOf(m.Snapshot)
	f := marks(m, flink.LifeSign{State: flink.BeatRunning, Storage: flink.StorageSame}, part)
	f.Now, f.SourceGone, f.TargetGone = m.Since.Add(2*time.Hour), true, true
	f.Source = flink.Status{State: flink.Suspended, Term: m.Term, RecordedRestart: m.SourceRestart, Snapshot: flink.Snapshot{Path: m.Snapshot}}
	f.Target.Term, f.Target.RecordedRestart, f.Target.State, f.Target.Restored.Proven = m.ArrivalTerm(), m.TargetRestart, flink.Running, true
	if m.Phase == move.Returning {
		f.Target.State = flink.Suspended
	}
	return f
}

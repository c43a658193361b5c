package move_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

const below = "s3://b/default/j"

// lost is a job that was in its third term when its cluster was lost.
func lost(heard string) move.Move {
	return move.Begin(move.Move{ID: "1", Kind: move.Rescue, From: "a", To: "b", Term: 3, Arrival: 5, Below: below, Snapshot: heard}, now)
}

// finds is what the target says when it can run the job and has looked into the state storage.
func finds(id string, stored ...flink.Stored) move.Facts {
	return move.Facts{
		Stateful: true, Now: now.Add(time.Minute),
		Target: flink.Status{Check: flink.Check{ID: id, Done: true, Passed: true}, Inventory: flink.Inventory{Copied: []string{id}, Stored: stored}},
	}
}

func TestALostJobContinuesFromTheNewestSnapshotOfItsLastTerm(t *testing.T) {
	chk := func(name string, minute int) flink.Stored {
		return flink.Stored{Name: name, Path: below + "/" + name + "/chk", At: now.Add(time.Duration(minute) * time.Minute)}
	}
	unfinished := chk("t3/r8", 9)
	unfinished.Path = ""
	for name, c := range map[string]struct {
		heard  string
		stored []flink.Stored
		want   string // empty: it does not start
		why    string
	}{
		"newer than what was heard":                     {heard: below + "/t3/r1/chk-1", stored: []flink.Stored{chk("t3/r1", 1), chk("t3/r2", 2), unfinished}, want: below + "/t3/r2/chk"},
		"a savepoint counts too":                        {heard: below + "/t3/r1/chk-1", stored: []flink.Stored{chk("savepoints/t3-r1-0", 2)}, want: below + "/savepoints/t3-r1-0/chk"},
		"what an earlier cluster still writes does not": {heard: below + "/t3/r1/chk-1", stored: []flink.Stored{chk("t1/r1", 5), chk("t3/r1", 1)}, want: below + "/t3/r1/chk"},
		"the term had none yet":                         {heard: below + "/savepoints/t2-r1-0/sp", stored: []flink.Stored{chk("savepoints/t2-r1-0", 0)}, want: below + "/savepoints/t2-r1-0/sp"},
		"the term began elsewhere":                      {heard: "s3://other/sp", want: "s3://other/sp"},
		"another storage":                               {heard: below + "/t3/r1/chk-1", why: "does not have the job's newest snapshot"},
	} {
		got, changed := move.Next(lost(c.heard), finds("1", c.stored...))
		if c.want == "" {
			if got.Phase != move.Preparing || !strings.Contains(got.Why, c.why) || !changed {
				t.Errorf("%s: %s %q", name, got.Phase, got.Why)
			}
			continue
		}
		if got.Phase != move.Starting || got.Snapshot != c.want {
			t.Errorf("%s: %s from %q, want %q", name, got.Phase, got.Snapshot, c.want)
		}
	}
}

// The job runs nowhere: what stands against the target may pass.
func TestATargetIsAskedAgainForALostJob(t *testing.T) {
	m := lost("")
	no := move.Facts{Now: now.Add(time.Second), Target: flink.Status{Check: flink.Check{ID: "1", Done: true, Message: "no room"}}}
	m, changed := move.Next(m, no)
	if !changed || m.Phase != move.Preparing || m.Why != "no room" || m.Request() != "1" {
		t.Fatalf("%+v", m)
	}
	no.Now = now.Add(time.Hour)
	if m, _ = move.Next(m, no); m.Request() != "1-1" {
		t.Errorf("it asks for %s", m.Request())
	}
	if m, changed = move.Next(m, no); changed {
		t.Errorf("the old answer is taken for a new one: %+v", m)
	}
	m.Canceled = true
	if m, _ = move.Next(m, no); m.Phase != move.Undoing {
		t.Errorf("canceled, and at %s", m.Phase)
	}
}

// A cluster that was only cut off goes on deleting old checkpoints.
func TestASnapshotThatIsGoneIsLookedForAgain(t *testing.T) {
	first := flink.Stored{Name: "t3/r1", Path: below + "/t3/r1/chk-1", At: now}
	m, _ := move.Next(lost(""), finds("1", first))
	failed := move.Facts{Stateful: true, Now: now, Target: flink.Status{State: flink.Failed, Term: 5, Message: "it is gone"}}
	m, _ = move.Next(m, failed)
	if m.Phase != move.Preparing || m.ArrivalTerm() != 6 || m.Request() == "1" {
		t.Fatalf("%+v", m)
	}
	same, _ := move.Next(m, finds(m.Request(), first))
	if same.Phase != move.Preparing || same.Why != "it is gone" {
		t.Errorf("it starts once more from what it could not start from: %+v", same)
	}
	next := first
	next.Path, next.At = below+"/t3/r1/chk-2", now.Add(time.Second)
	if m, _ = move.Next(m, finds(m.Request(), next)); m.Phase != move.Starting || m.Snapshot != next.Path {
		t.Errorf("%+v", m)
	}
	up := flink.Status{State: flink.Running, Term: 6, Restored: flink.RestoredStatus{Proven: true}}
	if m, _ = move.Next(m, move.Facts{Now: now, Target: up}); m.Phase != move.Moved {
		t.Errorf("it runs, and the move is at %s", m.Phase)
	}
}

func TestATrialEndsWhereTheJobWouldStop(t *testing.T) {
	m := move.Begin(move.Move{ID: "1", Kind: move.Trial, Term: 3, Arrival: 4}, now)
	m, _ = move.Next(m, finds("1"))
	if m.Phase != move.Undoing || !m.Ready || m.Why != "" {
		t.Errorf("%+v", m)
	}
	if m, _ = move.Next(m, move.Facts{TargetGone: true}); !m.Over() {
		t.Errorf("%+v", m)
	}
}

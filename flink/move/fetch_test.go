package move_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// withLargeState is a world in which cluster a runs a job whose state can switch at a checkpoint.
func withLargeState() move.World {
	w := starting("", flink.Status{})
	w.Job.Move, w.Job.Holder.ClusterUID, w.Job.Holder.Term = nil, "a", 1
	agent := move.Agent{Known: true, Fallbacks: true}
	w.Clusters = map[string]move.Cluster{"a": {HasOrder: true, Agent: agent}, "b": {Agent: agent}}
	reports(w, "a", flink.Status{
		State: flink.Running, Term: 1, Run: 1, Snapshot: flink.Snapshot{Path: checkpointOf("t1/r1", "8").Path, Kind: flink.KindCheckpoint},
		Files: flink.StateFiles{Bytes: 1 << 30}, Fence: flink.Fence{On: true, SinksChecked: true},
	})
	return w
}

func reports(w move.World, cluster string, st flink.Status) {
	c := w.Clusters[cluster]
	c.HasOrder, c.Report = true, move.Report{Term: st.Term, Status: st, LastWords: st}
	w.Clusters[cluster] = c
}

// annotationsAfter carries out an event, which must write one order to a cluster.
func annotationsAfter(t *testing.T, w *move.World, e move.Event, cluster string) map[string]string {
	t.Helper()
	writes, _ := move.Decide(*w, e)
	if len(writes.Orders) != 1 || writes.Orders[0].To.ClusterUID != cluster || len(writes.Job.Annotations) > 0 {
		t.Fatalf("%T writes %+v, want one order to %s and no annotation of the job", e, writes, cluster)
	}
	w.Job = writes.Job
	return writes.Orders[0].Job.Annotations
}

func TestAMoveSwitchesAtACheckpointOnlyAsFarAsBothClustersHaveSaidSo(t *testing.T) {
	last := flink.Snapshot{Path: checkpointOf("t1/r1", "9").Path, Kind: flink.KindCheckpoint}
	for _, agrees := range []bool{true, false} {
		w := withLargeState()
		if annotationsAfter(t, &w, move.Depart{To: "b"}, "b")[flink.FetchAnnotation] == "" {
			t.Fatal("the target is not told to fetch")
		}
		m := w.Job.Move
		reports(w, "b", flink.Status{Term: m.Arrival, Check: flink.Check{ID: m.ID, Done: true, Passed: true, Fetched: agrees}})
		if told := annotationsAfter(t, &w, move.Advance{}, "a")[flink.FetchAnnotation] != ""; told != agrees {
			t.Errorf("the target has fetched: %t; the source may stop at a checkpoint: %t", agrees, told)
		}
		stopped := flink.Status{State: flink.Suspended, Term: 1, Run: 1, RecordedRestart: m.SourceRestart, Snapshot: last}
		if agrees {
			stopped.State, stopped.Situation, stopped.Files.Final = flink.Suspending, string(plan.OldRunNotEnded), true
		}
		reports(w, "a", stopped)
		if borrows := annotationsAfter(t, &w, move.Advance{}, "b")[flink.BorrowAnnotation] == last.Path; borrows != agrees {
			t.Errorf("the source says that its checkpoint is final: %t; the target may borrow: %t", agrees, borrows)
		}
	}
}

func TestNothingIsFetchedForAFailoverOrAnEdit(t *testing.T) {
	edited := withLargeState().Job.Spec
	edited.Parallelism = 7
	for _, e := range []move.Event{move.FailOver{To: "b"}, move.Depart{To: "b", Spec: &edited}} {
		w := withLargeState()
		if got := annotationsAfter(t, &w, e, "b"); got[flink.FetchAnnotation] != "" {
			t.Errorf("%T: %v", e, got)
		}
	}
}

func TestTheSourceOfAMoveWritesAFormatThatTheTargetReads(t *testing.T) {
	for found, want := range map[flink.SwitchObstacle][2]string{
		"":                       {"true", ""},
		flink.SwitchUncompared:   {"", ""},
		flink.SwitchTimersToHeap: {"", "TimersToHeap"},
	} {
		w := withLargeState()
		w.Job.Spec.FlinkConfiguration = map[string]string{"state.backend.type": "rocksdb"}
		annotationsAfter(t, &w, move.Depart{To: "b"}, "b")
		reports(w, "b", flink.Status{Term: w.Job.Move.Arrival, Check: flink.Check{ID: w.Job.Move.ID, Done: true, Passed: true, OtherFormat: found}})
		told := annotationsAfter(t, &w, move.Advance{}, "a")
		if got := [2]string{told[flink.NativeSavepointAnnotation], told[flink.CanonicalSavepointAnnotation]}; got != want {
			t.Errorf("the target has found %q: native and canonical are %q, want %q", found, got, want)
		}
	}
}

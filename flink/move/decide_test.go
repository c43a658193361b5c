package move_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

// starting is a world in which cluster b was told to start a job from a savepoint, and a person has canceled the move.
func starting(savepoint string, said flink.Status) move.World {
	m := move.Move{ID: "1", From: "a", To: "b", Term: 1, Arrival: 2, Phase: move.Starting, Since: now, Snapshot: savepoint, Canceled: true}
	m.SourceRestart, m.TargetRestart = 1, 2
	job := flink.Job{UID: "j", Generation: 2, Restart: 2, RestartFrom: savepoint, Spec: flink.Spec{UpgradeMode: flink.UpgradeSavepoint}}
	return move.World{
		Job: move.Job{Job: job, Holder: flink.Assignment{JobUID: "j", ClusterUID: "b", Term: 2}, Move: &m}, Now: now,
		Clusters: map[string]move.Cluster{
			"a": {HasOrder: true},
			"b": {HasOrder: true, Agent: move.Agent{Known: true, Offers: true}, Report: move.Report{Term: 2, Status: said, LastWords: said}},
		},
		History: func(j flink.Job) fallback.History { return func(int32) (flink.Spec, bool) { return j.Spec, true } },
	}
}

func TestAnOrderToStopDoesNotNameTheSnapshotThatTheJobCameWith(t *testing.T) {
	const savepoint = below + "/savepoints/t1-r1-0/sp"
	for kept, said := range map[string]flink.Status{savepoint: {}, "": {Run: 1, Snapshot: flink.Snapshot{Path: checkpointOf("t2/r1", "8").Path}}} {
		writes, changed := move.Decide(starting(savepoint, said), move.Advance{})
		if !changed || writes.Job.Move.Phase != move.Returning || len(writes.Orders) != 1 {
			t.Fatalf("%+v", writes)
		}
		if o := writes.Orders[0].Job; o.RestartFrom != "" || o.Annotations[move.ArrivedAnnotation] != kept {
			t.Errorf("after a report of run %d it names %q, and keeps %v for a restore; want %q", said.Run, o.RestartFrom, o.Annotations, kept)
		}
	}
}

func TestAnUndeletedJobThatHasNotRunLeavesWithItsSnapshot(t *testing.T) {
	const savepoint = "s3://b/deleted/savepoints/t1-r1-0/sp"
	for _, e := range []move.Event{move.Depart{To: "a"}, move.FailOver{To: "a"}} {
		w := starting(savepoint, flink.Status{State: flink.Suspended})
		w.Job.Move, w.Job.Holder.Term = nil, 1
		if writes, _ := move.Decide(w, e); writes.Job.Move.Snapshot != savepoint {
			t.Errorf("%T: it leaves with %q", e, writes.Job.Move.Snapshot)
		}
	}
}

func TestALostClusterIsToldThatItsRestartHasEnded(t *testing.T) {
	newest, named := "", below+"/savepoints/t1-r1-0/sp"
	for name, e := range map[string]move.Correct{"withdraw": {}, "restart": {From: &newest}, "restart --from": {From: &named}} {
		w := starting("", flink.Status{})
		empty := history.NewStart(w.Job.Restart, flink.FromNothing, flink.IntentByPerson)
		w.Job.Move, w.Job.RestartFrom, w.Job.History = nil, empty.From, history.With(flink.History{}, empty)
		begun, _ := move.Decide(w, move.FailOver{To: "a"})
		if w.Job = begun.Job; e.From == nil {
			w.Job.History = history.Close(w.Job.History, empty, flink.IntentWithdrawn, now)
		}
		writes, _ := move.Decide(w, e)
		i := slices.IndexFunc(writes.Orders, func(o move.Order) bool { return o.To.ClusterUID == "b" })
		if i < 0 {
			t.Errorf("after a %s, the lost cluster still has the order to start without state", name)
			continue
		}
		if o := writes.Orders[i].Job; o.RestartFrom != "" || history.OpenIn(o.History).Restart.IsOpen() || !history.Find(o.History, empty.ID).HasEnded() {
			t.Errorf("after a %s, the lost cluster is told to start from %q, with %+v", name, o.RestartFrom, o.History.Intents)
		}
	}
}

func TestDecideChangesNoArgument(t *testing.T) {
	events := []move.Event{move.Advance{}, move.Cancel{}, move.FailOver{To: "a"}, move.StartCheck{To: "a"}, move.Delete{}, move.Restarted{Named: true}}
	for _, e := range events {
		w := starting("s3://b/sp", flink.Status{})
		text := func() string {
			all, err := json.Marshal([]any{w.Job, w.Clusters})
			if err != nil {
				t.Fatal(err)
			}
			return string(all)
		}
		before := text()
		if _, changed := move.Decide(w, e); !changed || text() != before {
			t.Errorf("%T: changed=%t, and the world went from\n%s to\n%s", e, changed, before, text())
		}
	}
}

func TestAChoiceIsRepeatedOnlyIfTheTargetCannotHaveSavedUnseen(t *testing.T) {
	const chosen = "s3://b/sp"
	for name, c := range map[string]struct {
		below        string
		reportedTerm int32
		want         string
	}{
		"the target has not confirmed the order after its failed start": {reportedTerm: 2},
		"it has confirmed that":                   {reportedTerm: 3, want: chosen},
		"a list of the job's directory will tell": {below: below, reportedTerm: 2, want: chosen},
	} {
		w := starting("", flink.Status{})
		w.Job.Move = &move.Move{
			ID: "1", Kind: move.Rescue, From: "a", To: "b", Term: 1, Arrival: 3, Phase: move.Preparing, Since: now,
			Below: c.below, Chosen: chosen, ChoiceGivenIn: 2, TargetRestart: 2,
		}
		w.Job.History = history.With(flink.History{}, history.NewStart(2, chosen, flink.IntentByPerson))
		w.Clusters["b"] = move.Cluster{HasOrder: true, Report: move.Report{Term: c.reportedTerm}}
		writes, _ := move.Decide(w, move.Correct{To: "c"})
		if got := writes.Job.Move.Chosen; got != c.want {
			t.Errorf("%s: the next target starts from %q, want %q", name, got, c.want)
		}
	}
}

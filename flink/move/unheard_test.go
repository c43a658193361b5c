package move_test

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func program(class string) flink.Spec {
	return flink.Spec{UpgradeMode: flink.UpgradeSavepoint, Jar: flink.Jar{EntryClass: class}}
}

// unheardEdits is a world in which cluster b was told to start a job whose generation 1 had the state when cluster a was last heard.
// Each class is that of one generation, and the last is the job's spec.
func unheardEdits(classes ...string) move.World {
	w := starting(checkpointOf("t1/r2", "8").Path, flink.Status{})
	w.Job.Move.Kind, w.Job.Move.Canceled, w.Job.Move.Ready = move.Rescue, false, true
	w.Job.Generation, w.Job.Spec = int32(len(classes)), program(classes[len(classes)-1])
	w.Job.Fallback = flink.Fallback{Running: &flink.Version{Generation: 1, Spec: program(classes[0])}, Resume: true}
	w.History = func(flink.Job) fallback.History {
		return func(generation int32) (flink.Spec, bool) {
			spec := program(classes[min(max(int(generation), 1), len(classes))-1])
			spec.AllowNonRestoredState = true
			return spec, true
		}
	}
	return w
}

// failsToStart has the target report a failed start, and returns the world after the hub has answered. An empty reason is not given yet.
func failsToStart(w move.World, reason string) move.World {
	w.Job.Move = new(*w.Job.Move)
	w.Job.Move.Phase = move.Starting
	said := flink.Status{State: flink.Failed, Situation: "StartImpossible", RecordedRestart: w.Job.Move.TargetRestart}
	if reason != "" {
		said.Conditions = []flink.Condition{{Type: flink.ConditionStalled, Status: flink.True, Reason: reason}}
	}
	w.Clusters["b"] = move.Cluster{HasOrder: true, Report: move.Report{Term: w.Job.Move.Arrival, Status: said}}
	if writes, changed := move.Decide(w, move.Advance{}); changed {
		w.Job = writes.Job
	}
	return w
}

func startsFirst(w move.World) string { return w.Job.Fallback.Running.Spec.Jar.EntryClass }

func TestAFailoverTriesEachUnheardVersionOnceAndWithoutConsent(t *testing.T) {
	w := unheardEdits("Heard", "Refused", "Refused", "Second", "Heard", "Second", "Third", "Last", "Last")
	w.Job.History.Versions = []flink.Verdict{
		{Generation: 2, Kind: flink.VersionRefused},
		{Generation: 4, Kind: flink.VersionRefused},
		{Generation: 4, Restart: 1, Kind: flink.VersionRan},
	}
	var tried []string
	for range 3 {
		w = failsToStart(w, "CannotReturn")
		tried = append(tried, startsFirst(w))
		if w.Job.Fallback.Running.Spec.AllowNonRestoredState {
			t.Errorf("%s may drop state", startsFirst(w))
		}
	}
	if want := []string{"Second", "Third", "Heard"}; !slices.Equal(tried, want) || w.Job.Move.Unusable == "" {
		t.Errorf("the orders name %v, and %q is unusable; want %v, and a failover that waits", tried, w.Job.Move.Unusable, want)
	}
}

func TestAnUnheardVersionIsTriedOnlyForTheSakeOfTheState(t *testing.T) {
	for reason, want := range map[string]move.Phase{"SnapshotMissing": move.Preparing, "StartFailed": move.Preparing, "": move.Starting} {
		if w := failsToStart(unheardEdits("Heard", "Unheard", "Last"), reason); startsFirst(w) != "Heard" || w.Job.Move.Phase != want {
			t.Errorf("after the reason %q, %s starts first in phase %s; want Heard in %s", reason, startsFirst(w), w.Job.Move.Phase, want)
		}
	}
}

func TestAPersonEndsTheTryOfAnUnheardVersion(t *testing.T) {
	for name, e := range map[string]move.Correct{"restart --from": {From: new("s3://b/sp")}, "apply": {Spec: new(program("Corrected"))}} {
		w := failsToStart(unheardEdits("Heard", "Unheard", "Last"), "StateLost")
		tried := startsFirst(w)
		writes, _ := move.Decide(w, e)
		if w.Job = writes.Job; tried != "Unheard" || startsFirst(w) != "Heard" {
			t.Errorf("%s starts first before %s, and %s after it; want Unheard and Heard", tried, name, startsFirst(w))
		}
	}
}

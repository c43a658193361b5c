package plan

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

func TestSkipsStayOnEachOlderSnapshotButTheWayBack(t *testing.T) {
	const before, older = "s3://b/before", "s3://b/older"
	var p ledger
	run := &RunRecord{Run: flink.Run{UID: "u", Term: 1, Run: 2}, Intended: before}
	run.Spec.StateStorage.Root = "s3://b"
	keepsSkips := func(snapshot string) bool { return p.withSeek(flink.Program{}, snapshot).KeepsSkipsOf != "" }

	p.noteSavedSeek(run)
	if keepsSkips(older) {
		t.Error("a job that has skipped nothing is told of skips")
	}

	run.Intents.Start = flink.IntentID{Restart: 1}
	p.m.History = history.With(p.m.History, flink.Intent{ID: run.Intents.Start, Kind: flink.IntentSeek, Seek: flink.Seek{Skips: "eu/pay:0:3"}})
	if keepsSkips(older) {
		t.Error("the skips of a run that has not saved stay, although its request can be withdrawn")
	}

	p.noteSavedSeek(run)
	if !keepsSkips(older) || !keepsSkips("") || !keepsSkips(before) {
		t.Error("a rollback or a start without state forgets the skips")
	}

	p.m.History = history.With(p.m.History, history.NewStart(2, before, flink.IntentByPerson))
	if keepsSkips(before) {
		t.Error("the way back does not undo the skip")
	}
}

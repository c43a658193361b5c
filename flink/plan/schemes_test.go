package plan

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

func TestALaunchNamesTheStorageOfItsSnapshot(t *testing.T) {
	const path = "gs://old/savepoint"
	var none facts
	for name, p := range map[string]*facts{
		"restart --from": {m: Memory{Versions: Versions{History: history.With(flink.History{}, history.NewStart(1, path, flink.IntentByPerson))}}},
		"newest":         {m: Memory{Snapshot: flink.Snapshot{Path: path}}},
		"another root":   {m: Memory{Current: &RunRecord{Spec: flink.Spec{StateStorage: flink.StateStorage{Root: path}}}}},
		"move":           {order: flink.Order{Requests: []flink.Request{{Verb: flink.StandBy, Target: path, NotAfter: none.now.Add(quick)}}}},
	} {
		if got := p.launchOf(&RunRecord{}).Schemes; !slices.Equal(got, []string{"gs"}) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

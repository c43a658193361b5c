package plan

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestALaunchNamesTheStorageOfItsSnapshot(t *testing.T) {
	const path = "gs://old/savepoint"
	var none facts
	for name, p := range map[string]*facts{
		"restart --from": {order: flink.Order{Restart: 1, RestartFrom: path}},
		"newest":         {m: Memory{Snapshot: flink.Snapshot{Path: path}}},
		"another root":   {m: Memory{Current: &RunRecord{Spec: flink.Spec{StateStorage: flink.StateStorage{Root: path}}}}},
		"move":           {order: flink.Order{Requests: []flink.Request{{Verb: flink.StandBy, Target: path, NotAfter: none.now.Add(quick)}}}},
	} {
		if got := p.launchOf(&RunRecord{}).Schemes; !slices.Equal(got, []string{"gs"}) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

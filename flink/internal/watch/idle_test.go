package watch

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestIdleStateIsNamedByWhatIsKnown(t *testing.T) {
	for want, operator := range map[string]flink.IdleOperator{
		"Map no longer names its state basket. ":                       {Name: "Map", States: "basket", Abandoned: true},
		"Map no longer names its state basket, and cart started empty": {Name: "Map", States: "basket", Added: "cart", Abandoned: true},
		"in Map, the new state cart started empty beside basket":       {Name: "Map", States: "basket", Added: "cart"},
	} {
		var w Idle
		w.Note(&flink.IdleState{Operators: []flink.IdleOperator{operator}}, 1)
		w.Note(&flink.IdleState{}, 2)
		if got := w.Words(); !strings.Contains(got, want) {
			t.Errorf("the message ends with %q, want %q in it", got, want)
		}
	}
}

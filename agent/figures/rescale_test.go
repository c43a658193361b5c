package figures

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARescaleIsNoRestart(t *testing.T) {
	var m meter
	for _, look := range []struct {
		what     string
		counted  float64
		rescales int32
		want     float64
	}{
		{"a failure", 1, 0, 1},
		{"a rescale is asked for", 1, 1, 1},
		{"Flink counts it", 2, 1, 1},
		{"no answer", -1, 1, -1},
		{"another failure", 3, 1, 2},
		{"another JobManager", 0, 1, 0},
	} {
		got := m.failures(look.counted, look.rescales)
		if got != look.want {
			t.Errorf("%s: %v restarts, want %v", look.what, got, look.want)
		}
		m.next(flink.Figures{Restarts: got}, flink.Counted{})
	}
}

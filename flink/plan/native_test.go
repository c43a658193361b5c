package plan

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestASavepointIsNativeOnlyIfItsReaderIsKnown(t *testing.T) {
	move := func(o *flink.Order) {
		o.Spec.State, o.Annotations = flink.StateSuspended, map[string]string{flink.NativeSavepointAnnotation: "true"}
	}
	for name, tt := range map[string]struct {
		change func(*flink.Order)
		native bool
	}{
		"rescale":         {func(o *flink.Order) { o.Spec.Parallelism = 2 }, true},
		"move":            {move, true},
		"another backend": {func(o *flink.Order) { o.Spec.FlinkConfiguration = nil }, false},
		"another Flink":   {func(o *flink.Order) { o.Spec.FlinkVersion = "2.3" }, false},
		"cold switch":     {func(o *flink.Order) { o.Spec.Switch = flink.SwitchCold }, false},
		"suspend":         {func(o *flink.Order) { o.Spec.State = flink.StateSuspended }, false},
		"delete":          {func(o *flink.Order) { o.Deleted = true }, false},
	} {
		var run RunRecord
		run.Spec = flink.Default(flink.Spec{FlinkVersion: "2.2", FlinkConfiguration: map[string]string{"state.backend.type": "rocksdb"}})
		p := facts{order: flink.Order{Spec: run.Spec.Clone()}}
		tt.change(&p.order)
		if got := p.stopAction(&run); got != (StopJob{JobID: run.Run.JobID(), Native: tt.native}) {
			t.Errorf("%s: %+v, want native %v", name, got, tt.native)
		}
	}
}

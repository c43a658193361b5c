package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// FiguresToProto writes figures.
func FiguresToProto(f flink.Figures) *flinkv1.Figures {
	return flinkv1.Figures_builder{
		At: stamp(f.At), Records: f.Records, Lag: f.Lag, Busy: f.Busy, BackPressure: f.BackPressure, Heap: f.Heap, Cpu: f.CPU,
		CheckpointTook: f.CheckpointTook, CheckpointBytes: f.CheckpointBytes, Restarts: f.Restarts,
		LagSeconds: &f.LagSeconds, LagAtLeast: f.LagAtLeast,
	}.Build()
}

// FiguresFromProto reads figures.
func FiguresFromProto(p *flinkv1.Figures) flink.Figures {
	f := flink.Figures{
		At: moment(p.GetAt()), Records: p.GetRecords(), Lag: p.GetLag(), Busy: p.GetBusy(), BackPressure: p.GetBackPressure(),
		Heap: p.GetHeap(), CPU: p.GetCpu(), CheckpointTook: p.GetCheckpointTook(), CheckpointBytes: p.GetCheckpointBytes(), Restarts: p.GetRestarts(),
		LagSeconds: p.GetLagSeconds(), LagAtLeast: p.GetLagAtLeast(),
	}
	if !p.HasLagSeconds() { // an older agent cannot tell whether a source counts all that waits
		f.LagSeconds, f.LagAtLeast = -1, f.Lag > 0
	}

	return f
}

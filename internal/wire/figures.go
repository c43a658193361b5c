package wire

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// FiguresToProto writes figures.
func FiguresToProto(f flink.Figures) *flinkv1.Figures {
	return flinkv1.Figures_builder{
		At: stamp(f.At), Records: f.Records, Lag: f.Lag, Busy: f.Busy, BackPressure: f.BackPressure, Heap: f.Heap, Cpu: f.CPU,
		CheckpointTook: f.CheckpointTook, CheckpointBytes: f.CheckpointBytes, Restarts: f.Restarts,
		LagSeconds: &f.LagSeconds, LagAtLeast: f.LagAtLeast, UsedCores: f.UsedCores,
	}.Build()
}

// FiguresFromProto reads figures.
func FiguresFromProto(p *flinkv1.Figures) flink.Figures {
	f := flink.Figures{
		At: moment(p.GetAt()), Records: p.GetRecords(), Lag: p.GetLag(), Busy: p.GetBusy(), BackPressure: p.GetBackPressure(),
		Heap: p.GetHeap(), CPU: p.GetCpu(), CheckpointTook: p.GetCheckpointTook(), CheckpointBytes: p.GetCheckpointBytes(), Restarts: p.GetRestarts(),
		LagSeconds: p.GetLagSeconds(), LagAtLeast: p.GetLagAtLeast(), WatermarkDelay: -1, LateRows: -1, UsedCores: p.GetUsedCores(),
	}
	if !p.HasLagSeconds() { // an older agent cannot tell whether a source counts all that waits
		f.LagSeconds, f.LagAtLeast = -1, f.Lag > 0
	}

	return f
}

// EventTimeToProto has an entry for each of the figures, or none if the job has no event time.
func EventTimeToProto(all []flink.Figures) (out []*flinkv1.EventTimeFigures) {
	if !slices.ContainsFunc(all, func(f flink.Figures) bool { return f.WatermarkDelay >= 0 || f.LateRows >= 0 }) {
		return nil
	}
	for _, f := range all {
		out = append(out, flinkv1.EventTimeFigures_builder{WatermarkDelay: float32(f.WatermarkDelay), LateRows: float32(f.LateRows)}.Build())
	}

	return out
}

// AllFiguresFromProto reads figures with the entries of EventTimeToProto.
func AllFiguresFromProto(all []*flinkv1.Figures, eventTime []*flinkv1.EventTimeFigures) (out []flink.Figures) {
	for i, p := range all {
		f := FiguresFromProto(p)
		if i < len(eventTime) {
			f.WatermarkDelay, f.LateRows = float64(eventTime[i].GetWatermarkDelay()), float64(eventTime[i].GetLateRows())
		}
		out = append(out, f)
	}

	return out
}

// CostToProto writes what a job takes.
func CostToProto(c flink.Cost) *flinkv1.Cost {
	return flinkv1.Cost_builder{ReservedCores: c.Cores, ReservedMemoryBytes: int64(c.MemoryBytes), StoredBytes: c.StoredBytes}.Build()
}

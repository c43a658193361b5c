package wire

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// FindingsToProto converts findings.
func FindingsToProto(all []flink.Finding) (out []*flinkv1.Finding) {
	for _, f := range all {
		out = append(out, flinkv1.Finding_builder{
			Kind: string(f.Kind), Cause: f.Cause, Since: stamp(f.Since), Vertex: f.Vertex, Operator: f.Operator, Table: f.Table, Line: f.Line,
			Partitions: f.Partitions, Count: f.Count, Of: f.Of, Watermark: stamp(f.Watermark), Silenced: f.Silenced, Origin: f.Origin,
			Publication: f.Publication,
		}.Build())
	}
	return out
}

func findingsFromProto(all []*flinkv1.Finding) (out []flink.Finding) {
	for _, f := range all[:min(len(all), flink.MaxFindings)] {
		out = append(out, flink.Finding{
			Kind: flink.FindingKind(f.GetKind()), Cause: f.GetCause(), Since: moment(f.GetSince()), Vertex: f.GetVertex(), Operator: f.GetOperator(),
			Table: f.GetTable(), Line: f.GetLine(), Partitions: f.GetPartitions(), Count: amount(f.GetCount()), Of: amount(f.GetOf()),
			Watermark: moment(f.GetWatermark()), Silenced: f.GetSilenced(), Origin: f.GetOrigin(), Publication: f.GetPublication(),
		})
	}
	return out
}

func sourcesToProto(all []flink.Source) (out []*flinkv1.Source) {
	for _, s := range all[:min(len(all), flink.MaxSources)] {
		out = append(out, flinkv1.Source_builder{
			Topic: s.Topic, RetentionSeconds: s.Retention.Seconds(), Slot: s.Slot, IsTable: s.IsTable, MostSnapshots: s.MostSnapshots,
		}.Build())
	}
	return out
}

func sourcesFromProto(all []*flinkv1.Source) (out []flink.Source) {
	for _, s := range all[:min(len(all), flink.MaxSources)] {
		retention := time.Duration(amount(s.GetRetentionSeconds() * float64(time.Second)))
		out = append(out, flink.Source{
			Topic: s.GetTopic(), Retention: retention, Slot: s.GetSlot(), IsTable: s.GetIsTable(), MostSnapshots: s.GetMostSnapshots(),
		})
	}
	return out
}

func slotsToProto(all flink.Slots) (out []*flinkv1.Slot) {
	for _, s := range all {
		out = append(out, flinkv1.Slot_builder{Name: s.Name, Database: s.Database, Table: s.Table, LeftAt: stamp(s.LeftAt)}.Build())
	}
	return out
}

func slotsFromProto(all []*flinkv1.Slot) (out flink.Slots) {
	for _, s := range all[:min(len(all), flink.MaxReplicationSlots)] {
		out = append(out, flink.Slot{Name: s.GetName(), Database: s.GetDatabase(), Table: s.GetTable(), LeftAt: moment(s.GetLeftAt())})
	}
	return out
}

// amount is 0 for a number that the hub could not save as JSON.
func amount(n float64) float64 {
	if n >= 0 && n < 1<<62 {
		return n
	}
	return 0
}

func taskLimitToProto(l flink.TaskLimit) *flinkv1.TaskLimit {
	if l == (flink.TaskLimit{}) {
		return nil
	}
	return flinkv1.TaskLimit_builder{Tasks: l.Tasks, Table: l.Table}.Build()
}

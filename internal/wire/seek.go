package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// SeekToProto is nil for the zero Seek.
func SeekToProto(s flink.Seek) *flinkv1.Seek {
	if s == (flink.Seek{}) {
		return nil
	}
	return flinkv1.Seek_builder{Source: s.Source, To: s.To, Skip: s.Skips, Failing: s.Failing}.Build()
}

// SeekFromProto is the inverse of SeekToProto.
func SeekFromProto(p *flinkv1.Seek) flink.Seek {
	return flink.Seek{Source: p.GetSource(), To: p.GetTo(), Skips: p.GetSkip(), Failing: p.GetFailing()}
}

func inputsToProto(all []flink.InputPast) (out []*flinkv1.InputPast) {
	for _, i := range all[:min(len(all), flink.MaxInputPasts)] {
		out = append(out, flinkv1.InputPast_builder{
			Source: i.Source, Skipped: i.Skipped, Places: i.Places, Forgotten: i.Forgotten, Cut: i.Cut, MovedBack: i.MovedBack,
			BeganByOptions: i.BeganByOptions, BeganAfterRetention: i.BeganAfterRetention, HasUnknownStart: i.HasUnknownStart, More: i.More,
		}.Build())
	}
	return out
}

func inputsFromProto(all []*flinkv1.InputPast) (out []flink.InputPast) {
	for _, p := range all[:min(len(all), flink.MaxInputPasts)] {
		out = append(out, flink.InputPast{
			Source: p.GetSource(), Skipped: p.GetSkipped(), Places: p.GetPlaces(), Forgotten: p.GetForgotten(), Cut: p.GetCut(),
			MovedBack: p.GetMovedBack(), BeganByOptions: p.GetBeganByOptions(), BeganAfterRetention: p.GetBeganAfterRetention(),
			HasUnknownStart: p.GetHasUnknownStart(), More: p.GetMore(),
		})
	}
	return out
}

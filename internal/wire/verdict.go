package wire

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// stateVerdictToProto writes a verdict; nil: there is none.
func stateVerdictToProto(v *flink.StateVerdict) *flinkv1.StateVerdict {
	if v == nil {
		return nil
	}
	p := flinkv1.StateVerdict_builder{Outcome: string(v.Outcome), Omitted: int32(v.Omitted), Notes: list(v.Notes), ReplayNotes: list(v.ReplayNotes)}
	for _, part := range v.Parts {
		next := flinkv1.PartVerdict_builder{
			Name: part.Name, Lines: slices.Clone(part.Lines), Places: slices.Clone(part.Places), Removed: part.Removed, Outcome: string(part.Outcome), Results: part.Results,
			Changes: list(part.Changes), Effects: list(part.Effects),
		}
		for _, way := range part.Ways {
			next.Ways = append(next.Ways, flinkv1.WayVerdict_builder{State: way.State, Effect: way.Effect}.Build())
		}
		p.Parts = append(p.Parts, next.Build())
	}
	return p.Build()
}

// StateVerdictFromProto reads a verdict; nil: there is none.
func StateVerdictFromProto(p *flinkv1.StateVerdict) *flink.StateVerdict {
	if p == nil {
		return nil
	}
	v := &flink.StateVerdict{
		Outcome: flink.StateOutcome(p.GetOutcome()), Omitted: int(p.GetOmitted()), Notes: list(p.GetNotes()), ReplayNotes: list(p.GetReplayNotes()),
	}
	for _, part := range p.GetParts() {
		next := flink.PartVerdict{
			Name: part.GetName(), Lines: append([]int32(nil), part.GetLines()...), Places: part.GetPlaces(), Removed: part.GetRemoved(), Outcome: flink.StateOutcome(part.GetOutcome()),
			Results: part.GetResults(), Changes: list(part.GetChanges()), Effects: list(part.GetEffects()),
		}
		for _, way := range part.GetWays() {
			next.Ways = append(next.Ways, flink.WayVerdict{State: way.GetState(), Effect: way.GetEffect()})
		}
		v.Parts = append(v.Parts, next)
	}
	return v
}

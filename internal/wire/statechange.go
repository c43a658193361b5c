package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// StateChangeToProto writes spec.stateChange; nil: it is not set.
func StateChangeToProto(c flink.StateChange) *flinkv1.StateChange {
	if c == (flink.StateChange{}) {
		return nil
	}
	return flinkv1.StateChange_builder{Id: c.ID, State: c.State, Since: c.Since, LoseHistory: c.LoseHistory}.Build()
}

// StateChangeFromProto reads spec.stateChange.
func StateChangeFromProto(p *flinkv1.StateChange) flink.StateChange {
	return flink.StateChange{ID: p.GetId(), State: p.GetState(), Since: p.GetSince(), LoseHistory: p.GetLoseHistory()}
}

// RefusedChangeToProto writes a refused change; nil: there is none.
func RefusedChangeToProto(r flink.RefusedChange) *flinkv1.RefusedChange {
	if r == (flink.RefusedChange{}) {
		return nil
	}
	return flinkv1.RefusedChange_builder{
		Id: r.ID, Generation: r.Generation, Empty: r.Empty, Keep: r.Keep, Operators: r.Operators,
		Replay: r.Replay, ReplayNotes: r.ReplayNotes, ReplayLoses: r.ReplayLoses, Sql: r.SQL,
	}.Build()
}

// RefusedChangeFromProto reads a refused change. One with a malformed id is none: the id becomes a part of commands.
func RefusedChangeFromProto(p *flinkv1.RefusedChange) flink.RefusedChange {
	if !flink.IsChangeID(p.GetId()) {
		return flink.RefusedChange{}
	}
	return flink.RefusedChange{
		ID: p.GetId(), Generation: p.GetGeneration(), Empty: p.GetEmpty(), Keep: p.GetKeep(), Operators: p.GetOperators(),
		Replay: p.GetReplay(), ReplayNotes: p.GetReplayNotes(), ReplayLoses: p.GetReplayLoses(), SQL: p.GetSql(),
	}
}

// CheckToProto writes what came of a check.
func CheckToProto(c flink.Check) *flinkv1.SpecCheck {
	return flinkv1.SpecCheck_builder{
		Id: c.ID, Done: c.Done, Passed: c.Passed, Message: c.Message, Report: c.Report, RefusedChange: RefusedChangeToProto(c.RefusedChange),
		StateProven: c.StateProven, NoRoom: c.NoRoom, Fetched: c.Fetched, OtherFormat: string(c.OtherFormat), Shown: c.Shown,
		Verdict: stateVerdictToProto(c.Verdict),
	}.Build()
}

package plan_test

import (
	"encoding/json"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// The sources of a replay in this world read replayRecords in replayTakes.
const (
	replayRecords = 1200
	replayTakes   = 40 * time.Second
)

// sqlState is what the runner saves with the state of SQL.
type sqlState struct {
	statements string
	replayID   string
	replayAt   time.Time
}

// compareSQL is what the runner says of a program and some state; nil: it is no SQL, or nothing differs.
func (w *world) compareSQL(p flink.Program, from sqlState) *plan.Graph {
	if p.EntryClass != flink.SQLRunner || from.statements == "" {
		return nil
	}
	offer := flink.ReplayOffer{Obstacle: w.fault.noReplay}
	if offer.Obstacle == "" {
		offer = flink.ReplayOffer{Offered: true, Notes: "Source carts reaches back to 2026-01-01"}
	}
	g := &plan.Graph{Report: "line 1: a statement\n", Replay: offer}
	switch isEdit := from.statements != p.Args[0]; {
	case isEdit && w.fault.changes != "":
		g.Lost = []flink.LostState{{Name: w.fault.changes}}
		g.Change = flink.RefusedChange{
			ID: flink.ChangeID(from.statements, p.Args[0]), Empty: true, Operators: "count", Replay: offer.Offered, ReplayNotes: offer.Notes,
		}
		if p.StateChange.ID == g.Change.ID {
			g.Accepted, g.Replay.Accepted = p.StateChange.State, p.StateChange.State == flink.StateReplay
		}
	case p.RequestsReplay && p.StateChange.ID != from.replayID:
		g.Replay.Accepted = true
	case isEdit:
		g.FromNowOn = w.fault.fromNowOn
	}
	return g
}

// checkSQL compares with the plan of the run that the check names, or else with that of the snapshot.
func (w *world) checkSQL(a plan.Preflight) plan.Outcome {
	var start struct{ Running string }
	if err := json.Unmarshal([]byte(a.Program.Args[1]), &start); err != nil {
		return plan.Outcome{Err: err.Error()}
	}
	from := w.disk[flink.NormalizePath(a.State)].sql
	for _, r := range w.runs {
		if r.job != nil && start.Running != "" && flink.SamePath(w.dir(r), start.Running+"/"+r.job.id) {
			from = r.job.sql
		}
	}
	g := w.compareSQL(a.Program, from)
	if g != nil && g.Replay.Accepted && !g.Replay.Offered {
		refusal := &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: g.Replay.Obstacle}}
		return plan.Outcome{Err: refusal.Error(), Refusal: refusal}
	}
	return plan.Outcome{Graph: g}
}

// startSQL is the state that a job has after its start.
func (w *world) startSQL(s flink.Submission) sqlState {
	if s.EntryClass != flink.SQLRunner {
		return sqlState{}
	}
	state := w.disk[flink.NormalizePath(s.SnapshotPath)].sql
	if g := w.compareSQL(s.Program, state); g != nil && g.Replay.Accepted {
		state.replayID, state.replayAt = s.StateChange.ID, w.now
	}
	state.statements = s.Args[0]
	return state
}

func (w *world) seeReplay(r *run, q *plan.ReplayQuestion, j *flink.JobObserved) {
	if q == nil || q.Run != r.launch.Run || w.now.Before(q.NotBefore) || r.job == nil || j == nil || !j.AllRunning() {
		return
	}
	state := r.job.sql
	if q.Query.Start {
		j.Replay.Start = &flink.ReplayStart{ID: state.replayID, BeganAt: state.replayAt, Records: replayRecords}
		return
	}
	read := replayRecords * min(float64(w.now.Sub(state.replayAt))/float64(replayTakes), 1)
	j.Replay.Counted = flink.Counted{At: w.now, Vertices: []flink.VertexCounted{{ID: "carts", Source: true, Records: read, Lag: replayRecords - read}}}
}

// replayFlags are what a script shows of a status.
func replayFlags(r flink.ReplayStatus) (flags string) {
	switch p := r.Progress; {
	case p.UnderWay():
		flags = " Replaying=" + p.ID
	case p.ID != "":
		flags = " CaughtUp=" + p.ID
	}
	if r.FromNowOn != "" {
		flags += " FromNowOn=" + r.FromNowOn
	}
	if r.Abandoned {
		flags += " ReplayAbandoned"
	}
	return flags
}

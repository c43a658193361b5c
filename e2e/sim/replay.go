package sim

import (
	"cmp"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Each replay of the fake Flink reads replayRecords in replayTakes.
const (
	replayRecords = 1200
	replayTakes   = 40 * time.Second
	replayNotes   = "Source carts reaches back to 2000-01-01: about 1,200 records"
)

// sqlState is what the SQL runner saves with the state of a job.
type sqlState struct {
	masked   bool // its SQL has SHA256; an edit that adds it is right only from now on
	replayID string
	replayAt time.Time
	seeks    int // of any job
}

// Seeks is how often a source was moved on the way to this state.
func (f File) Seeks() int { return f.sql.seeks }

func masks(s flink.Spec) bool { return strings.Contains(s.SQL, "SHA256(") }

// replays reports whether a start from this state begins a replay. change is the id of its refused change, if it has one.
func (s sqlState) replays(p flink.Program, change string) bool {
	way := p.StateChange
	return way.State == flink.StateReplay && way.ID != s.replayID && (p.RequestsReplay || way.ID == change)
}

func (s sqlState) tellCheck(spec flink.Spec, p flink.Program, g *flink.Graph) {
	g.Report = "line 1: a statement\n"
	g.Replay = flink.ReplayOffer{Offered: true, Accepted: s.replays(p, g.Change.ID), Notes: replayNotes}
	if masks(spec) && !s.masked && !g.Replay.Accepted {
		g.FromNowOn = "mirror"
		g.Verdict = cmp.Or(g.Verdict, &flink.StateVerdict{Outcome: flink.OutcomeKeepsState, Parts: []flink.PartVerdict{{
			Name: "mirror", Lines: []int32{8}, Outcome: flink.OutcomeKeepsState, Results: flink.ResultsFromNowOn,
			Changes: []string{`the result "email" becomes "SHA256(email)"`},
		}}})
	}
}

// started is the state of a job that has started from this one.
func (s sqlState) started(spec flink.Spec, p flink.Program, change string, now time.Time) sqlState {
	if p.Seek.To != "" {
		s.seeks++
	}
	if s.masked = masks(spec); s.replays(p, change) {
		s.replayID, s.replayAt = p.StateChange.ID, now.UTC()
	}
	return s
}

func (s sqlState) tellReplay(q *flink.ReplayQuery, j *flink.JobObserved) {
	switch {
	case q == nil || !j.AllRunning():
	case q.Start:
		j.Replay.Start = &flink.ReplayStart{ID: s.replayID, BeganAt: s.replayAt, Records: replayRecords}
	default:
		read := replayRecords * min(float64(time.Since(s.replayAt))/float64(replayTakes), 1)
		j.Replay.Counted = flink.Counted{At: time.Now(), Vertices: []flink.VertexCounted{{Source: true, Records: read, Lag: replayRecords - read}}}
	}
}

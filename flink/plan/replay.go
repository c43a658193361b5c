package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

const (
	// inheritedReplayLasts is the age at which a replay that began in another cluster is taken to be over.
	inheritedReplayLasts = 24 * time.Hour
	// clocksDifferBy bounds how far the clock of a JobManager is behind the agent's.
	clocksDifferBy = 5 * time.Minute
	// replayProvenFor is how long after its check a run may still be stopped for a replay. Retention goes on meanwhile.
	replayProvenFor = 30 * time.Second
)

// ReplayRecord is what is known of the last replay of a job with SQL, and of what calls for another. It outlives runs.
type ReplayRecord struct {
	Status  flink.ReplayStatus `json:",omitzero"`
	Program string             `json:",omitzero"` // digest of the statements that the notes in Status are about
	// Verdict is of the statements that Status.FromNowOn names; nil: an older runner named them.
	Verdict *flink.StateVerdict `json:",omitzero"`
	// Inherited is set for a replay that began before this agent's first run of it, while the job was not seen to be behind.
	// It may have caught up long ago, so it is not shown.
	Inherited bool          `json:",omitzero"`
	CatchUp   catchUp       `json:",omitzero"`
	Consent   replayConsent `json:",omitzero"`
}

// RunReplay is what one run has to do with a replay.
type RunReplay struct {
	Expected bool `json:",omitzero"` // its start begins one, as far as that is known before it runs
	Checked  bool `json:",omitzero"` // a check has said which tables stay right only from an edit on
	Told     bool `json:",omitzero"` // its job has said which replay it has, if any
}

// ReplayQuestion is what to ask the JobManager of a run, and from when.
type ReplayQuestion struct {
	Run       flink.Run
	NotBefore time.Time
	Query     flink.ReplayQuery
}

func (r *ReplayRecord) status() flink.ReplayStatus {
	s := r.Status
	if r.Inherited {
		s.Progress = flink.ReplayProgress{}
	}
	return s
}

// question is what to ask about the current run; nil: nothing.
func (r *ReplayRecord) question(c *RunRecord) *ReplayQuestion {
	switch {
	case !live(c) || c.Spec.SQL == "":
		return nil
	case !c.Replay.Told:
		return &ReplayQuestion{Run: c.Run, Query: flink.ReplayQuery{Start: true}}
	case r.Status.Progress.UnderWay():
		return &ReplayQuestion{Run: c.Run, NotBefore: r.CatchUp.NextAt, Query: flink.ReplayQuery{Operators: r.CatchUp.Operators, Watch: r.CatchUp.Watch}}
	}
	return nil
}

// noteSubmission takes what the check of a run has said, before its job is submitted. Notes end with the next edit of the SQL.
// It reports whether the start is expected to begin a replay.
func (r *ReplayRecord) noteSubmission(c *RunRecord, consent flink.StateChange) (replays bool) {
	if c.Spec.SQL == "" {
		*r = ReplayRecord{}
		return false
	}
	if program := (flink.Spec{SQL: c.Spec.SQL}).ProgramDigest(); program != r.Program {
		r.Program, r.Status = program, flink.ReplayStatus{Progress: r.Status.Progress, Lacks: r.Status.Lacks}
	}
	g := c.Graph
	hasNewConsent := consent.State == flink.StateReplay && consent.ID != r.Status.Progress.ID && !c.Good
	replays = hasNewConsent && c.Intended != "" && (g == nil || g.Replay.Accepted)
	if g != nil && (replays || g.FromNowOn != "") {
		r.Status.FromNowOn, r.Status.Offered, r.Status.Obstacle = g.FromNowOn, g.Replay.Offered, g.Replay.Obstacle
		r.Verdict = nil
		if g.Accepted != flink.StateKeep { // its verdict is on the risk, and not on the rows
			r.Verdict = g.Verdict.FromNowOn()
		}
	}
	return replays
}

// noteReplay takes the answers about the replay of the current run. Records that it has skipped are a finding.
func (p *ledger) noteReplay(c *RunRecord, j flink.JobObserved) {
	r := &p.m.Replay
	before := r.Status.Progress
	c.Replay.Told = r.noteAnswers(c, history.Find(p.m.History, c.Intents.Consent), j, p.now)
	if more := r.Status.Progress.Skipped - before.Skipped; more > 0 && r.Status.Progress.ID == before.ID {
		account := cmp.Or(cmp.Or(j.Replay.Start, new(flink.ReplayStart)).Closed, &j.Replay.Account)
		gap := flink.Finding{Kind: flink.RowsSkipped, Cause: flink.CauseOvertaken, Count: float64(more), Since: p.now.UTC()}
		p.m.Sources.add(Skip{Finding: diagnose.AtSource(gap, c.Spec.SQL, account.Overtaken)})
	}
}

// noteAnswers takes what REST says of the job of the current run. It reports whether that job has named its replay by now.
func (r *ReplayRecord) noteAnswers(c *RunRecord, consent flink.Intent, j flink.JobObserved, now time.Time) (told bool) {
	switch progress := &r.Status.Progress; {
	case j.Replay.Start != nil && !c.Replay.Told:
		r.noteStart(c, *j.Replay.Start, now)
		if closed := j.Replay.Start.Closed; closed != nil && progress.UnderWay() {
			progress.Read, progress.Skipped = closed.Read, closed.Skipped
		}
		return true
	case c.Replay.Expected && !c.Replay.Told && r.CatchUp.Run != c.Run:
		// Its tasks can write rows and fail between two looks.
		*progress = flink.ReplayProgress{ID: or(consent.For, c.Spec.StateChange.ID), BeganAt: now.UTC(), Records: -1, Left: -1}
		r.Inherited, r.CatchUp = false, catchUp{Run: c.Run}
	case c.Replay.Told && progress.UnderWay() && !j.Replay.Counted.At.IsZero():
		if isBehind := r.CatchUp.measure(progress, j, now); isBehind {
			r.Inherited = false
		}
	}
	return c.Replay.Told
}

// noteStart takes a job's word on the last replay in the history of its state.
func (r *ReplayRecord) noteStart(c *RunRecord, told flink.ReplayStart, now time.Time) {
	known, isOfEarlierRun := r.status().Progress, r.CatchUp.Run != c.Run
	r.CatchUp = catchUp{Run: c.Run, Operators: told.Operators, Watch: told.Watch, Closed: told.Closed != nil}
	r.Status.Lacks = told.Lacks
	if told.ID == r.Status.Progress.ID && told.BeganAt.Equal(r.Status.Progress.BeganAt) {
		return // the run continues it, or there never was one
	}
	isKnown := told.ID != "" && told.ID == known.ID
	beganHere := told.BeganAt.After(c.Since) || isKnown && told.BeganAt.After(known.BeganAt.Add(-clocksDifferBy))
	r.Status.Progress = flink.ReplayProgress{ID: told.ID, BeganAt: told.BeganAt, Records: told.Records, Left: -1, Accounted: told.Accounted}
	r.Inherited = !beganHere
	if beganHere {
		r.Status.Abandoned = false
		if c.Spec.RequestsReplay() && !c.Replay.Checked { // otherwise the check has named the tables that are left
			r.Status.FromNowOn, r.Status.Offered, r.Status.Obstacle = "", false, ""
		}
		return
	}
	lacksKnownReplay := known.ID != "" && !isKnown && isOfEarlierRun && c.Intended != ""
	if lacksKnownReplay && (known.UnderWay() || c.Unasked) {
		r.Status.Abandoned = true
	}
	if isOver := told.ID == "" || known.ID != "" || now.Sub(told.BeganAt) > inheritedReplayLasts; isOver {
		r.Status.Progress.CaughtUpAt = now.UTC()
	}
}

// withObstacle adds to the reasons of a refusal why no replay is offered.
func withObstacle(reasons string, replay flink.ReplayOffer) string {
	return joinWords(reasons, ". ", replay.Obstacle)
}

// fromNowOnWords are sentences to append to the answer of a check of an order; empty: all tables are right.
func fromNowOnWords(g *flink.Graph, o flink.Order) string {
	if g == nil || g.FromNowOn == "" {
		return ""
	}
	words := fmt.Sprintf(trialFromNowOn, g.FromNowOn)
	// A spec has only one stateChange, and a request must not replace the consent that the edit needs.
	if !g.Replay.Offered || g.Replay.Accepted || g.Accepted != "" {
		return withObstacle(words, g.Replay)
	}
	return words + fmt.Sprintf(trialOffersReplay, o.Spec.ReplayRequest(o.UID, o.Generation), o.Name)
}

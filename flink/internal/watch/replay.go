package watch

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

const (
	// inheritedReplayLasts is the age at which a replay that began in another cluster is taken to be over.
	inheritedReplayLasts = 24 * time.Hour
	// clocksDifferBy bounds how far the clock of a JobManager is behind the agent's.
	clocksDifferBy = 5 * time.Minute
)

// Replay is what is known of the last replay of a job with SQL, and of what calls for another. It outlives runs.
type Replay struct {
	Status  flink.ReplayStatus
	Program string // digest of the statements that the notes in Status are about
	// Verdict is of the statements that Status.FromNowOn names; nil: an older runner named them.
	Verdict *flink.StateVerdict
	// Inherited is set for a replay that began before this agent's first run of it, while the job was not seen to be behind.
	// It may have caught up long ago, so it is not shown.
	Inherited bool
	CatchUp   CatchUp
}

// RunReplay is what one run has to do with a replay.
type RunReplay struct {
	Expected bool `json:",omitzero"` // its start begins one, as far as that is known before it runs
	Checked  bool `json:",omitzero"` // a check has said which tables stay right only from an edit on
	Told     bool `json:",omitzero"` // its job has said which replay it has, if any
}

// Replayer is a run that may begin or continue a replay.
type Replayer struct {
	Run        flink.Run
	Since      time.Time // when it was made
	SQL        string
	Requests   bool   // its spec asks for a replay
	ConsentID  string // of the change that it was allowed to make
	IsRestored bool   // it starts from a snapshot
	Good       bool   // its spec has run before
	Unasked    bool   // it follows a run of the same order
	Replay     RunReplay
}

// Note takes the answers about the replay of the current run. It reports whether its job has named its replay by now. Records
// that the replay has skipped are a gap, which is zero if there are no new ones.
func (r *Replay) Note(c Replayer, j flink.JobObserved, now time.Time) (told bool, gap flink.Finding) {
	before := r.Status.Progress
	told = r.noteAnswers(c, j, now)
	more := r.Status.Progress.Skipped - before.Skipped
	if more <= 0 || r.Status.Progress.ID != before.ID {
		return told, flink.Finding{}
	}
	account := cmp.Or(cmp.Or(j.Replay.Start, new(flink.ReplayStart)).Closed, &j.Replay.Account)
	gap = flink.Finding{Kind: flink.RowsSkipped, Cause: flink.CauseOvertaken, Count: float64(more), Since: now.UTC()}
	return told, diagnose.AtSource(gap, c.SQL, account.Overtaken)
}

// Shown is what the status says of the replay.
func (r *Replay) Shown() flink.ReplayStatus {
	s := r.Status
	if r.Inherited {
		s.Progress = flink.ReplayProgress{}
	}
	return s
}

// NoteSubmission takes what the check of a run has said, before its job is submitted. Notes end with the next edit of the SQL.
// It reports whether the start is expected to begin a replay.
func (r *Replay) NoteSubmission(c Replayer, g *flink.Graph, consent flink.StateChange) (replays bool) {
	if c.SQL == "" {
		*r = Replay{}
		return false
	}
	if program := (flink.Spec{SQL: c.SQL}).ProgramDigest(); program != r.Program {
		r.Program, r.Status = program, flink.ReplayStatus{Progress: r.Status.Progress, Lacks: r.Status.Lacks}
	}
	hasNewConsent := consent.State == flink.StateReplay && consent.ID != r.Status.Progress.ID && !c.Good
	replays = hasNewConsent && c.IsRestored && (g == nil || g.Replay.Accepted)
	if g != nil && (replays || g.FromNowOn != "") {
		r.Status.FromNowOn, r.Status.Offered, r.Status.Obstacle = g.FromNowOn, g.Replay.Offered, g.Replay.Obstacle
		r.Verdict = nil
		if g.Accepted != flink.StateKeep { // its verdict is on the risk, and not on the rows
			r.Verdict = g.Verdict.FromNowOn()
		}
	}
	return replays
}

// noteAnswers takes what REST says of the job of the current run. It reports whether that job has named its replay by now.
func (r *Replay) noteAnswers(c Replayer, j flink.JobObserved, now time.Time) (told bool) {
	switch progress := &r.Status.Progress; {
	case j.Replay.Start != nil && !c.Replay.Told:
		r.noteStart(c, *j.Replay.Start, now)
		if closed := j.Replay.Start.Closed; closed != nil && progress.UnderWay() {
			progress.Read, progress.Skipped = closed.Read, closed.Skipped
		}
		return true
	case c.Replay.Expected && !c.Replay.Told && r.CatchUp.Run != c.Run:
		// Its tasks can write rows and fail between two looks.
		*progress = flink.ReplayProgress{ID: c.ConsentID, BeganAt: now.UTC(), Records: -1, Left: -1}
		r.Inherited, r.CatchUp = false, CatchUp{Run: c.Run}
	case c.Replay.Told && progress.UnderWay() && !j.Replay.Counted.At.IsZero():
		if isBehind := r.CatchUp.measure(progress, j, now); isBehind {
			r.Inherited = false
		}
	}
	return c.Replay.Told
}

// noteStart takes a job's word on the last replay in the history of its state.
func (r *Replay) noteStart(c Replayer, told flink.ReplayStart, now time.Time) {
	known, isOfEarlierRun := r.Shown().Progress, r.CatchUp.Run != c.Run
	r.CatchUp = CatchUp{Run: c.Run, Operators: told.Operators, Watch: told.Watch, Closed: told.Closed != nil}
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
		if c.Requests && !c.Replay.Checked { // otherwise the check has named the tables that are left
			r.Status.FromNowOn, r.Status.Offered, r.Status.Obstacle = "", false, ""
		}
		return
	}
	lacksKnownReplay := known.ID != "" && !isKnown && isOfEarlierRun && c.IsRestored
	if lacksKnownReplay && (known.UnderWay() || c.Unasked) {
		r.Status.Abandoned = true
	}
	if isOver := told.ID == "" || known.ID != "" || now.Sub(told.BeganAt) > inheritedReplayLasts; isOver {
		r.Status.Progress.CaughtUpAt = now.UTC()
	}
}

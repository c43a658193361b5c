package report

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	caughtUpIsNewsFor = time.Hour
	// replayExcusesLagFor ends the excuse for a replay that never catches up.
	replayExcusesLagFor = 24 * time.Hour

	replayWarning = "Operators start empty, and their sources read again. Until the job has caught up, readers see earlier values. " +
		"A replay that would lose history is refused, and names the consent that it needs."
)

// replayProgresses tells how far a replay is, while the job runs.
func replayProgresses(f *Facts, _ *flink.Explanation) (finding, bool) {
	p := f.Status.Replay.Progress
	isNews := p.UnderWay() || p.ID != "" && f.Now.Sub(p.CaughtUpAt) < caughtUpIsNewsFor
	found := finding{says: p.String(), quoteKind: QuoteIsNote}
	if lacks := f.Status.Replay.Lacks; lacks != "" {
		found.says = sentences(found.says, "The replay was not exact, so a table can differ from what the SQL gives for all rows")
		found.detail, found.quote.Text = sentences(p.String(), withoutCommands("Table "+lacks)), lacks
	}
	return found, isNews && f.Status.State == flink.Running
}

// replayExplainsLag reports whether the job is behind because it replays, and has not fallen further behind since it began.
func (f *Facts) replayExplainsLag() bool {
	p := f.Status.Replay.Progress
	fallsBehind := p.Records >= 0 && p.Left > p.Records
	return p.UnderWay() && !fallsBehind && f.Now.Sub(p.BeganAt) < replayExcusesLagFor
}

func replayWasAbandoned(f *Facts, _ *flink.Explanation) (finding, bool) {
	found := finding{
		says:     "A replay was given up, and the job has its state from before. The replay may have written earlier values, which stay until their keys change",
		remedies: f.replayOnRequest(),
	}
	return found, f.Status.Replay.Abandoned && !f.Job.Deleting
}

func tablesAreRightFromNowOn(f *Facts, _ *flink.Explanation) (finding, bool) {
	r := f.Status.Replay
	if r.FromNowOn == "" || f.Job.Deleting {
		return finding{}, false
	}
	found := finding{says: "The last edit of the SQL counts only from now on: rows that were written before it stay as they are", isAside: true}
	tables := "These tables still have rows that the earlier SQL wrote: " + r.FromNowOn
	found.quoteKind = QuoteIsNote
	if f.Status.RefusedChange.ID == "" && f.Status.Verdict.HasParts() {
		found.quoteKind = QuoteIsVerdict
	}
	found.detail = sentences(found.says, withoutCommands(sentences(tables, r.Obstacle)))
	if r.Offered {
		found.remedies = f.replayOnRequest()
	} else {
		found.quote.Text = sentences(tables, r.Obstacle)
	}
	return found, true
}

// replayOnRequest is that remedy, if the hub accepts it now.
func (f *Facts) replayOnRequest() []flink.Remedy {
	s := f.Status
	hasOpenRefusal := s.RefusedChange.ID != "" || s.Situation == preflightRefused && !s.Replay.Abandoned
	takesRequest := f.isChangeable() && f.knowsNewestOrder() && !hasOpenRefusal
	if !f.Job.IsSQL || !takesRequest {
		return nil
	}
	return []flink.Remedy{{Kind: flink.RemedyReplay, Change: flink.StateChange{State: flink.StateReplay}}}
}

// requestWarning is what a person agrees to with a replay on request.
func (f *Facts) requestWarning() string {
	s, warning := f.Status, replayWarning
	if s.Replay.FromNowOn != "" {
		warning = fmt.Sprintf("These tables are written again: %s. %s", s.Replay.FromNowOn, warning)
	}
	if s.Situation == preflightRefused {
		warning += fmt.Sprintf(" The spec returns to that of generation %d.", s.ObservedGeneration)
	}
	return warning
}

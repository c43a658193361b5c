package plan

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// A seek changes the job's state only in the run that starts with it. So it is open until that run has saved.

// wayBackLasts is how long the snapshot from before a seek is kept, whatever the job's retention says.
const wayBackLasts = 7 * 24 * time.Hour

// BeforeSeek is that snapshot. To be named in the memory keeps it.
type BeforeSeek struct {
	Snapshot string
	Until    time.Time
}

func (p *facts) seeks(c *RunRecord) bool {
	return history.Find(p.m.History, c.Intents.Start).Kind == flink.IntentSeek
}

// seeksPastFailure reports whether a seek replaces a run that gets no further than a record, and so completes no savepoint.
func (p *facts) seeksPastFailure(c *RunRecord) bool {
	return p.m.Instability.watched().IsStuckAtRecord() && p.open().Restart.Kind == flink.IntentSeek && !p.loses(c)
}

// noteSavedSeek is called when the current run has saved.
func (p *ledger) noteSavedSeek(c *RunRecord) {
	hasSkips := slices.ContainsFunc(p.m.Sources.Inputs, func(past flink.InputPast) bool { return past.Skipped > 0 })
	if hasSkips || p.m.Sources.SkipsIn != "" || history.Find(p.m.History, c.Intents.Start).Seek.Skips != "" {
		p.m.Sources.SkipsIn = c.checkpointsDir(p.order.Tenant)
	}
	if p.seeks(c) {
		p.closeIntent(history.Find(p.m.History, c.Intents.Start), flink.IntentDone)
		c.Intents.Start, p.m.BeforeSeek = flink.IntentID{}, BeforeSeek{Snapshot: c.Intended, Until: p.now.Add(wayBackLasts).UTC()}
	} else if p.now.After(p.m.BeforeSeek.Until) {
		p.m.BeforeSeek = BeforeSeek{}
	}
}

// withSeek tells a program that starts from a snapshot what to do at its Kafka sources, or what to show in a separate check.
func (p *facts) withSeek(program flink.Program, snapshot string) flink.Program {
	if shown, has := p.order.Annotations[flink.SeekAnnotation]; has {
		program.ShowsSeek = json.Unmarshal([]byte(shown), &program.Seek) == nil
		return program
	}
	program.Seek = history.NextSeek(p.m.History, p.now)
	program.DoneSkips = history.DoneSkips(p.m.History, p.now)
	if !p.goesBackBeforeSeek(snapshot) {
		program.KeepsSkipsOf = p.m.Sources.SkipsIn
	}
	return program
}

// goesBackBeforeSeek reports whether a person has taken the way back that the last seek has printed, which undoes its skips too.
func (p *facts) goesBackBeforeSeek(snapshot string) bool {
	before := p.m.BeforeSeek.Snapshot
	named := history.Last(p.m.History, func(i flink.Intent) bool { return i.IsRestart() && i.From != "" && !i.HasEnded() })
	return before != "" && flink.SamePath(snapshot, before) && flink.SamePath(named.From, before)
}

// withEndedSeek adds to a refusal that it has ended a seek, which a person may still count on.
func (p *facts) withEndedSeek(e flink.Explanation, ended flink.IntentID) flink.Explanation {
	if history.Find(p.m.History, ended).Kind != flink.IntentSeek {
		return e
	}
	return followedBy(e, ownWords(seekHasEnded, ended))
}

// withRecord adds to the explanation of a job that keeps failing which records can be the cause.
func (p *facts) withRecord(e flink.Explanation) flink.Explanation {
	failures, c := p.m.Instability.watched(), p.m.Current
	if c.StartLines != nil {
		failures.Suspects.Proven.Lines = flink.MovedLines(failures.Suspects.Proven.Lines, c.StartLines, c.Spec.SQL)
	}
	return failures.Blame(e, c.Spec, p.m.Sources.Unsaved, p.now.Sub(p.findLastSkip().At))
}

func (p *facts) findLastSkip() flink.Intent {
	return history.Last(p.m.History, func(i flink.Intent) bool { return i.Seek.Skips != "" })
}

// tellSkipping says how far the current run is with the records that it is to skip. Until it has answered, they are ahead.
func (p *facts) tellSkipping(c *RunRecord) string {
	if !c.Sources.Begun && p.findLastSkip().Seek.CountSkips() > 0 {
		return flink.SkipsAhead
	}
	return c.Sources.Skipping
}

const seekHasEnded = "The seek of request %s has ended with that, and is not done"

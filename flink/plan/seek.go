package plan

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/flink/failure"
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
	f := p.m.Instability
	isStuck := f.lasts() && f.Suspects.Proven.Place != ""
	return isStuck && p.open().Restart.Kind == flink.IntentSeek && !p.loses(c)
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

// Suspects are the records at which a job has failed lately, the newest first. Parallel tasks can take turns.
type Suspects struct {
	Places [4]string          `json:",omitzero"`
	Proven flink.FailedRecord `json:",omitzero"` // the job has failed there twice
}

func (s Suspects) after(record flink.FailedRecord) Suspects {
	switch {
	case record.Place == "":
	case slices.Contains(s.Places[:], record.Place):
		s.Proven = record
	default:
		s.Proven = flink.FailedRecord{}
		copy(s.Places[1:], s.Places[:])
		s.Places[0] = record.Place
	}
	return s
}

// failuresForRange is the count from which a failure in a source's task would have named its record.
const failuresForRange = 3

// maxRanges is the number of partitions that an explanation names.
const maxRanges = 8

// noteUnsaved keeps the range only while the job fails, since that of a healthy job is soon out of date.
func (p *ledger) noteUnsaved(a *flink.SourcesObserved) {
	ranges := a.Unsaved
	if more := len(ranges) - maxRanges; more > 0 {
		ranges = append(ranges[:maxRanges:maxRanges], fmt.Sprintf("and %d more", more))
	}
	switch {
	case p.m.Instability.Count == 0:
		p.m.Sources.Unsaved = ""
	case !a.Asking:
		p.m.Sources.Unsaved = strings.Join(ranges, "; ")
	}
}

// withRecord adds to the explanation of a job that keeps failing which records can be the cause.
func (p *facts) withRecord(e flink.Explanation) flink.Explanation {
	f := p.m.Instability
	v := f.verdict()
	isOfTheProgram := v.Kind != failure.Transient && !v.Outside() && !ofProcess(f.Cause)
	if isTold := f.lasts() && e.Quote.Exception == f.Cause.Class; !isTold || !isOfTheProgram {
		return e
	}
	record, parts := f.Suspects.Proven, strings.Split(f.Suspects.Proven.Place, ":")
	switch {
	case len(parts) == 3:
		e.Why = failsAtRecord
		e.Quote.Text = joinWords(e.Quote.Text, "\n", fmt.Sprintf(recordIs, parts[0], parts[1], parts[2])+p.linesOf(record))
		e.Remedies = append([]flink.Remedy{{Kind: flink.RemedySkipRecord, Target: record.Place}}, e.Remedies...)
	case f.Count >= failuresForRange && f.Suspects == Suspects{} && p.m.Sources.Unsaved != "":
		e.Why = joinWords(e.Why, ". ", noRecordProven)
		e.Quote.Text = joinWords(e.Quote.Text, "\n", rangeIs+p.m.Sources.Unsaved)
	}
	return e
}

// linesOf names the statements that fail, or else the table whose format does.
func (p *facts) linesOf(record flink.FailedRecord) string {
	if record.Lines != "" {
		return "; spec.sql, line " + strings.ReplaceAll(record.Lines, ",", " or ")
	}
	source, _, _ := strings.Cut(p.m.Instability.Cause.Task, " -> ")
	if at := diagnose.AtSource(flink.Finding{}, p.m.Current.Spec.SQL, source); at.Line > 0 {
		return fmt.Sprintf("; spec.sql, table %s in line %d", at.Table, at.Line)
	}
	return ""
}

const (
	seekHasEnded   = "The seek of request %s has ended with that, and is not done"
	failsAtRecord  = "The job fails at the same record each time, and its state is whole"
	recordIs       = "The record: topic %s, partition %s, offset %s"
	noRecordProven = "No single record is proven to be the cause, since the failure is not where the job reads Kafka"
	rangeIs        = "Records after the newest snapshot: "
)

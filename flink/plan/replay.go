package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// replayProvenFor is how long after its check a run may still be stopped for a replay. Retention goes on meanwhile.
const replayProvenFor = 30 * time.Second

// ReplayRecord is what is known of the last replay of a job with SQL, and of what calls for another. It outlives runs. It is the
// stored form of watch.Replay.
type ReplayRecord struct {
	Status    flink.ReplayStatus  `json:",omitzero"`
	Program   string              `json:",omitzero"`
	Verdict   *flink.StateVerdict `json:",omitzero"`
	Inherited bool                `json:",omitzero"`
	CatchUp   catchUp             `json:",omitzero"`
	Consent   replayConsent       `json:",omitzero"`
}

// RunReplay is what one run has to do with a replay.
type RunReplay watch.RunReplay

type catchUp watch.CatchUp

// ReplayQuestion is what to ask the JobManager of a run, and from when.
type ReplayQuestion struct {
	Run       flink.Run
	NotBefore time.Time
	Query     flink.ReplayQuery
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

// expectReplay takes what the check of a run has said, before its job is submitted.
func (p *ledger) expectReplay(c *RunRecord, consent flink.StateChange) {
	replay := p.m.Replay.watched()
	c.Replay.Expected = replay.NoteSubmission(p.replayer(c), c.Graph, consent)
	c.Replay.Checked = c.Replay.Expected && c.graph().FromNowOn != ""
	p.m.Replay = p.m.Replay.with(replay)
}

// noteReplay takes the answers about the replay of the current run. Records that it has skipped are a finding.
func (p *ledger) noteReplay(c *RunRecord, j flink.JobObserved) {
	replay := p.m.Replay.watched()
	told, gap := replay.Note(p.replayer(c), j, p.now)
	c.Replay.Told = told
	p.m.Replay = p.m.Replay.with(replay)
	if gap.Kind != "" {
		sources := p.m.Sources.watched()
		sources.Add(watch.Skip{Finding: gap})
		p.m.Sources = p.m.Sources.with(sources)
	}
}

func (p *facts) replayer(c *RunRecord) watch.Replayer {
	return watch.Replayer{
		Run: c.Run, Since: c.Since, SQL: c.Spec.SQL, Requests: c.Spec.RequestsReplay(),
		ConsentID:  or(history.Find(p.m.History, c.Intents.Consent).For, c.Spec.StateChange.ID),
		IsRestored: c.Intended != "", Good: c.Good, Unasked: c.Unasked, Replay: watch.RunReplay(c.Replay),
	}
}

func (r ReplayRecord) watched() *watch.Replay {
	return &watch.Replay{Status: r.Status, Program: r.Program, Verdict: r.Verdict, Inherited: r.Inherited, CatchUp: watch.CatchUp(r.CatchUp)}
}

func (r ReplayRecord) with(w *watch.Replay) ReplayRecord {
	return ReplayRecord{Status: w.Status, Program: w.Program, Verdict: w.Verdict, Inherited: w.Inherited, CatchUp: catchUp(w.CatchUp), Consent: r.Consent}
}

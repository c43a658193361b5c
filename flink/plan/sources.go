package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// SourcesRecord is what is known of the systems that a job reads. It outlives runs.
type SourcesRecord struct {
	Known   []flink.Source  `json:",omitempty"`
	Skips   []Skip          `json:",omitempty"` // oldest first
	Unknown []flink.Finding `json:",omitempty"` // of the kind NotWatched, one for each cause
	// Unsaved names the offsets that Kafka had beyond the saved positions, at the last restore.
	Unsaved string `json:",omitzero"`
	// Inputs are as the last run has told them.
	Inputs []flink.InputPast `json:",omitempty"`
	// SkipsIn is the directory of the checkpoints of the last run that has saved, once the job has skipped a record.
	SkipsIn string `json:",omitzero"`
	// Furthest is the last run that has completed a snapshot, and so has confirmed its position to these systems.
	Furthest   flink.Run `json:",omitzero"`
	ReadAnewAt time.Time `json:",omitzero"`
	// Claims are those of the last version that settled, and of each that has started since.
	Claims *flink.Claims `json:",omitempty"`

	Captures watch.Captures `json:",omitzero"`
	Rereads  watch.Rereads  `json:",omitzero"`
}

// Skip is a gap between a saved position and what its source still has.
type Skip watch.Skip

// RunSources is what one run has to do with them.
type RunSources watch.RunSources

func (p *ledger) goesBack(r *RunRecord) bool {
	furthest, newest := p.m.Sources.Furthest, p.m.Snapshot
	isNewest := flink.SamePath(r.Intended, newest.Path) && !newest.Run.Before(furthest)
	return r.Intended != "" && furthest.Term == r.Run.Term && !isNewest
}

// followsBrokenRead reports whether the run before may have written rows of a first read that the start of r lacks.
func (p *ledger) followsBrokenRead(r *RunRecord) bool {
	isEmptied := r.Intended == "" && (p.open().Naming().IsOpen() || p.head().Kind == flink.HeadEmptied)
	switch c := p.m.Current; {
	case c == nil: // a move brings a savepoint, and a failover does not
		_, isCheckpoint := flink.CheckpointID(r.Intended)
		return r.Run.Term > 1 && !isEmptied && (isCheckpoint || r.Intended == "")
	case isEmptied && r.Restart != c.Restart: // its preview has said what stays
		return false
	case !c.Seen:
		return c.Sources.FollowsBrokenRead
	default:
		hasSavedAll := c.Sources.HasReadTables || c.End != nil && (c.End.Kind == EndStopped || c.End.Kind == EndFinished)
		return !hasSavedAll || r.Sources.GoesBack
	}
}

// noteSources takes what the JobManager has heard from the systems that the job reads.
func (p *ledger) noteSources(c *RunRecord, j flink.JobObserved) {
	sources := p.m.Sources.watched()
	reader := watch.Reader{
		Run: c.Run, SQL: c.Spec.SQL, IsRestored: c.Intended != "", TakesCheckpoints: c.Progress.Every > 0, Sources: watch.RunSources(c.Sources),
	}
	c.Sources = RunSources(sources.Note(reader, j, p.now))
	p.m.Sources = p.m.Sources.with(sources)
	if a := j.Sources; a != nil {
		p.m.Sources.Unsaved = p.m.Instability.watched().Unsaved(p.m.Sources.Unsaved, a)
		if a.Claims != nil {
			c.Sources.Claims = a.Claims.After(p.claims())
		}
	}
	if !c.Checkpoint.IsZero() && len(sources.Known) > 0 {
		p.m.Sources.Furthest = c.Run
	}
}

// tellSources returns a status with what is known of the systems that the job reads.
func (p *facts) tellSources(status flink.Status) flink.Status {
	var run flink.Run
	if live(p.m.Current) {
		run = p.m.Current.Run
	}
	return p.m.Sources.watched().Tell(status, run)
}

func (r SourcesRecord) watched() *watch.Sources {
	return &watch.Sources{
		Known: r.Known, Skips: convertSkips[watch.Skip](r.Skips), Unknown: r.Unknown, Inputs: r.Inputs, ReadAnewAt: r.ReadAnewAt,
		Captures: r.Captures, Rereads: r.Rereads,
	}
}

func (r SourcesRecord) with(w *watch.Sources) SourcesRecord {
	return SourcesRecord{
		Known: w.Known, Skips: convertSkips[Skip](w.Skips), Unknown: w.Unknown, Inputs: w.Inputs, ReadAnewAt: w.ReadAnewAt,
		Captures: w.Captures, Rereads: w.Rereads,
		Unsaved: r.Unsaved, SkipsIn: r.SkipsIn, Furthest: r.Furthest, Claims: r.Claims,
	}
}

// convertSkips keeps nil apart from an empty list, since the stored form does.
func convertSkips[To, From Skip | watch.Skip](skips []From) []To {
	if skips == nil {
		return nil
	}
	converted := make([]To, len(skips))
	for i, s := range skips {
		converted[i] = To(s)
	}
	return converted
}

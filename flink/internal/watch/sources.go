package watch

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// Sources is what is known of the systems that a job reads. It outlives runs.
type Sources struct {
	Known   []flink.Source
	Skips   []Skip          // oldest first
	Unknown []flink.Finding // of the kind NotWatched, one for each cause
	// Inputs are as the last run has told them.
	Inputs     []flink.InputPast
	ReadAnewAt time.Time

	Captures Captures
	Rereads  Rereads
}

// Skip is a gap between a saved position and what its source still has.
type Skip struct {
	flink.Finding

	Position string // each restore from it finds the same gap
}

// isGapOf is false if a source of Kafka that still has the old position jumps over further records.
func (s Skip) isGapOf(source flink.SourceObserved) bool {
	gap := source.Gap
	jumpsFurther := gap.Of > 0 && gap.Count+gap.Of > s.Count+s.Of
	return s.Position == source.Position && s.Cause == gap.Cause && !jumpsFurther
}

// RunSources is what one run has to do with them.
type RunSources struct {
	GoesBack bool `json:",omitzero"` // it starts from an older snapshot than the job has written
	Told     bool `json:",omitzero"` // all answers have come since its job was last restored, and no other will
	// Restored is when that was.
	Restored time.Time `json:",omitzero"`
	Begun    bool      `json:",omitzero"` // its first answer has come
	Watched  bool      `json:",omitzero"` // its JobManager has kept asking
	Skipping string    `json:",omitzero"` // see flink.Status
	// Gaps is a checksum of the gaps in its last answer. A gap that Skips had no room for must not come back as a new one.
	Gaps uint32 `json:",omitzero"`
	// Claims are as they were granted, or as its JobManager has told them; nil: neither has happened.
	Claims *flink.Claims `json:",omitempty"`

	FollowsBrokenRead bool `json:",omitzero"` // an earlier run may have written rows of a first read that it has not saved
	HasReadTables     bool `json:",omitzero"` // no source is in its first read
}

// Reader is the run that reads the sources.
type Reader struct {
	Run              flink.Run
	SQL              string // empty: its program is a jar or Python
	IsRestored       bool   // it starts from a snapshot
	TakesCheckpoints bool   // at a known interval
	Sources          RunSources
}

// Note takes what the JobManager has heard from the systems that the job reads. It returns the next value of c.Sources.
func (r *Sources) Note(c Reader, j flink.JobObserved, now time.Time) RunSources {
	run, a := c.Sources, j.Sources
	var restored time.Time
	if j.Restored != nil {
		restored = j.Restored.At
	}
	if a == nil {
		run.Told = run.Told && !restored.After(run.Restored)
		return run
	}
	r.takeAnswer(c, a, now)
	run.Skipping = a.Skipping
	if a.All != nil {
		run.Gaps = checksumOfGaps(a.All)
		run.HasReadTables = hasReadTables(a)
	}
	run.Told = !a.Asking && !a.Watching
	run.Begun = true
	run.Restored = restored
	run.Watched = run.Watched || a.Watching
	return run
}

// Tell returns a status with what is known of the sources. live is the job's run, or zero if none lives.
func (r *Sources) Tell(status flink.Status, live flink.Run) flink.Status {
	status.Findings = r.findingsIn(status.State)
	status.Sources = r.Known
	status.ReadAnewAt = r.ReadAnewAt
	status.Inputs = r.Inputs
	r.tellCaptures(&status, live)
	return status
}

func (r *Sources) takeAnswer(c Reader, a *flink.SourcesObserved, now time.Time) {
	r.takeUnknown(c, a, now)
	r.takeCaptures(c, a, now)
	if a.All != nil && !c.Sources.Begun {
		r.forgetReadAnew(c, a.All, now)
	}
	r.takeRereads(c, a, now)
	if a.All == nil { // its JobManager has restarted, or is of an older agent
		return
	}
	r.Inputs = a.InputPasts()
	if checksumOfGaps(a.All) != c.Sources.Gaps {
		for _, source := range a.All {
			r.takeGap(c, source, now)
		}
	}
	var known []flink.Source
	for _, source := range a.All {
		if source.Slot != "" || source.Retention > 0 {
			known = append(known, source.Source)
		}
	}
	slices.SortStableFunc(known, func(a, b flink.Source) int { return cmp.Compare(a.Retention, b.Retention) })
	if !a.Asking || len(r.Known) == 0 {
		r.Known = known
	}
}

func checksumOfGaps(sources []flink.SourceObserved) uint32 {
	var text []byte
	for _, source := range sources {
		if gap := source.Gap; gap.Kind != "" {
			text = fmt.Appendln(text, source.Position, gap.Cause, gap.Count, gap.Of)
		}
	}
	return crc32.ChecksumIEEE(text)
}

func (r *Sources) takeGap(c Reader, source flink.SourceObserved, now time.Time) {
	isSlotAhead := source.Gap.Cause == flink.CauseSlotUnused || source.Gap.Cause == flink.CauseSlotMoved
	if isSlotAhead && c.Sources.GoesBack { // new or not, the slot cannot go back
		source.Gap.Kind, source.Gap.Cause = flink.RowsSkipped, flink.CauseSlotAhead
	}
	isKnown := slices.ContainsFunc(r.Skips, func(s Skip) bool { return s.isGapOf(source) })
	isHarmless := source.Gap.Cause == flink.CauseSlotAhead && !c.Sources.GoesBack
	if source.Gap.Kind != "" && !isKnown && !isHarmless {
		skip := Skip{diagnose.AtSource(source.Gap, c.SQL, source.Operator), source.Position}
		skip.Since, skip.Vertex = now.UTC(), source.Vertex
		r.Add(skip)
	}
}

// takeUnknown notes what an answer leaves open. Each cause names its first source, and counts all of them.
func (r *Sources) takeUnknown(c Reader, a *flink.SourcesObserved, now time.Time) {
	var all []flink.Finding
	note := func(cause string, sources int, first flink.SourceObserved) {
		hasCause := func(f flink.Finding) bool { return f.Cause == cause }
		if i := slices.IndexFunc(all, hasCause); i >= 0 {
			all[i].Count += float64(sources)
			return
		}
		f := flink.Finding{Kind: flink.NotWatched, Cause: cause, Since: now.UTC(), Vertex: first.Vertex, Count: float64(sources)}
		if i := slices.IndexFunc(r.Unknown, hasCause); i >= 0 {
			f.Since = r.Unknown[i].Since
		}
		all = append(all, diagnose.AtSource(f, c.SQL, first.Operator))
	}
	for _, source := range a.All {
		if source.Unknown != "" {
			note(source.Unknown, 1, source)
		}
	}
	if a.Omitted > 0 {
		note(flink.CauseManySources, a.Omitted, flink.SourceObserved{})
	}
	if hadSources := c.Sources.Watched || c.Sources.Begun && len(r.Known) > 0; hadSources && a.All == nil {
		note(flink.CauseNewJobManager, 0, flink.SourceObserved{})
	}
	r.Unknown = all[:min(len(all), flink.MaxFindings)]
}

// Add takes a gap. It makes room by dropping the oldest suspicion, or else the oldest gap.
func (r *Sources) Add(skip Skip) {
	r.Skips = append(slices.Clone(r.Skips), skip)
	if len(r.Skips) > flink.MaxSkips {
		dropped := max(slices.IndexFunc(r.Skips, func(s Skip) bool { return s.Kind == flink.RowsMayBeSkipped }), 0)
		r.Skips = slices.Delete(r.Skips, dropped, dropped+1)
	}
}

// forgetReadAnew forgets the gaps of sources that have given up their positions, as in a replay.
func (r *Sources) forgetReadAnew(c Reader, sources []flink.SourceObserved, now time.Time) {
	r.Skips = slices.DeleteFunc(slices.Clone(r.Skips), func(s Skip) bool {
		hasReader := func(anew bool) bool {
			return slices.ContainsFunc(sources, func(source flink.SourceObserved) bool {
				place := diagnose.AtSource(flink.Finding{}, c.SQL, source.Operator)
				return source.Anew == anew && cmp.Or(place.Table, place.Operator) == cmp.Or(s.Table, s.Operator)
			})
		}
		return !c.IsRestored || hasReader(true) && !hasReader(false)
	})
	if len(sources) > 0 && !slices.ContainsFunc(sources, func(source flink.SourceObserved) bool { return !source.Anew }) {
		r.Skips, r.ReadAnewAt = nil, now.UTC()
		r.Rereads.Last = ""
	}
}

func (r *Sources) findings() (all []flink.Finding) {
	for _, s := range r.Skips {
		all = append(all, s.Finding)
	}
	return all
}

// findingsIn adds what is not known, where that matters in a state. A job that fails has a cause of its own to tell.
func (r *Sources) findingsIn(state flink.JobState) []flink.Finding {
	all := r.findings()
	for _, f := range r.Unknown {
		if state == flink.Running || state == flink.Suspended && f.Cause == flink.CauseNoRetention {
			all = append(all, f)
		}
	}
	return diagnose.Listed(all)
}

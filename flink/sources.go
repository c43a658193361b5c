package flink

import (
	"cmp"
	"slices"
	"time"
)

// Bounds of what a status tells of the sources of a job.
const (
	MaxSources = 4
	MaxSkips   = 3 // of its findings
)

// Source is a source whose system keeps rows only for a time, or keeps them for the job.
type Source struct {
	Topic     string        `json:",omitempty"` // of Kafka: the one with the shortest retention
	Retention time.Duration `json:",omitzero"`
	Slot      string        `json:",omitempty"` // of PostgreSQL
	Vertex    string        `json:",omitempty"` // only the agent knows it
	Shared    bool          `json:"-"`          // another job needs the slot; the hub sets it
	// IsTable says that Topic is a table of a lake, which keeps its snapshots for Retention, and at most MostSnapshots of them.
	IsTable       bool  `json:",omitzero"`
	MostSnapshots int32 `json:",omitzero"`
}

// SourcesObserved is what a JobManager has heard from the systems that its job reads.
type SourcesObserved struct {
	Asking   bool // some answers are still to come
	Watching bool // the JobManager keeps asking, so its answer can change
	Omitted  int  // sources that All has no room for
	All      []SourceObserved
	// Unsaved names, for each partition, the offsets that Kafka had beyond the saved position when the job was last restored.
	Unsaved  []string
	Claims   *Claims // nil: not told
	Skipping string  // see Status
	// SlotsIn has the names of all slots in each database that has told them, by Slot.Database.
	SlotsIn map[string][]string
}

// SourceObserved is what is known of one source.
type SourceObserved struct {
	Source

	Operator string
	Anew     bool    // the job has started it without a position
	Gap      Finding // of the kind RowsSkipped or RowsMayBeSkipped, without its place and time; zero: none is known
	Position string  // digest of the position before the gap
	Unknown  string  // a cause of NotWatched; empty: each question was answered
	Past     InputPast

	Captures bool   // it reads the log of a database, so the time of a row is that of its change
	Database string // see Slot
	// The findings of the watch have no place and time. Each is zero if it does not hold, or is not known.
	FirstRead, Waits, Unpublished Finding
	IsPublished                   bool // the database has confirmed that it sends the changes of all tables

	Reads Reads
}

// Reads are the attempts at the first read of change capture.
type Reads struct {
	Attempts    int    // under this JobManager
	Sinks       string // names those that get its rows and have no transactions
	Retracts    bool   // an attempt takes back the rows of earlier ones
	LeftOldRows bool   // it was meant to, and could not
}

// retentionNears is the share of a topic's retention from which a job that is behind gets a warning.
const retentionNears = 0.75

// Nears is the finding of a job whose oldest unread record of this source has some age. false: there is time enough.
func (s Source) Nears(age time.Duration, now time.Time) (Finding, bool) {
	warnsAt := time.Duration(retentionNears * float64(s.Retention))
	f := Finding{
		Kind: RetentionNears, Since: now.Add(warnsAt - age).UTC().Truncate(time.Second), Vertex: s.Vertex, Origin: s.Topic,
		Count: age.Truncate(time.Minute).Seconds(), Of: s.Retention.Seconds(),
	}
	if s.IsTable {
		f.Cause = CauseSnapshots
	}
	return f, s.Retention > 0 && age >= warnsAt
}

// RetentionAtRest is the finding of a job that has not read its topics for too long, since it does not run.
func (s Status) RetentionAtRest(now time.Time) (Finding, bool) {
	if s.rests() && !s.Snapshot.CompletedAt.IsZero() {
		for _, source := range s.Sources {
			if f, nears := source.Nears(now.Sub(s.Snapshot.CompletedAt), now); nears {
				return f, true
			}
		}
	}
	return Finding{}, false
}

// ShownFindings are the findings that a job's owner gets. Skipped rows and slots up to acknowledged are left out.
func (s Status) ShownFindings(annotations map[string]string, acknowledged, now time.Time) []Finding {
	shown := slices.DeleteFunc(slices.Clone(s.Findings), func(f Finding) bool { return f.isSkip() && !f.IsSkipAfter(acknowledged) })
	if f, nears := s.RetentionAtRest(now); nears {
		shown = append(shown, f)
	}
	return WithSilence(append(shown, s.SlotFindings(acknowledged)...), annotations)
}

// Inheriting adds to a status what its agent cannot know, since the job ran in an earlier term then.
func (s Status) Inheriting(before Status) Status {
	var skips []Finding
	for _, f := range before.Findings {
		if f.Term = cmp.Or(f.Term, before.Term); f.Term < s.Term && f.IsSkipAfter(s.ReadAnewAt) {
			skips = append(skips, f)
		}
	}
	if len(skips) > 0 {
		s.Findings = slices.Concat(skips[max(len(skips)-MaxSkips, 0):], s.Findings)
	}
	if tellsOnlyNames := slices.ContainsFunc(s.Sources, func(source Source) bool { return source.Slot != "" }); !tellsOnlyNames {
		s.Claims = cmp.Or(s.Claims, before.Claims)
	}
	if hasNotRun := s.State == Suspended || s.State == Pending; hasNotRun && len(s.Sources) == 0 {
		s.Sources = before.Sources
	}
	if hasNotStarted := s.Run == 0 || s.State == Pending; hasNotStarted && len(s.Inputs) == 0 {
		s.Inputs = before.Inputs
	}
	return s.inheritingSlots(before)
}

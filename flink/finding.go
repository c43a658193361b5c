package flink

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// FindingKind names something that is wrong with the rows of a job that runs.
type FindingKind string

// The kinds of findings.
const (
	RowsSkipped         FindingKind = "RowsSkipped"
	RetentionNears      FindingKind = "RetentionNears"
	EventTimeStands     FindingKind = "EventTimeStands"
	RowsAreLate         FindingKind = "RowsAreLate"
	SourcePassesNothing FindingKind = "SourcePassesNothing"
	NoOutput            FindingKind = "NoOutput"
	CheckpointsStall    FindingKind = "CheckpointsStall"
	SlowStep            FindingKind = "SlowStep"
	Skew                FindingKind = "Skew"
	StateGrows          FindingKind = "StateGrows"
	RowsMayBeSkipped    FindingKind = "RowsMayBeSkipped"
	SourceFiltersAll    FindingKind = "SourceFiltersAll"
	NotWatched          FindingKind = "NotWatched"
	SourceShared        FindingKind = "SourceShared"
	SourceMayBeShared   FindingKind = "SourceMayBeShared"
	TableNotPublished   FindingKind = "TableNotPublished"
	SourceWaits         FindingKind = "SourceWaits"
	FirstRead           FindingKind = "FirstRead"
	SlotRests           FindingKind = "SlotRests"
	SlotLeft            FindingKind = "SlotLeft"
)

var (
	harmfulFindings = []FindingKind{
		RowsSkipped, RetentionNears, EventTimeStands, RowsAreLate, SourcePassesNothing, NoOutput, CheckpointsStall, TableNotPublished, SourceWaits,
		SourceShared,
	}
	findingKinds = append(slices.Clone(harmfulFindings), SlowStep, Skew, StateGrows, RowsMayBeSkipped, SourceFiltersAll, NotWatched, SourceMayBeShared,
		FirstRead, SlotRests, SlotLeft)
)

// HarmsOutput reports whether a finding of this kind stops or loses output, or soon will, so that the job needs a person.
func (k FindingKind) HarmsOutput() bool { return slices.Contains(harmfulFindings, k) }

// IsOfSlots reports whether a finding of this kind is about the log that PostgreSQL keeps, and not about the job's rows.
func (k FindingKind) IsOfSlots() bool { return k == SlotRests || k == SlotLeft }

// IsKnown is false for a kind of a later agent.
func (k FindingKind) IsKnown() bool { return slices.Contains(findingKinds, k) }

// Values of Finding.Cause.
const (
	CauseIdleTasks        = "IdleTasks"        // tasks of a source have no partition
	CauseSilentPartitions = "SilentPartitions" // some partitions of a source have no records
	CauseSilentSource     = "SilentSource"     // one of several sources has no rows
	CauseSameTime         = "SameTime"         // each partition has records, and their time does not advance
	CauseFutureRow        = "FutureRow"        // a row has moved the watermark far ahead of the clock

	CauseRetention    = "Retention"    // Kafka has deleted records after the saved position
	CauseOvertaken    = "Overtaken"    // Kafka has deleted records that a replay had yet to read
	CauseShorterTopic = "ShorterTopic" // a partition ends before the saved position
	CauseSlotLost     = "SlotLost"     // PostgreSQL no longer has the replication slot, or its log
	CauseSlotAhead    = "SlotAhead"    // the slot has been confirmed beyond the saved position
	CauseSlotMoved    = "SlotMoved"    // the same, for a source whose own slot never passes its checkpoints
	CauseTruncated    = "Truncated"    // a TRUNCATE has emptied a table, and the source does not pass that on
	CauseBinlogPurged = "BinlogPurged" // MySQL has deleted the log at the saved position
	CauseNewTopic     = "NewTopic"     // a topic was deleted and created again
)

// CauseTableTruncated is CauseTruncated for a source that knows the table, which is then the Origin.
const CauseTableTruncated = "TableTruncated"

// CauseTotals is a cause of SlowStep: the step keeps totals of GROUP BY, and spec.maxDelay would let it work in batches.
const CauseTotals = "Totals"

// Causes that the watch of a database or a lake finds.
const (
	CauseSlotCreation = "SlotCreation" // of SourceWaits: PostgreSQL creates a slot only when the open transactions have ended
	CauseTableLock    = "TableLock"    // of SourceWaits: another session has locked the table
	CauseInOnePiece   = "InOnePiece"   // of FirstRead: no checkpoint and no stop completes before its end
	CauseUnpublished  = "Unpublished"  // of RowsSkipped: a table was outside its publication for some time
	CauseSnapshots    = "Snapshots"    // of RetentionNears: those of a lake's table expire
	CauseNoLook       = "NoLook"       // of NotWatched: a database does not answer while the job runs
)

// Causes of RowsMayBeSkipped.
const (
	CauseFewOffsets  = "FewOffsets"  // Kafka has deleted so few offsets that all can be markers of transactions
	CauseSlotUnused  = "SlotUnused"  // the slot is ahead and has no statistics: it is new, or PostgreSQL has crashed
	CauseOtherServer = "OtherServer" // MySQL has deleted transactions of a server that the saved position does not name
	CauseLateAnswer  = "LateAnswer"  // the job has read on before the source's system answered
	CauseReadAgain   = "ReadAgain"   // a first read began again, so the sinks in Origin can keep rows that were deleted meanwhile
)

// Causes of NotWatched. Its Count is the number of sources, steps or findings.
const (
	CauseNoAnswer      = "NoAnswer"      // the system of a source does not answer
	CauseNoAccess      = "NoAccess"      // it refuses the source's login
	CauseNoPosition    = "NoPosition"    // the saved position cannot be read
	CauseNoTopicID     = "NoTopicID"     // the id of a topic cannot be compared
	CauseNoRetention   = "NoRetention"   // Kafka does not tell the settings of a topic
	CauseNewJobManager = "NewJobManager" // only the JobManager that started the job knows its sources
	CauseManySources   = "ManySources"   // the job has more sources than the agent follows
	CauseNoMetrics     = "NoMetrics"     // some steps are not measured
	CauseNoSample      = "NoSample"      // no step is measured
	CauseNoLateCount   = "NoLateCount"   // the watermark of an operator that counts no late rows is in the future
	CauseUncorrected   = "Uncorrected"   // the launcher cannot correct the classes of a source of change capture
	CauseManyFindings  = "ManyFindings"  // the job has more findings than a status holds
)

// Bounds of the findings in a status, which keep them below 2 KiB.
const (
	MaxFindings    = 5
	MaxFindingText = 64 // bytes of each text
)

// FindingText is a text that fits into a finding.
func FindingText(text string) string {
	if len(text) <= MaxFindingText {
		return text
	}
	return strings.ToValidUTF8(text[:MaxFindingText-len("…")], "") + "…"
}

// Finding is one thing that is wrong with the rows of a job. The API describes its figures for each kind.
type Finding struct {
	Kind       FindingKind
	Cause      string `json:",omitempty"` // empty: not known
	Since      time.Time
	Vertex     string    `json:",omitempty"` // its id
	Operator   string    `json:",omitempty"`
	Table      string    `json:",omitempty"` // of SQL: that the operator reads, or that its rows go to
	Line       int32     `json:",omitzero"`  // of that table's CREATE TABLE or INSERT
	Partitions string    `json:",omitempty"` // with CauseSilentPartitions
	Origin     string    `json:",omitempty"` // the topic, slot or file of RowsSkipped and RetentionNears
	Count      float64   `json:",omitzero"`
	Of         float64   `json:",omitzero"`
	Watermark  time.Time `json:",omitzero"`
	Silenced   bool      `json:"-"`         // by the job's owner; the hub sets it
	Term       int32     `json:",omitzero"` // in which it was found, if the hub has kept it from an earlier one

	Publication string `json:",omitempty"` // of TableNotPublished
}

// IsSkipAfter reports whether the finding is of rows that were skipped after a time, or may have been.
func (f Finding) IsSkipAfter(t time.Time) bool { return f.isSkip() && f.Since.After(t) }

func (f Finding) isSkip() bool { return f.Kind == RowsSkipped || f.Kind == RowsMayBeSkipped }

// SilenceAnnotation lists the kinds of findings that a job's owner does not want to hear of, with commas.
const SilenceAnnotation = "findings.waterwheel.dev/silence"

func silencedKinds(annotations map[string]string) []FindingKind {
	var kinds []FindingKind
	for word := range strings.FieldsSeq(strings.ReplaceAll(annotations[SilenceAnnotation], ",", " ")) {
		kinds = append(kinds, FindingKind(word))
	}
	return kinds
}

// WithSilence marks the findings that the annotations of their job silence.
func WithSilence(findings []Finding, annotations map[string]string) []Finding {
	marked := slices.Clone(findings)
	for i := range marked {
		marked[i].Silenced = slices.Contains(silencedKinds(annotations), marked[i].Kind)
	}
	return marked
}

func (f *faults) silence(annotations map[string]string) {
	for _, kind := range silencedKinds(annotations) {
		if !kind.IsKnown() {
			known := strings.ReplaceAll(strings.Trim(fmt.Sprint(findingKinds), "[]"), " ", ", ")
			f.add(fmt.Sprintf("metadata.annotations[%q]", SilenceAnnotation), string(kind), "must list kinds of findings: "+known)
		}
	}
}

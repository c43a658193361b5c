package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// rowsDoNotFlow tells the findings of a job's agent. Names of operators and tables are the job's text, so they stand in the quote.
func rowsDoNotFlow(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Job.Deleting {
		return finding{}, false
	}
	var found finding
	var places []string
	for i, one := range f.Status.Findings {
		isOutdated := f.Cluster.Freshness != Live && one.Kind != flink.RowsSkipped
		hasOwnRule := one.Kind == flink.FirstRead || one.Kind.IsOfSlots()
		if one.Silenced || !one.Kind.IsKnown() || isOutdated || hasOwnRule {
			continue
		}
		if found.reason == "" && one.Kind.HarmsOutput() {
			found.reason, found.since, found.place = string(one.Kind), one.Since, beforeReport
			found.leads = one.Kind == flink.RowsSkipped // no edit helps a job that fails for it
		}
		places = append(places, placeOf(one)+": "+figuresOf(one))
		asksToAcceptAGap := one.Kind == flink.RowsSkipped || one.Kind == flink.RowsMayBeSkipped
		found.addsToQuote = found.addsToQuote || needsOwnerOfDatabase(one) || asksToAcceptAGap
		if !slices.ContainsFunc(f.Status.Findings[:i], func(other flink.Finding) bool { return meaning(other) == meaning(one) }) {
			found.says = sentences(found.says, meaning(one))
			found.remedies = append(found.remedies, f.remediesFor(one)...)
		}
	}
	found.quote.Text = strings.Join(places, "\n")
	found.detail = sentences(found.says, withoutCommands(sentences(places...)))
	return found, len(places) > 0
}

func (f *Facts) remediesFor(one flink.Finding) []flink.Remedy {
	switch {
	case one.Cause == flink.CauseNewJobManager:
		return f.allowed(flink.Remedies(flink.RemedyRestart))
	case one.Kind == flink.SourceMayBeShared, one.Kind == flink.NotWatched, one.Kind == flink.SourceFiltersAll, needsOwnerOfDatabase(one):
		return nil
	case one.Cause == flink.CauseOvertaken, one.Kind == flink.RowsMayBeSkipped: // a replay would lack the same records, or be in vain
		return flink.Remedies(flink.RemedyAcknowledge)
	case one.Kind == flink.RowsSkipped && !f.mustReadAgain(one):
		return append(flink.Remedies(flink.RemedyAcknowledge), f.readAgain()...)
	case one.Kind == flink.RowsSkipped:
		return append(f.readAgain(), flink.Remedy{Kind: flink.RemedyAcknowledge})
	case one.Kind == flink.RetentionNears && (f.Status.State == flink.Suspended || f.Status.State == flink.Failed):
		return nil // other rules say how it starts again
	}
	return f.allowed([]flink.Remedy{{Kind: flink.RemedyEdit, Target: cureFor(one)}})
}

// needsOwnerOfDatabase reports whether a finding has a statement that ends it, and no remedy of ours.
func needsOwnerOfDatabase(f flink.Finding) bool {
	return f.Kind == flink.TableNotPublished || f.Kind == flink.SourceWaits
}

func meaning(f flink.Finding) string {
	switch {
	case f.Kind == flink.NotWatched:
		return blindSpotOf(f).meaning
	case f.Cause == flink.CauseSnapshots:
		return "The job is so far behind that snapshots of a table can expire before it reads them"
	case f.Cause == flink.CauseReadAgain:
		return "The first read of a table began again, so a sink without transactions can keep rows that were deleted meanwhile"
	case f.Cause == flink.CauseUnpublished:
		return "Changes were skipped while a table was outside its publication"
	}
	if f.Cause == flink.CauseTruncated || f.Cause == flink.CauseTableTruncated {
		return "A table was emptied, and its copy was not"
	}
	return meaningOf[f.Kind]
}

var meaningOf = map[flink.FindingKind]string{
	flink.RowsSkipped:         "Rows were skipped, since a source no longer had the saved position",
	flink.RetentionNears:      "The job is so far behind that Kafka's retention can delete unread records",
	flink.EventTimeStands:     "Event time stands, so no window closes",
	flink.RowsAreLate:         "Rows are dropped as late",
	flink.SourcePassesNothing: "A source reads records and passes none on",
	flink.NoOutput:            "A sink has got no row since the last edit",
	flink.CheckpointsStall:    "Checkpoints do not complete, so sinks with transactions commit nothing",
	flink.SlowStep:            "One step is too slow for the job's input",
	flink.Skew:                "One task has most of the work of its step",
	flink.StateGrows:          "The job's state keeps growing",
	flink.RowsMayBeSkipped:    "It is not known whether a source has skipped rows",
	flink.SourceShared:        "Another job uses the same replication slot or server id, so both can fail or miss changes",
	flink.SourceMayBeShared:   "Another job has a replication slot of the same name",
	flink.SourceFiltersAll:    "A source filters out each record that it reads, which may be as intended",
	flink.TableNotPublished:   "PostgreSQL sends no changes of a table, since its publication lacks it",
	flink.SourceWaits:         "A source gives no rows, since it waits for another session of its database",
}

func placeOf(f flink.Finding) string {
	var parts []string
	if f.Line > 0 {
		parts = append(parts, fmt.Sprintf("line %d", f.Line))
	}
	if f.Table != "" {
		parts = append(parts, "table "+f.Table)
	}
	return strings.Join(append(parts, cmp.Or(f.Operator, "the job")), ", ")
}

func figuresOf(f flink.Finding) string {
	since := " since " + moment(f.Since)
	switch f.Kind {
	case flink.NotWatched:
		return blindSpotOf(f).cause
	case flink.RowsSkipped, flink.RowsMayBeSkipped:
		return gapOf(f)
	case flink.SourceShared, flink.SourceMayBeShared:
		return sharingOf(f)
	case flink.RetentionNears:
		return RetentionWords(f)
	case flink.TableNotPublished:
		return unpublishedOf(f)
	case flink.SourceWaits:
		return waitOf(f)
	case flink.EventTimeStands:
		mark := "there is no watermark"
		if !f.Watermark.IsZero() {
			mark = "the watermark stays at " + moment(f.Watermark)
		}
		why := map[string]string{
			flink.CauseIdleTasks:        "the source has more tasks than partitions",
			flink.CauseSilentPartitions: "no record comes from " + f.Partitions,
			flink.CauseSilentSource:     "the source gets no rows",
			flink.CauseSameTime:         "the time of the rows does not advance",
		}[f.Cause]
		return fmt.Sprintf("%s, as %s. Rows that wait%s: %.0f", mark, cmp.Or(why, "a task gets no rows, or their time does not advance"), since, f.Count)
	case flink.RowsAreLate:
		if f.Cause == flink.CauseFutureRow && f.Count == 0 {
			return fmt.Sprintf("a row has moved the watermark to %s. Flink counts no late rows here. Rows read behind that watermark: %.0f", moment(f.Watermark), f.Of)
		}
		if f.Cause == flink.CauseFutureRow {
			return fmt.Sprintf("a row has moved the watermark to %s. Late: %.0f of %.0f records", moment(f.Watermark), f.Count, f.Of)
		}
		return fmt.Sprintf("%.0f of %.0f records were late in the last three minutes", f.Count, f.Of)
	case flink.SourcePassesNothing, flink.SourceFiltersAll:
		return fmt.Sprintf("records read and dropped%s: %.0f", since, f.Count)
	case flink.NoOutput:
		return fmt.Sprintf("its sources have read %.0f rows%s", f.Count, since)
	case flink.CheckpointsStall:
		return fmt.Sprintf("no checkpoint has passed it%s. Failed so far: %.0f", since, f.Count)
	case flink.SlowStep:
		if f.Of == 0 {
			return fmt.Sprintf("it is full at %.0f records a second, and its sources fall behind", f.Count)
		}
		return fmt.Sprintf("it is full at %.0f records a second, and at least %.0f wait in front of its sources", f.Count, f.Of)
	case flink.Skew:
		return fmt.Sprintf("one task is %.0f %% busy, and the others %.0f %%", f.Count, f.Of)
	default:
		return fmt.Sprintf("it has %s of state, and gets %s more each hour", flink.SizeText(int64(f.Of)), flink.SizeText(int64(f.Count)))
	}
}

func sharingOf(f flink.Finding) string {
	if f.Kind == flink.SourceMayBeShared {
		return "job " + f.Origin + " has it. It is not known whether the server is the same, until both jobs have started a run of this release"
	}
	other := "another job"
	if f.Origin != "" {
		other = "job " + f.Origin
	}
	return fmt.Sprintf("%s uses its '%s' on the same server", other, f.Cause)
}

// cureFor is the key of cures.
func cureFor(f flink.Finding) string {
	if slices.Contains([]string{flink.CauseFutureRow, flink.CauseSameTime, flink.CauseTotals}, f.Cause) {
		return f.Cause
	}
	return string(f.Kind)
}

// cure is an edit that ends a finding.
type cure struct{ title, inSQL, inProgram, warning string }

var cures = map[string]cure{
	inChunks: {
		"Read large tables in chunks", "Add 'scan.incremental.snapshot.enabled' = 'true' to the table. That source saves its progress, and stops at once.",
		"Use the incremental source of Flink CDC. It saves its progress, and stops at once.", "The other source reads the table from its beginning.",
	},
	string(flink.EventTimeStands): {
		"Let idle inputs time out", "Begin the SQL with SET 'table.exec.source.idle-timeout' = '1 min';", "Add withIdleness to the source's WatermarkStrategy.",
		"Rows of an input that wakes up again can be late.",
	},
	flink.CauseSameTime: {
		"Check the time of the rows", "Check the column and the unit in the WATERMARK clause, and the clocks of the producers.",
		"Check the timestamp assigner of the source's WatermarkStrategy, and the clocks of the producers.", "",
	},
	string(flink.RowsAreLate): {
		"Wait longer for rows", "Raise the delay in the WATERMARK clause.", "Raise the delay of the source's WatermarkStrategy.",
		"Windows close that much later. Rows that were dropped stay missing.",
	},
	flink.CauseFutureRow: {
		"Keep wrong times out of the watermark",
		"Write the clause as WATERMARK FOR ts AS CASE WHEN ts < CURRENT_TIMESTAMP + INTERVAL '1' DAY THEN ts END, with your column and delay. " +
			"Then replay the sources, since the windows' state has the wrong time.",
		"Filter such rows out before the WatermarkStrategy.", "",
	},
	string(flink.SourcePassesNothing): {
		"Correct the source's format", "Remove 'ignore-parse-errors' to see why records cannot be read, and correct the table's format.",
		"Correct the source's deserializer.", "Records that were dropped stay missing until the source reads them again.",
	},
	string(flink.SourceShared): {
		"Give one of the jobs its own", ownSlotOrID, ownSlotOrID, "A new slot lacks earlier changes, so that job must read its tables again.",
	},
	string(flink.NoOutput): {"Correct the last edit", "Check its filters and joins, or roll it back.", "Check its filters and joins, or roll it back.", ""},
	string(flink.CheckpointsStall): {
		"Let checkpoints pass", unblockCheckpoints, unblockCheckpoints, "",
	},
	string(flink.RetentionNears): {"Let the job catch up", catchUp, catchUp, ""},
	string(flink.SlowStep):       {"Give the step more tasks", moreTasks, moreTasks, ""},
	flink.CauseTotals: {
		"Let the totals work in batches", "If results may be a second late, set spec.maxDelay: 1s, which keeps the state. Otherwise raise spec.parallelism.",
		moreTasks, "Readers then see fewer updates of each total.",
	},
	string(flink.Skew): {
		"Spread the work", "For totals of GROUP BY, set spec.maxDelay. Otherwise spread the records over more keys or partitions.",
		"Aggregate before the shuffle, or spread the records over more keys or partitions.", "",
	},
	string(flink.StateGrows): {
		"Let state expire", "Begin the SQL with SET 'table.exec.state.ttl' = '7 d'; and choose the time for which a key is needed.", "Give the state a TTL.",
		"A key that comes back later starts from nothing.",
	},
}

const (
	unblockCheckpoints = "If the step is full, raise spec.parallelism or set execution.checkpointing.unaligned.enabled. Otherwise look at its log."
	catchUp            = "Raise spec.parallelism, or switch on spec.autoscale. To gain time, raise the topic's retention.ms and restart the job."
	toRocksDB          = "If all of it is needed, move it from the heap to disk while the job still works: add state.backend.type: rocksdb to spec.flinkConfiguration."
	ownSlotOrID        = "Set a slot.name or server-id that no other job has on that server, or delete one of the jobs."
	moreTasks          = "Raise spec.parallelism, or switch on spec.autoscale. If the step waits for another system, make that one faster."
)

// cured is the advice of an edit that ends a finding. Any other advice stays as it is.
func (f *Facts) cured(a Advice) Advice {
	c, is := cures[a.Target]
	if !is || a.Kind != flink.RemedyEdit {
		return a
	}
	outgrowsHeap := a.Target == string(flink.StateGrows) && f.Job.StateIsOnHeap
	a.Target, a.Title, a.Note, a.Warning = "", c.title, c.inProgram, c.warning
	if f.Job.IsSQL {
		a.Note = c.inSQL
	}
	if outgrowsHeap {
		a.Note += " " + toRocksDB
	}
	return a
}

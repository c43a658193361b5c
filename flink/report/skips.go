package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// gapOf says what a source no longer had, or why that is not known.
func gapOf(f flink.Finding) string {
	log := flink.SizeText(int64(f.Count))
	text := map[string]string{
		flink.CauseRetention:    fmt.Sprintf("Kafka had deleted %.0f unread records of topic %s", f.Count, f.Origin),
		flink.CauseOvertaken:    fmt.Sprintf("Kafka had deleted %.0f records before the replay came to them. It continued at the oldest record", f.Count),
		flink.CauseShorterTopic: fmt.Sprintf("topic %s ended before the saved position, so it was created again or has lost records", f.Origin),
		flink.CauseSlotLost:     fmt.Sprintf("replication slot %s was lost, with the changes in %s of PostgreSQL's log", f.Origin, log),
		flink.CauseSlotAhead:    fmt.Sprintf("replication slot %s had moved past the snapshot, by the changes in %s of PostgreSQL's log", f.Origin, log),
		flink.CauseSlotMoved:    fmt.Sprintf("replication slot %s had been moved past the saved position, by the changes in %s of PostgreSQL's log. Another reader has used it, or it was created again", f.Origin, log),
		flink.CauseTruncated:    fmt.Sprintf("a TRUNCATE had emptied a table that is read through replication slot %s. The source passes no TRUNCATE on, so the sinks keep the old rows", f.Origin),
		flink.CauseBinlogPurged: fmt.Sprintf("MySQL had deleted its binary log at the saved position in %s", f.Origin),
		flink.CauseNewTopic:     fmt.Sprintf("topic %s had been deleted and created again. The source kept its offsets in the old topic, which can skip the first records of the new one", f.Origin),
		flink.CauseUnpublished:  fmt.Sprintf("table %s was in its publication again. PostgreSQL does not send its changes from the time before", f.Origin),

		flink.CauseTableTruncated: fmt.Sprintf("a TRUNCATE had emptied table %s. The sinks keep the old rows, unless the job applies that statement itself", f.Origin),

		flink.CauseFewOffsets:  fmt.Sprintf("Kafka had deleted %.0f unread offsets of topic %s. So few can be markers of transactions, which hold no row", f.Count, f.Origin),
		flink.CauseSlotUnused:  fmt.Sprintf("replication slot %s was ahead by %s and had no statistics. After a crash of PostgreSQL that is harmless. If the slot was created again, changes are missing", f.Origin, log),
		flink.CauseOtherServer: "MySQL had deleted transactions of a server that the saved position does not name. That is harmless if they are older than the job",
		flink.CauseLateAnswer:  "the job had read on before the source's system confirmed the saved position",
		flink.CauseReadAgain: fmt.Sprintf("its first read had begun again. Rows of the earlier attempt that were deleted before the next can stay in %s. %s",
			f.Origin, strings.TrimSuffix(describeExactWay(EmptyState, nil), ".")),
	}[f.Cause]
	if text == "" { // a connector of the launcher can have a cause of its own
		text = "the source's system did not confirm the saved position in " + f.Origin
	}
	if f.Cause == flink.CauseRetention && f.Count == 0 {
		text = "Kafka had deleted the saved position in topic " + f.Origin
	}
	if f.Of > 0 {
		text += fmt.Sprintf(". The source continued at the end, and so skipped at least %.0f more that Kafka has", f.Of)
	}
	return "at " + moment(f.Since) + " " + text
}

func isReread(f flink.Finding) bool { return f.Cause == flink.CauseReadAgain }

// RetentionWords tell a finding of the kind RetentionNears.
func RetentionWords(f flink.Finding) string {
	age, retention := time.Duration(f.Count)*time.Second, time.Duration(f.Of)*time.Second
	outcome := "will soon be deleted"
	if age >= retention {
		outcome = "may be deleted already"
	}
	if f.Cause == flink.CauseSnapshots {
		return fmt.Sprintf("Table %s keeps snapshots for %s, and the job is %s behind, so unread snapshots %s", f.Origin, Span(retention), Span(age), outcome)
	}
	return fmt.Sprintf("Topic %s keeps records for %s, and the job is %s behind, so unread records %s", f.Origin, Span(retention), Span(age), outcome)
}

// Span is a length of time in its largest unit that fits twice.
func Span(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%.0f days", d.Hours()/24)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%.0f hours", d.Hours())
	case d >= 2*time.Minute:
		return fmt.Sprintf("%.0f minutes", d.Minutes())
	}
	return fmt.Sprintf("%.0f seconds", d.Seconds())
}

// mustReadAgain reports whether accepting a gap would not help: change capture fails for as long as it has the lost position.
func (f *Facts) mustReadAgain(gap flink.Finding) bool {
	lacksLog := gap.Cause == flink.CauseSlotLost || gap.Cause == flink.CauseBinlogPurged
	return lacksLog && (f.Status.State == flink.Failing || f.Status.State == flink.Failed)
}

// readAgain are the remedies with which the sources of a job give up their positions.
func (f *Facts) readAgain() []flink.Remedy {
	if f.Job.IsSQL {
		return f.replayOnRequest()
	}
	return f.allowed(flink.Remedies(flink.RemedyRestartEmpty))
}

// changeLacksOldRow adds the way on for a job that fails at a change in PostgreSQL's log, which no setting alters afterwards.
func changeLacksOldRow(f *Facts, e *flink.Explanation) (finding, bool) {
	return finding{remedies: f.readAgain()}, e.Quote.ID == "replica-identity"
}

// snapshotHasExpired adds the way on for a job whose position in a table of a lake no longer exists. No replay
// takes such a source.
func snapshotHasExpired(f *Facts, e *flink.Explanation) (finding, bool) {
	return finding{remedies: f.allowed(flink.Remedies(flink.RemedyRestartEmpty)), leads: true}, e.Quote.ID == "snapshot-expired"
}

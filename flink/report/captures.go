package report

import (
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// largeTable is the number of rows from which a first read in one piece is worth an edit.
const largeTable = 100_000

const inChunks = "InChunks" // a key of cures

// readsTables tells how far the first read of change capture is, and that a stop waits for it.
func readsTables(f *Facts, _ *flink.Explanation) (finding, bool) {
	found := finding{addsToQuote: true}
	var places []string
	var all flink.Finding
	for _, one := range f.Status.Findings {
		if one.Kind != flink.FirstRead || one.Silenced {
			continue
		}
		places = append(places, placeOf(one)+": "+progressOf(one))
		all.Count, all.Of = all.Count+one.Count, all.Of+one.Of
		if one.Cause == flink.CauseInOnePiece {
			all.Cause = one.Cause
		}
		if one.Cause == flink.CauseInOnePiece && max(one.Count, one.Of) >= largeTable {
			found.remedies = f.allowed([]flink.Remedy{{Kind: flink.RemedyEdit, Target: inChunks}})
		}
	}
	found.says = "The job still reads the rows that its tables had at the start: " + progressOf(all)
	switch {
	case all.Cause == "":
	case f.reported.Situation == takingSavepoint:
		found.says = sentences(found.says, "The stop waits for the end of that read, since this source can save nothing before")
	default:
		found.says = sentences(found.says, "No checkpoint and no stop completes before its end, and after a failure the read begins again")
	}
	found.quote.Text = strings.Join(places, "\n")
	found.detail = sentences(found.says, withoutCommands(sentences(places...)))
	return found, len(places) > 0 && f.Cluster.Freshness == Live
}

const takingSavepoint = "TakingSavepoint"

// progressOf counts from the last start of the tasks, as Flink does.
func progressOf(f flink.Finding) string {
	switch {
	case f.Of <= f.Count:
		return fmt.Sprintf("%.0f rows so far", f.Count)
	case f.Cause == flink.CauseInOnePiece:
		return fmt.Sprintf("%.0f of about %.0f rows (%d %%)", f.Count, f.Of, int(100*f.Count/f.Of))
	}
	return fmt.Sprintf("%.0f of about %.0f rows since its last start", f.Count, f.Of)
}

func waitOf(f flink.Finding) string {
	since := "since " + moment(f.Since)
	text := since + " another session locks table " + f.Origin
	if f.Cause == flink.CauseSlotCreation {
		text = fmt.Sprintf("%s PostgreSQL cannot create replication slot %s, as an older transaction is still open", since, f.Origin)
	}
	if f.Count > 0 {
		text += fmt.Sprintf(". It waits for process %d of pg_stat_activity. To end that session: SELECT pg_terminate_backend(%[1]d);", int64(f.Count))
	}
	return text
}

func unpublishedOf(f flink.Finding) string {
	text := fmt.Sprintf("publication %s lacks table %s since %s", f.Publication, f.Origin, moment(f.Since))
	if f.Count > 1 {
		text += fmt.Sprintf(", and %.0f more", f.Count-1)
	}
	return fmt.Sprintf("%s. The database's owner must run: ALTER PUBLICATION %s ADD TABLE %s;", text, f.Publication, f.Origin)
}

package blame

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// The launcher watches records from the second attempt of a task on, so a record is proven at the third failure.
const (
	failuresForSuspect = 2
	failuresForProof   = 3
)

// Facts are what is known of a job whose own program keeps failing.
type Facts struct {
	SQL      string // empty: it is a jar, or Python
	Cause    flink.Cause
	Failures int
	Proven   flink.FailedRecord // zero: none is
	Unsaved  string             // the records after its newest snapshot; empty: not known

	MayCheck  bool // its spec lets a check run the program
	HasOthers bool // it has failed at another record too, or was asked to skip one lately
}

// Explain adds the record or the range to the explanation of such a job.
func Explain(e flink.Explanation, f Facts) flink.Explanation {
	awaitsProof := f.Cause.Record.IsProven() && f.Failures <= failuresForProof
	switch {
	case f.Proven.IsProven():
		e.Why = failsAtRecord + f.adviseEdit()
		e.Quote.Text = strings.TrimPrefix(e.Quote.Text+"\n"+f.nameRecord()+f.nameLines(), "\n")
		e.Remedies = slices.Concat(f.listSkips(), e.Remedies)
	case f.Failures >= failuresForSuspect && !awaitsProof && f.Unsaved != "":
		e.Why = strings.TrimPrefix(strings.TrimSuffix(e.Why, ".")+". "+noRecordProven, ". ")
		e.Quote.Text = strings.TrimPrefix(e.Quote.Text+"\n"+rangeIs+f.Unsaved, "\n")
	}
	return e
}

// listSkips has the usual choice first. A check can try only the formats and expressions of SQL.
func (f Facts) listSkips() []flink.Remedy {
	one := flink.Remedy{Kind: flink.RemedySkipRecord, Target: f.Proven.Place}
	all := flink.Remedy{Kind: flink.RemedySkipFailing}
	isTried := f.Proven.By == flink.ProvenByFormat || f.Proven.By == flink.ProvenByStep
	switch {
	case f.SQL == "" || !f.MayCheck || !isTried:
		return []flink.Remedy{one}
	case f.HasOthers:
		return []flink.Remedy{all, one}
	}
	return []flink.Remedy{one, all}
}

func (f Facts) nameRecord() string {
	parts := strings.Split(f.Proven.Place, ":")
	if len(parts) < 3 { // a record that this release has not written
		return fmt.Sprintf(recordIs, f.Proven.Place, "?", "?")
	}
	source, topic, hasSource := strings.Cut(parts[0], "/")
	if hasSource {
		return fmt.Sprintf(recordIs, topic+" of source "+source, parts[1], parts[2])
	}
	return fmt.Sprintf(recordIs, parts[0], parts[1], parts[2])
}

// nameLines names the statements that fail, or else the table whose format does.
func (f Facts) nameLines() string {
	if f.Proven.Lines != "" {
		return "; spec.sql, line " + strings.ReplaceAll(f.Proven.Lines, ",", " or ")
	}
	source, _, _ := strings.Cut(f.Cause.Task, " -> ")
	if at := diagnose.AtSource(flink.Finding{}, f.SQL, source); at.Line > 0 && f.Proven.By == flink.ProvenByFormat {
		return fmt.Sprintf("; spec.sql, table %s in line %d", at.Table, at.Line)
	}
	return ""
}

var (
	strictCast = regexp.MustCompile(`(?i)\bCAST\s*\(`)
	// ofCast matches the exceptions of Flink's conversions from a text.
	ofCast = regexp.MustCompile(`\.(NumberFormat|DateTime|DateTimeParse|Table)Exception$`)
)

// adviseEdit names the edit with which the job would pass all such records.
func (f Facts) adviseEdit() string {
	switch {
	case f.SQL == "":
		return catchInProgram
	case f.Proven.By == flink.ProvenByFormat:
		return ignoreParseErrors
	case f.Proven.By == flink.ProvenByStep && ofCast.MatchString(f.Cause.Class) && strictCast.MatchString(f.SQL):
		return useTryCast
	}
	return filterRows
}

const (
	failsAtRecord     = "The job cannot get past one record. Its saved state is not damaged. "
	catchInProgram    = "To pass all such records, have the program catch this error"
	useTryCast        = "If a CAST fails, TRY_CAST passes all such records: it gives NULL for a value that it cannot convert"
	filterRows        = "To pass all such records, leave their rows out with WHERE"
	ignoreParseErrors = "With its option ignore-parse-errors, a format such as JSON or CSV passes all such records. " +
		"It then drops them, or sets the fields that it cannot read to NULL, and does not count them"

	recordIs       = "The record: topic %s, partition %s, offset %s"
	noRecordProven = "No single record is proven to be the cause: a sink, or a step with state, can fail for a row that came earlier"
	rangeIs        = "Records after the newest snapshot: "
)

package admin

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/flink/sql"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Agents count the lines of spec.sql. For a job with spec.sqlFiles, people are told the lines of their files.

// report is what people are told of a job.
func (known *jobFacts) report(job store.Job) report.Report {
	r := report.Of(known.Facts)
	if r.Quote.Text == "" || r.Status.RecordedGeneration != job.Generation {
		return r
	}
	files := runningFiles(job)
	if r.Status.Situation == string(plan.PreflightRefused) {
		files = sql.FilesOf(job.Spec.SQL)
	}
	r.Quote.Text, r.Status.Message = files.Named(r.Quote.Text), files.Named(r.Status.Message)

	return r
}

func runningFiles(job store.Job) sql.Files { return sql.FilesOf(job.RunningSpec().SQL) }

func nameFilesInStatus(s *flinkv1.JobStatus, job store.Job) {
	if s.GetRecordedGeneration() != job.Generation {
		return
	}
	for _, f := range s.GetFindings() {
		f.SetPlace(runningFiles(job).Place(int(f.GetLine())))
	}
	if s.HasRefusedChange() && s.GetRefusedChange().GetGeneration() == job.Generation {
		nameFilesInVerdict(s.GetVerdict(), sql.FilesOf(job.Spec.SQL))
	}
}

func nameFilesInGraph(g *flinkv1.Graph, job store.Job) {
	files := runningFiles(job)
	for _, step := range g.GetSteps() {
		step.SetPlace(files.Place(int(step.GetLine())))
	}
}

// showPreviewOfFiles is showPreview for an edit to this SQL.
func showPreviewOfFiles(p Preview, files sql.Files) *adminv1.PreviewJobResponse {
	o, check := &p.Outcome, &p.Outcome.Check.Result
	p.Effects, o.Warnings = namedEach(files, p.Effects), namedEach(files, o.Warnings)
	o.Forbidden, o.Verdict.Reason = files.Named(o.Forbidden), files.Named(o.Verdict.Reason)
	check.Message, check.Report = files.Named(check.Message), files.Named(check.Report)
	shown := showPreview(p)
	nameFilesInVerdict(shown.GetCheck().GetVerdict(), files)

	return shown
}

func nameFilesInVerdict(v *flinkv1.StateVerdict, files sql.Files) {
	if v == nil || files == nil {
		return
	}
	v.SetNotes(namedEach(files, v.GetNotes()))
	for _, part := range v.GetParts() {
		var places []string
		for _, line := range part.GetLines() {
			places = append(places, files.Place(int(line)))
		}
		if !part.GetRemoved() && !slices.Contains(places, "") {
			part.SetPlaces(places)
		}
	}
}

// notesOn are for the person who has applied a spec.
func notesOn(spec flink.Spec) []string {
	return namedEach(sql.FilesOf(spec.SQL), append(flink.SQLWarnings(spec.SQL), flink.Notes(spec)...))
}

func namedEach(files sql.Files, texts []string) (named []string) {
	for _, text := range texts {
		named = append(named, files.Named(text))
	}

	return named
}

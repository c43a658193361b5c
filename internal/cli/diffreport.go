package cli

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/preview"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const asMarkdown output = "markdown"

const requireState = "state"

// diffReport gathers the verdicts of one diff, for scripts and pull requests.
type diffReport struct {
	form    output
	require string

	jobs  []*adminv1.JobDiff
	texts []string     // what a person is told of each job
	text  bytes.Buffer // the same of the job that is judged now
}

func (r *diffReport) validate(isChecked bool) error {
	switch {
	case !slices.Contains([]output{asTable, asJSON, asMarkdown}, r.form):
		return usagef("-o %s: must be json or markdown", r.form)
	case r.require != "" && r.require != requireState:
		return usagef("--require %q: must be state", r.require)
	case r.require != "" && !isChecked:
		return usagef("--require state needs --check: only the job's cluster can prove that")
	}
	return nil
}

// around runs a diff, and prints the report in place of its text. It does that after an error too.
func (r *diffReport) around(cmd *cobra.Command, diff func() error) error {
	if r.form == asTable {
		return diff()
	}
	out := cmd.OutOrStdout()
	cmd.SetOut(&r.text)
	defer cmd.SetOut(out)
	err := diff()
	all := adminv1.DiffOutput_builder{Jobs: r.jobs}
	if e, ok := errors.AsType[*exitError](err); err != nil && (!ok || len(r.jobs) == 0 || e.code == ExitUnreachable) {
		all.Error = errorText(err)
	}
	var unwritten error
	if r.form == asMarkdown {
		_, unwritten = io.WriteString(out, commentOn(all.Build(), r.texts))
	} else {
		_, unwritten = out.Write(manifest.JSON(all.Build()))
	}
	return cmp.Or(unwritten, err)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return strings.TrimSpace(asText(err.Error()))
}

// add takes the last preview of a manifest, if there is one, and what has failed. It returns the failure that counts.
func (r *diffReport) add(d document, p *adminv1.PreviewJobResponse, err error) error {
	m := d.Value.GetMetadata()
	job := adminv1.JobDiff_builder{Tenant: m.GetTenant(), Name: m.GetName(), File: d.File, Preview: p}
	job.Verdict, job.Reason = judgePreview(p, err)
	if p != nil {
		job.Restarts = new(p.GetAction() == string(preview.Restart) || p.GetAction() == string(preview.Move))
	}
	if verdict := p.GetCheck().GetVerdict(); verdict != nil {
		job.Statements, job.Ways = judgeStatements(d, verdict), listWaysOn(p.GetCheck())
	}
	r.jobs = append(r.jobs, job.Build())
	r.texts = append(r.texts, strings.TrimSpace(r.text.String()+errorText(err)))
	r.text.Reset()
	switch {
	case r.require == "":
		return err
	case preview.IsSafe(job.Verdict):
		return nil
	case err != nil:
		return err
	}
	return exitf(ExitUsage, "job/%s: %s: %s", m.GetName(), job.Verdict, job.Reason)
}

// judgePreview takes the hub's verdict, unless the check that was asked for has given no answer.
func judgePreview(p *adminv1.PreviewJobResponse, err error) (verdict, reason string) {
	e, _ := errors.AsType[*exitError](err)
	isRefusal := e != nil && e.code == ExitUsage
	needsNoCheck := p.GetResult() == "unchanged" || p.GetAction() == string(preview.Move)
	switch {
	case err != nil && !isRefusal:
		return preview.NotKnown, errorText(err)
	case p.GetVerdict() != "" && (err == nil || needsNoCheck || p.GetCheck().GetDone() && !p.GetCheck().GetPassed()):
		return p.GetVerdict(), p.GetVerdictReason()
	case isRefusal:
		return preview.Refused, errorText(err)
	}
	return judgeOlderPreview(p), "The hub is too old to give a verdict, so this one follows from its preview"
}

func judgeOlderPreview(p *adminv1.PreviewJobResponse) string {
	switch {
	case p.GetResult() == "unchanged":
		return preview.Unchanged
	case p.GetResult() == "created":
		return preview.New
	case p.GetCheck().GetPassed():
		return preview.OfPassed(flink.Check{StateProven: p.GetCheck().GetStateProven(), Verdict: wire.StateVerdictFromProto(p.GetCheck().GetVerdict())})
	}
	return preview.NotKnown
}

func judgeStatements(d document, verdict *flinkv1.StateVerdict) (all []*adminv1.StatementDiff) {
	for _, part := range verdict.GetParts() {
		s := adminv1.StatementDiff_builder{
			Name: part.GetName(), Verdict: part.GetOutcome(), Removed: part.GetRemoved(), Results: part.GetResults(),
			Changes: part.GetChanges(), Effects: part.GetEffects(), Ways: part.GetWays(),
		}
		if s.Verdict == string(flink.OutcomeReplays) {
			s.Verdict = preview.LosesState
		}
		if lines := part.GetLines(); len(lines) > 0 && !part.GetRemoved() {
			if file, line, isKnown := d.FileLine("spec.sql", int(lines[0])); isKnown {
				s.File, s.Line = file, int32(line)
			}
		}
		all = append(all, s.Build())
	}
	return all
}

func listWaysOn(check *flinkv1.SpecCheck) (ways []*adminv1.WayOn) {
	refused, verdict := wire.RefusedChangeFromProto(check.GetRefusedChange()), wire.StateVerdictFromProto(check.GetVerdict())
	for _, way := range refused.Ways() {
		ways = append(ways, adminv1.WayOn_builder{
			StateChange: wire.StateChangeToProto(way), Purpose: way.Purpose(), Points: refused.Points(way.State, verdict),
		}.Build())
	}
	return ways
}

// conclude is the result of a diff. With --require, a change is no failure, and each verdict that needs a person has one exit code.
func (r *diffReport) conclude(failed refusals, hasChanges bool) error {
	err := failed.err()
	switch {
	case r.require != "" && err != nil && !failed.fatal():
		return &exitError{code: ExitUsage, bare: failed.lines, err: err}
	case r.require != "" && failed.away:
		return &exitError{code: ExitUnreachable, bare: failed.lines, err: err}
	case r.require != "", err != nil, !hasChanges:
		return err
	}
	return &exitError{code: ExitError}
}

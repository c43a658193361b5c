package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// QuoteToProto is nil for the zero Quote.
func QuoteToProto(q flink.Quote) *flinkv1.Cause {
	if q == (flink.Quote{}) {
		return nil
	}

	return flinkv1.Cause_builder{Id: q.ID, Exception: q.Exception, Text: q.Text, Task: q.Task, Withheld: q.Withheld}.Build()
}

// QuoteFromProto is the inverse of QuoteToProto.
func QuoteFromProto(p *flinkv1.Cause) flink.Quote {
	return flink.Quote{ID: p.GetId(), Exception: p.GetException(), Text: p.GetText(), Task: p.GetTask(), Withheld: p.GetWithheld()}
}

// maxAgentRemedies bounds what one status of an agent can advise.
const maxAgentRemedies = 10

func explanationToProto(e *flink.Explanation) *flinkv1.Explanation {
	if e == nil {
		return nil
	}
	p := flinkv1.Explanation_builder{
		Why: e.Why, Cause: QuoteToProto(e.Quote), Detail: e.Detail, Failures: e.Failures, FailingSince: stamp(e.FailingSince),
		AfterEdit: e.AfterEdit, RetryAt: stamp(e.RetryAt), OlderSnapshot: e.OlderSnapshot, OlderFlink: e.OlderFlink,
		LacksOwnSnapshot: e.LacksOwnSnapshot,
	}
	for _, r := range e.Remedies {
		p.Remedies = append(p.Remedies, flinkv1.Remedy_builder{Kind: string(r.Kind), From: r.Target}.Build())
	}

	return p.Build()
}

func explanationFromProto(p *flinkv1.Explanation) *flink.Explanation {
	if p == nil {
		return nil
	}
	e := &flink.Explanation{
		Why: p.GetWhy(), Quote: QuoteFromProto(p.GetCause()), Detail: p.GetDetail(), Failures: p.GetFailures(), FailingSince: moment(p.GetFailingSince()),
		AfterEdit: p.GetAfterEdit(), RetryAt: moment(p.GetRetryAt()), OlderSnapshot: p.GetOlderSnapshot(), OlderFlink: p.GetOlderFlink(),
		LacksOwnSnapshot: p.GetLacksOwnSnapshot(),
	}
	for _, r := range p.GetRemedies()[:min(len(p.GetRemedies()), maxAgentRemedies)] {
		e.Remedies = append(e.Remedies, flink.Remedy{Kind: flink.RemedyKind(r.GetKind()), Target: r.GetFrom()})
	}

	return e
}

// ReportToProto is the summary of a report that was made from some facts.
func ReportToProto(r *report.Report, f *report.Facts) *flinkv1.Summary {
	p := flinkv1.Summary_builder{
		Ready: r.Ready, Current: r.Current, UpToDate: r.UpToDate, Stuck: r.Stuck, Suspended: f.Job.Suspended,
		NeedsPerson: r.Reason != "", Reason: r.Reason, Severity: r.Severity, Since: stamp(r.Since),
		Message: r.Message(), Headline: r.Headline, Cause: QuoteToProto(r.Quote), CauseKind: string(r.QuoteKind), Referral: r.Referral,
	}
	for _, a := range r.Advice {
		remedy := flinkv1.Remedy_builder{
			Kind: string(a.Kind), Title: a.Title, Command: a.Command + " --tenant " + flink.ShellWord(f.Job.Tenant), Action: a.Action, Input: a.Input,
			Confirm: a.Confirm, Warning: a.Warning, Points: f.Points(a), Note: a.Note,
			Empty: a.Kind == flink.RemedyRestartEmpty, NoSavepoint: a.Kind == flink.RemedyRestartUnsaved, Replace: a.Kind == flink.RemedyReplaceAgent,
		}
		if a.Kind == flink.RemedyRestartFromSnapshot || a.Kind == flink.RemedyRestartFromDeleted {
			remedy.From = a.Target
		}
		if a.Kind == flink.RemedyAllowChange || a.Kind == flink.RemedyReplay {
			remedy.StateChange = StateChangeToProto(a.Change)
		}
		switch {
		case a.Kind == flink.RemedySkipRecord:
			remedy.Seek = SeekToProto(flink.Seek{Skips: a.Target})
		case a.Kind == flink.RemedySkipFailing:
			remedy.Seek = SeekToProto(flink.Seek{Failing: report.MostFailing})
		case a.Kind == flink.RemedySkipCluster:
			remedy.Cluster = a.Target
		case a.Action == "set-secret":
			remedy.Secret = a.Target
		}
		p.Remedies = append(p.Remedies, remedy.Build())
	}

	return p.Build()
}

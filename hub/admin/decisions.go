package admin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Decisions answers what agents decide about jobs by themselves.
type Decisions interface {
	// Accept writes the values of a decision into the job's spec; 0: all that apply now.
	Accept(ctx context.Context, who, tenant, name string, decision int32) (store.Job, []flink.Change, error)
	// Undo has the agent take a decision back; 0: the newest that is in force.
	Undo(ctx context.Context, who, tenant, name string, decision int32) (undone int32, err error)
	// Pause has the agent decide nothing more until then; zero: for a default time.
	Pause(ctx context.Context, who, tenant, name string, until time.Time) error
	Resume(ctx context.Context, who, tenant, name string) error
}

// The answers of AnswerDecision.
const (
	accept = "accept"
	undo   = "undo"
	pause  = "pause"
	resume = "resume"
)

// AnswerDecision implements JobService.
func (s *service) AnswerDecision(ctx context.Context, req *adminv1.AnswerDecisionRequest) (*adminv1.AnswerDecisionResponse, error) {
	if err := checkAnswer(req); err != nil {
		return nil, err
	}
	who, tenant, name := whoIs(ctx), orDefault(req.GetTenant()), req.GetName()
	var resp adminv1.AnswerDecisionResponse_builder
	var err error
	switch req.GetAnswer() {
	case accept:
		var changes []flink.Change
		_, changes, err = s.cfg.Decisions.Accept(ctx, who, tenant, name, req.GetDecision())
		resp.Changes = fieldChanges(changes)
	case undo:
		resp.Decision, err = s.cfg.Decisions.Undo(ctx, who, tenant, name, req.GetDecision())
	case pause:
		err = s.cfg.Decisions.Pause(ctx, who, tenant, name, moment(req.GetNotAfter()))
	case resume:
		err = s.cfg.Decisions.Resume(ctx, who, tenant, name)
	}
	if err != nil {
		return nil, s.withNear(err, tenant, name)
	}
	view := s.cfg.Store.View()
	if job, ok := view.JobByName(tenant, name); ok {
		resp.Job = s.showAt(ctx, &view, job)
	}

	return resp.Build(), nil
}

func checkAnswer(req *adminv1.AnswerDecisionRequest) error {
	answers := []string{accept, undo, pause, resume}
	answer, number := req.GetAnswer(), strconv.Itoa(int(req.GetDecision()))
	var fault flink.Fault
	switch {
	case !slices.Contains(answers, answer):
		fault = flink.Fault{Field: "answer", Value: answer, Remedy: "must be accept, undo, pause or resume" + flink.Meant(answer, answers)}
	case req.GetDecision() < 0:
		fault = flink.Fault{Field: "decision", Value: number, Remedy: "must be the number of a decision"}
	case req.GetDecision() != 0 && (answer == pause || answer == resume):
		fault = flink.Fault{Field: "decision", Value: number, Remedy: fmt.Sprintf("must not be set with answer %q, which is about all decisions", answer)}
	case req.HasNotAfter() && answer != pause:
		fault = flink.Fault{Field: "notAfter", Remedy: `must only be set with answer "pause"`}
	default:
		return nil
	}

	return Refusal{Kind: Invalid, Text: fault.String(), Faults: []flink.Fault{fault}}
}

// showDecisions adds what the hub knows of the decisions about a job.
func showDecisions(job store.Job, row store.StatusRow, now time.Time, p *flinkv1.JobStatus) {
	for _, r := range job.Requests {
		if r.Verb == flink.HoldTuning && now.Before(r.NotAfter) {
			p.SetDecisionsPausedUntil(stamp(r.NotAfter))
		}
	}
	for _, d := range p.GetDecisions() {
		d.SetWhileHubAway(slices.Contains(row.Away, d.GetId()))
		inForce := d.GetOutcome() == string(flink.Trying) || d.GetOutcome() == string(flink.Proven)
		d.SetUndoRequested(inForce && slices.ContainsFunc(job.Requests, func(r flink.Request) bool {
			return r.Verb == flink.UndoDecision && r.Target == strconv.Itoa(int(d.GetId())) && now.Before(r.NotAfter)
		}))
	}
}

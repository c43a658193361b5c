package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/timeline"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// ListJobFailures implements HistoryService.
func (s *service) ListJobFailures(_ context.Context, req *adminv1.ListJobFailuresRequest) (*adminv1.ListJobFailuresResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	activity, err := s.cfg.Store.Activity(job.UID)
	if err != nil {
		return nil, err
	}
	row, _ := s.cfg.Store.Status(job.UID)

	return adminv1.ListJobFailuresResponse_builder{
		Items: wire.FailureGroupsToProto(activity.Failures.ByCause()), More: activity.Failures.More,
		ReportedSince: stamp(row.FailuresSince), NotKnown: s.whyFailuresAreNotKnown(&view, row, job.UID),
	}.Build(), nil
}

// whyFailuresAreNotKnown is empty if the hub has all that the job's agent has seen, and the agent sees the job.
func (s *service) whyFailuresAreNotKnown(view *store.View, row store.StatusRow, jobUID string) string {
	a, _ := view.Assignment(jobUID)
	c, _ := view.Cluster(a.ClusterUID)
	switch {
	case row.Status.State == "" || row.Term < a.Term:
		return fmt.Sprintf("The agent of cluster %s has not reported the job yet.", c.Name)
	case row.FailuresSince.IsZero():
		return fmt.Sprintf("The agent of cluster %s does not report failures. Its owner has to upgrade it.", c.Name)
	case Freshness(c, s.cfg.Session(a.ClusterUID), time.Now()) != Live:
		return fmt.Sprintf("Cluster %s is not connected, so the job may have failed since its last report.", c.Name)
	case row.Status.State == flink.Unknown:
		return fmt.Sprintf("The agent of cluster %s cannot see the job now.", c.Name)
	}

	return ""
}

// GetJobTimeline implements HistoryService.
func (s *service) GetJobTimeline(_ context.Context, req *adminv1.GetJobTimelineRequest) (*adminv1.GetJobTimelineResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	facts, err := s.timelineFacts(&view, job)
	if err != nil {
		return nil, err
	}
	var items []*adminv1.TimelineEntry
	for _, e := range timeline.Entries(facts) {
		items = append(items, adminv1.TimelineEntry_builder{
			At: stamp(e.At), EndedAt: stamp(e.EndedAt), Kind: string(e.Kind), Outcome: e.Outcome, Tone: string(e.Tone), Headline: e.Headline,
			By: e.By, Generation: e.Generation, Decision: e.Decision, Cause: wire.QuoteToProto(e.Cause), OmittedSteps: e.OmittedSteps,
			Steps: wire.StatusToProto(flink.Status{Transitions: e.Steps}).GetTransitions(),
		}.Build())
	}

	return adminv1.GetJobTimelineResponse_builder{Items: items}.Build(), nil
}

func (s *service) timelineFacts(view *store.View, job store.Job) (timeline.Facts, error) {
	activity, err := s.cfg.Store.Activity(job.UID)
	if err != nil {
		return timeline.Facts{}, err
	}
	specs, err := s.cfg.Store.SpecHistory(job.UID)
	if err != nil {
		return timeline.Facts{}, err
	}
	row, _ := s.cfg.Store.Status(job.UID)
	facts := timeline.Facts{
		Job: s.cfg.Store.WithHistory(view, job).Job, Log: activity.Timeline, Moves: job.Moves, Clusters: map[string]string{}, Decisions: row.Status.Decisions,
	}
	for i, spec := range specs {
		v := timeline.Version{Generation: spec.Generation, At: spec.At, By: spec.By, RollbackTo: spec.RollbackTo, Suspended: spec.Spec.State == flink.StateSuspended}
		for _, c := range flink.Changes(specs[max(0, i-1)].Spec, spec.Spec) {
			v.Fields = append(v.Fields, c.Field)
		}
		if change := spec.Spec.StateChange; change != specs[max(0, i-1)].Spec.StateChange {
			v.Allows = change
		}
		facts.Versions = append(facts.Versions, v)
	}
	if job.Move != nil {
		facts.Moves = append(slices.Clip(facts.Moves), *job.Move)
	}
	for _, m := range facts.Moves {
		for _, uid := range []string{m.From, m.To} {
			c, _ := view.Cluster(uid)
			facts.Clusters[uid] = c.Name
		}
	}

	return facts, nil
}

package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	graphsPerCluster = 4 // at once
	graphsPerCaller  = 2
	graphLimit       = 3 * time.Second // `describe` waits for it
)

// GetJobGraph implements GraphService.
func (s *inspector) GetJobGraph(ctx context.Context, req *adminv1.GetJobGraphRequest) (*adminv1.GetJobGraphResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	status := s.showAt(ctx, &view, job).GetStatus()
	t, err := s.target(req.GetTenant(), req.GetName())
	var resp adminv1.GetJobGraphResponse_builder
	switch state := flink.JobState(status.GetState()); {
	case err == nil && status.GetFreshness() != Live:
		resp.NotKnown = fmt.Sprintf("Cluster %s is not connected, and only its agent has the graph.", t.cluster.Name)
	case err != nil, state != flink.Running && state != flink.Upgrading:
		resp.NotKnown = "The graph is shown while the job runs."
	default:
		resp.Graph, resp.NotKnown = s.graph(ctx, t)
		placeFindings(resp.Graph.GetSteps(), status.GetFindings())
		nameFilesInGraph(resp.Graph, job)
	}

	return resp.Build(), nil
}

// graph asks the job's agent.
func (s *inspector) graph(ctx context.Context, t target) (g *flinkv1.Graph, notKnown string) {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer time.AfterFunc(graphLimit, func() { end(context.DeadlineExceeded) }).Stop()
	release := s.graphs.await(ctx, t.cluster.UID, whoIs(ctx))
	if release == nil {
		return nil, fmt.Sprintf("Too many requests wait for graphs of cluster %s. Try again.", t.cluster.Name)
	}
	defer release()
	head, _, err := s.ask(ctx, end, t, agentv1.Call_builder{Graph: &agentv1.GraphQuery{}}.Build())
	_, knowsNoCalls := errors.AsType[Refusal](err)
	switch {
	case knowsNoCalls, connect.CodeOf(err) == connect.CodeFailedPrecondition: // an agent that knows the call refuses none
		return nil, fmt.Sprintf("The agent of cluster %s is too old to give the graph. Its owner has to upgrade it.", t.cluster.Name)
	case err != nil:
		return nil, fmt.Sprintf("The agent of cluster %s did not answer within %s.", t.cluster.Name, graphLimit)
	case len(head.GetGraph().GetSteps()) == 0:
		return nil, "The agent has not measured the job yet. That takes about half a minute after a start."
	}
	g = wire.BoundGraph(head.GetGraph())
	if why := g.GetNamesWithheld(); why != "" {
		g.SetNamesWithheld(fmt.Sprintf("Cluster %s gives no names, since %s.", t.cluster.Name, why))
	}

	return g, ""
}

// placeFindings gives each finding to the sink that it names, or else to the first step of its vertex.
func placeFindings(steps []*flinkv1.Step, findings []*flinkv1.Finding) {
	for _, f := range findings {
		ofVertex := func(s *flinkv1.Step) bool { return s.GetVertex() == f.GetVertex() }
		i := slices.IndexFunc(steps, func(s *flinkv1.Step) bool { return ofVertex(s) && s.GetOperators() == f.GetOperator() })
		if i < 0 {
			i = slices.IndexFunc(steps, ofVertex)
		}
		if i >= 0 {
			steps[i].SetFindings(append(steps[i].GetFindings(), f))
		}
	}
}

package admin

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Fleet looks after all clusters together. to are names of clusters; none: those that the spec of each job allows.
type Fleet interface {
	Update(ctx context.Context, who, cluster string, set map[string]string, remove []string, cordoned *bool) (store.Cluster, error)
	PlanDrain(cluster string, to []string, atOnce int32) ([]place.Planned, error)
	Drain(ctx context.Context, who, cluster string, to []string, atOnce int32) ([]place.Planned, error)
	Pause(ctx context.Context, who, cluster string, paused bool) error
	PlanFailOver(cluster string, to []string) ([]place.Planned, error)
	Witness(ctx context.Context, who, cluster string, to []string) ([]place.Planned, error)
	FailOver(ctx context.Context, who, cluster string, to []string) ([]place.Planned, error)
	Balance(ctx context.Context, who string, most int32, dry bool) ([]place.Planned, error)
	Explain(job store.Job) []place.Verdict
	Preview(job store.Job, to string) (place.Planned, error)
}

// UpdateCluster implements ClusterService.
func (s *service) UpdateCluster(ctx context.Context, req *adminv1.UpdateClusterRequest) (*adminv1.UpdateClusterResponse, error) {
	var cordoned *bool
	if req.HasCordoned() {
		cordoned = new(req.GetCordoned())
	}
	c, err := s.cfg.Fleet.Update(ctx, whoIs(ctx), req.GetName(), req.GetLabels(), req.GetRemoveLabels(), cordoned)
	if err != nil {
		return nil, s.ofCluster(err, req.GetName())
	}
	view := s.cfg.Store.View()

	return adminv1.UpdateClusterResponse_builder{Cluster: s.showClusterTo(callerIn(ctx), &view, c)}.Build(), nil
}

// DrainCluster implements ClusterService.
func (s *service) DrainCluster(ctx context.Context, req *adminv1.DrainClusterRequest) (*adminv1.DrainClusterResponse, error) {
	name := req.GetName()
	var plan []place.Planned
	var err error
	switch {
	case req.GetPause() && req.GetResume(), (req.GetPause() || req.GetResume()) && req.GetDryRun():
		return nil, Refusal{Kind: Invalid, Text: "only one of pause, resume and dry_run can be set", Faults: []flink.Fault{{
			Field: "pause", Value: "true", Remedy: "only one of pause, resume and dryRun can be set",
		}}}
	case req.GetPause(), req.GetResume():
		err = s.cfg.Fleet.Pause(ctx, whoIs(ctx), name, req.GetPause())
	case req.GetDryRun():
		plan, err = s.cfg.Fleet.PlanDrain(name, req.GetTo(), req.GetAtOnce())
	default:
		plan, err = s.cfg.Fleet.Drain(ctx, whoIs(ctx), name, req.GetTo(), req.GetAtOnce())
	}
	if err != nil {
		return nil, s.ofCluster(err, name)
	}
	view := s.cfg.Store.View()
	c, _ := view.ClusterByName(name)

	return adminv1.DrainClusterResponse_builder{Plan: showPlan(planSeenBy(callerIn(ctx), plan)), Cluster: s.showClusterTo(callerIn(ctx), &view, c)}.Build(), nil
}

// FailOverCluster implements ClusterService.
func (s *service) FailOverCluster(ctx context.Context, req *adminv1.FailOverClusterRequest) (*adminv1.FailOverClusterResponse, error) {
	var plan []place.Planned
	var err error
	switch {
	case req.GetDryRun() && req.GetWitness():
		plan, err = s.cfg.Fleet.Witness(ctx, whoIs(ctx), req.GetName(), req.GetTo())
	case req.GetDryRun():
		plan, err = s.cfg.Fleet.PlanFailOver(req.GetName(), req.GetTo())
	case !req.GetConfirmedDown():
		remedy := "must be true: if the cluster is not down, its jobs without a fence run twice until it reaches the hub"

		return nil, Refusal{Kind: Invalid, Text: "confirmed_down " + remedy, Faults: []flink.Fault{{Field: "confirmedDown", Value: "false", Remedy: remedy}}}
	default:
		plan, err = s.cfg.Fleet.FailOver(ctx, whoIs(ctx), req.GetName(), req.GetTo())
	}
	if err != nil {
		return nil, s.ofCluster(err, req.GetName())
	}

	return adminv1.FailOverClusterResponse_builder{Plan: showPlan(planSeenBy(callerIn(ctx), plan))}.Build(), nil
}

// RebalanceClusters implements ClusterService.
func (s *service) RebalanceClusters(ctx context.Context, req *adminv1.RebalanceClustersRequest) (*adminv1.RebalanceClustersResponse, error) {
	plan, err := s.cfg.Fleet.Balance(ctx, whoIs(ctx), req.GetAtMost(), req.GetDryRun())
	if err != nil {
		return nil, err
	}

	return adminv1.RebalanceClustersResponse_builder{Plan: showPlan(plan)}.Build(), nil
}

// ExplainPlacement implements JobService.
func (s *service) ExplainPlacement(ctx context.Context, req *adminv1.ExplainPlacementRequest) (*adminv1.ExplainPlacementResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	var items []*adminv1.Candidate
	for _, v := range s.cfg.Fleet.Explain(job) {
		c, _ := view.ClusterByName(v.Cluster)
		if !sees(callerIn(ctx), c) && !v.Current {
			continue
		}
		if !seesAll(callerIn(ctx), c) {
			v.Facts = nil // they count the jobs of other tenants
		}
		items = append(items, adminv1.Candidate_builder{Cluster: v.Cluster, Current: v.Current, Against: v.Against, Facts: v.Facts}.Build())
	}

	return adminv1.ExplainPlacementResponse_builder{Items: items}.Build(), nil
}

// ofCluster adds to a cluster that was not found the name that was probably meant.
func (s *service) ofCluster(err error, name string) error {
	if s.wireError(err).Code() != codeNotFound {
		return err
	}
	view := s.cfg.Store.View()

	return noCluster(&view, name)
}

func showPlan(plan []place.Planned) []*adminv1.PlannedMove {
	out := make([]*adminv1.PlannedMove, len(plan))
	for i, p := range plan {
		out[i] = showPlanned(p)
	}

	return out
}

func showPlanned(p place.Planned) *adminv1.PlannedMove {
	b := adminv1.PlannedMove_builder{
		Tenant: p.Tenant, Name: p.Name, From: p.From, To: p.To, Priority: p.Priority, Message: p.Why,
		SnapshotAt: stamp(p.SnapshotAt), StateBytes: p.StateBytes, Effects: p.Effects, Sign: p.Sign, SignPending: p.SignPending, Fenced: p.Fenced,
		StillRunning: p.StillRunning,
	}
	if p.Outage > 0 {
		b.Outage = durationpb.New(p.Outage.Round(time.Millisecond))
	}

	return b.Build()
}

func showDrain(d *store.Drain) *adminv1.Drain {
	if d == nil {
		return nil
	}

	return adminv1.Drain_builder{By: d.By, Since: stamp(d.Since), AtOnce: d.AtOnce, To: d.To, Paused: d.Paused}.Build()
}

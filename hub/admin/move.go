package admin

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// MoveJob implements JobService.
func (s *service) MoveJob(ctx context.Context, req *adminv1.MoveJobRequest) (*adminv1.MoveJobResponse, error) {
	tenant := orDefault(req.GetTenant())
	var job store.Job
	var err error
	switch {
	case req.GetCancel() && (req.GetCluster() != "" || req.GetDryRun()):
		return nil, Refusal{Kind: Invalid, Text: "cancel must not be set together with cluster or dry_run", Faults: []flink.Fault{{
			Field: "cancel", Value: "true", Remedy: "must not be set together with cluster or dryRun",
		}}}
	case req.GetCancel():
		job, err = s.cfg.CancelMove(ctx, whoIs(ctx), tenant, req.GetName())
	case req.GetDryRun():
		return s.tryMove(ctx, tenant, req)
	default:
		job, err = s.cfg.Traces.Change(ctx, "move", tenant, req.GetName(), func() (store.Job, error) {
			return s.cfg.Move(ctx, whoIs(ctx), tenant, req.GetName(), req.GetCluster())
		})
	}
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.MoveJobResponse_builder{Job: s.show(ctx, job), Notes: s.obstacles(job)}.Build(), nil
}

// tryMove has a cluster check whether it can take a job over, and says what the move would mean.
func (s *service) tryMove(ctx context.Context, tenant string, req *adminv1.MoveJobRequest) (*adminv1.MoveJobResponse, error) {
	job, err := s.cfg.Try(ctx, whoIs(ctx), tenant, req.GetName(), req.GetCluster())
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}
	p, err := s.cfg.Fleet.Preview(job, req.GetCluster())
	if err != nil {
		return nil, err
	}

	return adminv1.MoveJobResponse_builder{Job: s.show(ctx, job), Preview: showPlanned(p)}.Build(), nil
}

// showMoves adds to a job's status what the hub knows of its way between clusters.
func (s *service) showMoves(view *store.View, job store.Job, p *flinkv1.JobStatus) {
	var earlier []*flinkv1.Move
	for _, m := range job.Moves {
		earlier = append(earlier, showMove(view, m))
	}
	p.SetEarlierMoves(earlier)
	if t := job.Trial; t != nil && !t.Over() {
		p.SetTrial(showMove(view, *t))
	}
	var homes []*flinkv1.Home
	supplies := s.suppliesOf(view, job)
	for _, h := range job.Homes {
		if c, ok := view.Cluster(h.ClusterUID); ok && c.State != store.ClusterRemoved && c.Serves(job.Tenant) {
			if why := supplies.lackIn(c); why != "" {
				h.Ready, h.Why = false, why
			}
			if h.Copy && h.Why == "" {
				h.Why = failover.CopySentence
			}
			homes = append(homes, flinkv1.Home_builder{
				Cluster: c.Name, CheckedAt: stamp(h.At), Ready: h.Ready, Message: flink.WithoutAdvice(h.Why),
				Took: durationpb.New(h.Took), StorageIsCopy: h.Copy,
			}.Build())
		}
	}
	for _, c := range supplies.clusters() {
		isChecked := slices.ContainsFunc(job.Homes, func(h store.Home) bool { return h.ClusterUID == c.UID })
		if why := supplies.lackIn(c); why != "" && !isChecked {
			homes = append(homes, flinkv1.Home_builder{Cluster: c.Name, Message: why}.Build())
		}
	}
	p.SetHomes(homes)
	if job.Move == nil {
		return
	}
	m := *job.Move
	if !m.Over() && m.Why == "" {
		m.Why = s.waitsFor(view, job)
	}
	p.SetMove(showMove(view, m))
}

// waitsFor is what the cluster says whose turn it is in a move. Its last words may be long outdated if it is not connected.
func (s *service) waitsFor(view *store.View, job store.Job) string {
	m, cluster := job.Move, job.Move.To
	if m.Phase == move.Releasing || m.Phase == move.Tidying {
		cluster = m.From
	}
	if c, _ := view.Cluster(cluster); !s.cfg.Session(cluster).Up {
		return "Cluster " + c.Name + " is not connected"
	}
	row, _ := s.cfg.Store.StatusOf(cluster, job.UID)

	return row.Status.Explained().Detail
}

func showMove(view *store.View, m move.Move) *flinkv1.Move {
	from, _ := view.Cluster(m.From)
	to, _ := view.Cluster(m.To)
	b := flinkv1.Move_builder{
		From: from.Name, To: to.Name, Phase: string(m.Phase), BeganAt: stamp(m.Began), Since: stamp(m.Since), Message: flink.WithoutAdvice(m.Why),
		Snapshot: m.Snapshot, SnapshotAt: stamp(m.SnapshotAt), By: m.By, Failover: m.IsFailover(),
	}
	if m.Chosen != "" || m.StartsEmpty {
		b.Snapshot, b.SnapshotAt = m.Chosen, nil
	}
	if flink.IsNothing(b.Snapshot) {
		b.Snapshot = ""
	}
	if m.Outage() > 0 {
		b.Outage = durationpb.New(m.Outage())
	}
	for _, step := range m.Steps {
		b.Steps = append(b.Steps, flinkv1.MoveStep_builder{Phase: string(step.Phase), At: stamp(step.At)}.Build())
	}

	return b.Build()
}

package admin

import (
	"context"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Recovery is what people see and settle after a restore: see jobs.Service.
type Recovery interface {
	Blocked(view *store.View, j store.Job) string
	Unclear() []recovery.Unclear
	AcceptUnclear(ctx context.Context, who, tenant, name string) (next string, err error)
	DiscardUnclear(ctx context.Context, who, tenant, id string) (next string, err error)
	SkipCluster(ctx context.Context, who, clusterUID string) error
}

const maxUnclear = 1000 // jobs in one answer

// GetRecovery implements RecoveryService.
func (s *service) GetRecovery(context.Context, *adminv1.GetRecoveryRequest) (*adminv1.GetRecoveryResponse, error) {
	view := s.cfg.Store.View()
	var resp adminv1.GetRecoveryResponse_builder
	for _, c := range view.Clusters() {
		if !c.Recovery.Unconfirmed || c.State == store.ClusterRemoved {
			continue
		}
		resp.Clusters = append(resp.Clusters, adminv1.UnconfirmedCluster_builder{
			Name: c.Name, Jobs: clamp(view.CountJobsOf(c.UID)), Skipped: c.Recovery.Skipped, Message: explainUnconfirmed(c, s.cfg.Session(c.UID)),
		}.Build())
	}
	if loss := view.Loss(); loss.IsRecent(time.Now()) {
		resp.Lost = adminv1.LostChanges_builder{FoundAt: stamp(loss.FoundAt), Message: loss.Message(), Repeat: loss.ToRepeat()}.Build()
		if s.cfg.Jobs != nil {
			resp.Secrets = s.secretsToSetAgain(&view)
		}
	}
	unclear := s.cfg.Recovery.Unclear()
	for _, u := range unclear[:min(len(unclear), maxUnclear)] {
		resp.Jobs = append(resp.Jobs, adminv1.UnclearJob_builder{
			Tenant: u.Tenant, Name: u.Name, Uid: u.UID, Cluster: u.Cluster, Reason: string(u.Reason), Message: u.Message(),
		}.Build())
	}
	resp.MoreJobs = clamp(len(unclear) - len(resp.Jobs))

	return resp.Build(), nil
}

// explainUnconfirmed is the message of a cluster that has not offered its jobs since a restore.
func explainUnconfirmed(c store.Cluster, s Session) string {
	switch {
	case s.Message != "":
		return s.Message
	case c.Recovery.Skipped:
		return "Changes do not wait for this cluster. If it returns, it confirms its jobs"
	default:
		return recovery.Awaited(c.Name)
	}
}

// SettleJob implements RecoveryService.
func (s *service) SettleJob(ctx context.Context, req *adminv1.SettleJobRequest) (*adminv1.SettleJobResponse, error) {
	settle := s.cfg.Recovery.AcceptUnclear
	switch answer := req.GetAnswer(); answer {
	case "accept":
	case "discard":
		settle = s.cfg.Recovery.DiscardUnclear
	default:
		return nil, Refusal{Kind: Invalid, Text: fmt.Sprintf("answer %q: must be accept or discard", answer)}
	}
	next, err := settle(ctx, whoIs(ctx), orDefault(req.GetTenant()), req.GetJob())
	if err != nil {
		return nil, err
	}

	return adminv1.SettleJobResponse_builder{Message: next}.Build(), nil
}

// SkipCluster implements RecoveryService.
func (s *service) SkipCluster(ctx context.Context, req *adminv1.SkipClusterRequest) (*adminv1.SkipClusterResponse, error) {
	view := s.cfg.Store.View()
	c, ok := view.ClusterByName(req.GetName())
	if !ok {
		return nil, noCluster(&view, req.GetName())
	}
	if err := s.cfg.Recovery.SkipCluster(ctx, whoIs(ctx), c.UID); err != nil {
		return nil, err
	}

	return new(adminv1.SkipClusterResponse), nil
}

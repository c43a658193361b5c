package claims

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Register puts ClaimService on a gRPC server. cluster is the uid of the member that calls, and decode reads the body of an order.
func (r *Registry) Register(server *grpc.Server, cluster func(context.Context) (string, error), decode func([]byte) (flink.Order, error)) {
	agentv1.RegisterClaimServiceServer(server, &agents{registry: r, cluster: cluster, decode: decode})
}

// agents implements agentv1.ClaimServiceServer.
type agents struct {
	agentv1.UnsafeClaimServiceServer

	registry *Registry
	cluster  func(context.Context) (string, error)
	decode   func([]byte) (flink.Order, error)
}

// Claim implements agentv1.ClaimServiceServer. The tenant is that of the cluster's own order.
func (a *agents) Claim(ctx context.Context, req *agentv1.ClaimRequest) (*agentv1.ClaimResponse, error) {
	cluster, err := a.cluster(ctx)
	if err != nil {
		return nil, status.Error(codes.PermissionDenied, err.Error())
	}
	row, isOwn := a.registry.store.Order(cluster, req.GetJobUid())
	if !isOwn || row.Deleted {
		return nil, status.Error(codes.NotFound, "the cluster has no such job")
	}
	order, err := a.decode(row.Body)
	if err != nil {
		return nil, status.Error(codes.Internal, "the job's order cannot be read")
	}
	uid, occasion := order.UID, flink.ClaimOccasion(req.GetOccasion())
	if name := order.Annotations[flink.CheckAnnotation]; name != "" {
		checked, _ := a.registry.store.View().JobByName(order.Tenant, name)
		uid, occasion = checked.UID, flink.ClaimAtTrial
	}
	rival, isRefused := a.registry.Ask(order.Tenant, uid, wire.ClaimsFromProto(req.GetClaims()).List(), occasion)
	return agentv1.ClaimResponse_builder{Refused: isRefused, Claim: int32(min(rival.Claim, flink.MaxClaims)), Job: rival.Job}.Build(), nil
}

package ca

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Refusals that concern SPIFFE IDs from a Workload API.
var (
	ErrBound    = errors.New("is bound to another cluster")
	ErrUnbound  = errors.New("no cluster is bound to this SPIFFE ID")
	ErrWorkload = errors.New("the cluster is bound to a SPIFFE ID, and its certificates from the hub no longer count")
)

// InviteWorkload is InviteFor for the agent that shows exactly this SPIFFE ID. There is no token, and the invitation does not expire.
// An agent that has joined keeps the cluster until the invited one calls.
func (m *Members) InviteWorkload(ctx context.Context, who, name, spiffeID string, replace bool, tenants []string) (Invitation, error) {
	if err := identity.CheckWorkloadID(spiffeID); err != nil {
		return Invitation{}, fmt.Errorf("spiffeId: %w", err)
	}
	var inv Invitation
	err := m.invite(ctx, who, name, replace, tenants, spiffeID, func(txn *store.Txn, c store.Cluster) error {
		if other, bound := txn.ClusterBySPIFFEID(spiffeID); bound && other.UID != c.UID {
			return fmt.Errorf("%s %w, %q: give each cluster its own SPIFFE ID, or remove that cluster", spiffeID, ErrBound, other.Name)
		}
		txn.Bind(spiffeID, c.UID)
		inv.Cluster = c

		return nil
	})

	return inv, err
}

// Bound is the cluster that has joined with a SPIFFE ID.
func (m *Members) Bound(spiffeID string) (store.Cluster, error) {
	c, bound := m.store.View().ClusterBySPIFFEID(spiffeID)
	switch {
	case !bound:
		return store.Cluster{}, unbound(spiffeID)
	case c.SPIFFEID != spiffeID:
		return store.Cluster{}, fmt.Errorf("cluster %q is invited with %s, and its agent has not joined yet", c.Name, spiffeID)
	}

	return c, nil
}

func unbound(spiffeID string) error {
	return fmt.Errorf("%w: at the hub, run `waterwheel cluster invite NAME --spiffe-id %s`", ErrUnbound, spiffeID)
}

// workloads answers the agents whose SVIDs come from a Workload API.
type workloads struct {
	agentv1.UnsafeWorkloadServiceServer
	members *Members
}

// Join implements WorkloadService. Its proof is the SVID of the connection.
func (w *workloads) Join(ctx context.Context, req *agentv1.JoinRequest) (*agentv1.JoinResponse, error) {
	m := w.members
	conn, err := connectionOf(ctx)
	if err != nil {
		return nil, status.Error(codes.Unauthenticated, err.Error())
	}
	id, ok := identity.WorkloadOf(conn)
	if !ok {
		return nil, status.Error(codes.Unauthenticated, "Join needs an SVID from a Workload API")
	}
	c, err := m.join(ctx, id, req)
	if errors.Is(err, ErrUnbound) {
		m.log.Warn("agent refused", telemetry.KeyPeer, id, telemetry.Err(ErrUnbound))

		return nil, status.Error(codes.PermissionDenied, err.Error())
	}
	if err != nil {
		return nil, m.refuse("Join", err)
	}

	return agentv1.JoinResponse_builder{
		ClusterName: c.Name, ClusterUid: c.UID, JoinedAt: timestamppb.New(c.JoinedAt), Receipt: m.receiptFor(c.UID),
	}.Build(), nil
}

// join uses the invitation of a SPIFFE ID if there is one, and returns the ID's cluster.
func (m *Members) join(ctx context.Context, id string, req *agentv1.JoinRequest) (store.Cluster, error) {
	if r, ok := m.openReceipt(req.GetReceipt()); ok && r.SPIFFEID == id {
		if err := m.readmit(ctx, r, "", time.Time{}); err != nil {
			return store.Cluster{}, err
		}
	}
	c, bound := m.store.View().ClusterBySPIFFEID(id)
	if bound && c.InvitedID == id {
		_, err := m.store.Write(ctx, audit(id, "cluster.enrol", c.UID, id), func(txn *store.Txn) error {
			if c, bound = txn.ClusterBySPIFFEID(id); !bound || c.InvitedID != id {
				return nil
			}
			c.Replaced = c.Replaced || c.State == store.ClusterJoined
			c.State, c.JoinedAt, c.SPIFFEID, c.InvitedID, c.SiteUID = store.ClusterJoined, txn.Now(), id, "", ""
			c.KeyHash, c.EnrolmentKey, c.CertSerial, c.CertNotAfter, c.CertRoot = "", "", "", time.Time{}, 0
			txn.PutCluster(c)

			return nil
		})
		if err != nil {
			return store.Cluster{}, err
		}
		m.log.Info("cluster enrolled", telemetry.KeyCluster, c.Name, "cluster_uid", c.UID, telemetry.KeyPeer, id)
	}
	if !bound {
		return store.Cluster{}, unbound(id)
	}

	return c, nil
}

package session

import (
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// ownerPolicy is the policy in a report; nil: it has none. One that is too large counts as none, since a part of it would judge wrongly.
func ownerPolicy(c *agentv1.ClusterReport) *policy.Owner {
	if !c.HasPolicy() || proto.Size(c) > feed.MaxClusterReport {
		return nil
	}
	o := wire.PolicyFromProto(c.GetPolicy())
	o.Root, o.TenantRoots = c.GetStateRoot(), c.GetTenantStateRoots()

	return &o
}

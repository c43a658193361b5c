package session

import (
	"bytes"

	"github.com/waterwheel-io/waterwheel/flink"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Limits of the tenants that an agent reports.
const (
	maxServed  = 1000
	tenantText = 63 // bytes of a name
)

// newReceipt is a receipt for an agent that may lack the last change of its cluster's tenants; nil: it needs none. With an older
// receipt, a restored hub would open the cluster to the wrong tenants. The sender alone calls it.
func (sn *session) newReceipt() []byte {
	recovery := sn.srv.cfg.Recovery
	c, _ := sn.srv.cfg.Store.View().Cluster(sn.peer.ClusterUID)
	if recovery == nil || recovery.Receipt == nil || c.TenantsAt.Equal(sn.tenantsAt) {
		return nil
	}
	sn.tenantsAt = c.TenantsAt
	if receipt := recovery.Receipt(c.UID); !bytes.Equal(receipt, sn.hello.GetReceipt()) {
		return receipt
	}

	return nil
}

// served is what is kept of the tenants that an agent reports. A list that is too long counts as none: the agent refuses for itself.
func served(c *agentv1.ClusterReport) flink.Served {
	if !c.GetOnlyTenants() || len(c.GetTenants()) > maxServed {
		return flink.Served{}
	}
	s := flink.Served{Only: true}
	for _, name := range c.GetTenants() {
		s.Names = append(s.Names, bounded(name, tenantText))
	}

	return s
}

// Site is the part of Live that says where an agent keeps state and which tenants it serves. It costs less.
func (s *Server) Site(clusterUID string) (stateRoot string, tenants flink.Served) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st, ok := s.sites[clusterUID]; ok {
		return st.live.StateRoot, st.live.Tenants
	}

	return "", flink.Served{}
}

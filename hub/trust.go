package hub

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

// trust joins the two sources of certificates: the built-in authority with its later roots, and the Workload API if there is one.
func (h *Hub) trust(deps Deps) (*ca.HubSource, error) {
	var err error
	if h.authority, err = h.authority.Follow(func() store.Authority { return h.store.View().Authority() }); err != nil {
		return nil, err
	}
	if h.workload = deps.workload; h.workload == nil {
		h.workload, h.follow = newWorkload(h.cfg, deps)
	}

	return h.authority.HubSource(h.cfg.certificateNames(), h.log)
}

// newWorkload is the Workload API of a configuration, and the task that follows it; nil and none if it has none.
func newWorkload(cfg Config, deps Deps) (*workload.Source, []run.Task) {
	if !cfg.SPIFFE.Enabled() {
		return nil, nil
	}
	source := workload.New(cfg.SPIFFE, deps.Logger)
	deps.Registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "waterwheel_hub_workload_svid_seconds_to_expiry", Help: "Seconds until the SVID from the Workload API expires; 0 without a valid one.",
	}, func() float64 {
		_, notAfter := source.Current()

		return max(0, time.Until(notAfter).Seconds())
	}))

	return source, []run.Task{{Name: "workload", Run: source.Run}}
}

// storedAuthority is the authority with the roots in its store, outside of a running hub.
func storedAuthority(ctx context.Context, cfg Config) (*ca.Authority, error) {
	authority, err := openAuthority(cfg)
	if err != nil {
		return nil, err
	}
	var row store.Authority
	if cfg.Database.isSet() {
		err = withDatabase(ctx, cfg, func(e store.Export) (err error) {
			row, err = store.AuthorityIn(ctx, e.To)

			return err
		})
	} else {
		row, err = store.PeekAuthority(ctx, filepath.Join(cfg.Dir, storeDir))
	}
	if err != nil {
		return nil, fmt.Errorf("the newest root is needed to sign: %w", err)
	}

	return authority.Follow(func() store.Authority { return row })
}

// keepRoots adds to a backup the roots of the store that it replaces, if that can still be read and has newer ones. It refuses a
// backup whose roots are not of the keys in dir.
func keepRoots(txn *store.Txn, dir string, previous *store.View) error {
	authority, err := openAuthority(Config{Dir: dir})
	if err != nil {
		return err
	}
	saved := txn.Authority()
	if _, err := authority.Follow(func() store.Authority { return saved }); err != nil {
		return fmt.Errorf("the backup belongs to another hub: %w. Nothing was changed", err)
	}
	if previous == nil {
		return nil
	}
	current := previous.Authority()
	if newestRoot(current) > newestRoot(saved) || newestRoot(current) == newestRoot(saved) && current.Retired > saved.Retired {
		txn.PutAuthority(current)
	}

	return nil
}

func newestRoot(a store.Authority) int {
	if len(a.Later) == 0 {
		return 1
	}

	return a.Later[len(a.Later)-1].Number
}

// agentsTLS serves both kinds of agents on one port.
func (h *Hub) agentsTLS(source *ca.HubSource) *tls.Config {
	own := identity.ServerTLS(identity.Server{
		Source: source.WithRetired(), TrustDomain: h.authority.TrustDomain(), Check: roleAgent(h.mayConnect),
		AllowAnonymous: true, // a token is the proof of who joins; the table refuses all else
	})
	if h.workload == nil {
		return own
	}

	return h.workload.Beside(own)
}

// streamCaller is the caller of a stream. An SVID from a Workload API stands for its cluster here, and for nobody in other calls:
// so it cannot be traded for a certificate of the hub.
func (h *Hub) streamCaller(ctx context.Context) (identity.ID, error) {
	state, err := grpcTLS(ctx)
	if err != nil {
		return identity.ID{}, err
	}
	id, ok := identity.WorkloadOf(state)
	if !ok {
		return grpcCaller(ctx)
	}
	c, err := h.members.Bound(id)
	if err != nil {
		return identity.ID{}, err
	}

	return identity.ClusterID(h.authority.TrustDomain(), c.UID)
}

// sessionPeer is the cluster at the other end of a stream. The table has seen that it is one.
func (h *Hub) sessionPeer(ctx context.Context) (session.Peer, error) {
	caller, err := h.streamCaller(ctx)
	if err != nil {
		return session.Peer{}, err
	}
	state, err := grpcTLS(ctx)
	if err != nil {
		return session.Peer{}, err
	}
	if caller.IsZero() {
		return session.Peer{}, identity.ErrAnonymous
	}
	leaf := state.PeerCertificates[0]
	p := session.Peer{ClusterUID: caller.Name(), Serial: identity.SerialOf(leaf), NotAfter: leaf.NotAfter}
	if p.SPIFFEID, _ = identity.WorkloadOf(state); p.SPIFFEID == "" {
		p.Root = h.authority.RootOf(state.PeerCertificates)
	}

	return p, nil
}

// banned reports whether a cluster was removed, or is now bound to another identity than the peer's.
func (h *Hub) banned(p session.Peer) bool {
	c, _ := h.store.View().Cluster(p.ClusterUID)

	return h.members.Standing(p.ClusterUID) != nil || c.SPIFFEID != p.SPIFFEID
}

// retired reports whether a peer's certificate is from a retired root.
func (h *Hub) retired(p session.Peer) bool { return p.SPIFFEID == "" && h.authority.Retired(p.Root) }

// inviteWorkload invites the agent with a SPIFFE ID, if this hub could verify it.
func (h *Hub) inviteWorkload(ctx context.Context, who, name, spiffeID string, replace bool, tenants []string) (admin.Invitation, error) {
	if err := identity.CheckWorkloadID(spiffeID); err != nil {
		return admin.Invitation{}, fmt.Errorf("spiffeId: %w", err)
	}
	if why := h.cannotVerify(spiffeID); why != "" {
		return admin.Invitation{}, admin.Refusal{Kind: admin.State, Text: fmt.Sprintf("cannot invite %s: %s", spiffeID, why)}
	}
	if c, known := h.store.View().ClusterByName(name); known && replace {
		if err := h.replaceable(c); err != nil {
			return admin.Invitation{}, err
		}
	}
	inv, err := h.members.InviteWorkload(ctx, who, name, spiffeID, replace, tenants)
	if err != nil {
		return admin.Invitation{}, err
	}
	hubID, _ := h.workload.Current()

	return admin.Invitation{
		Cluster: inv.Cluster, HubSPIFFEID: hubID, HubAddress: h.AgentsAddr(),
		AgentImageRepository: h.cfg.AgentImage.Repository, AgentImageTag: h.cfg.AgentImage.Tag,
	}, nil
}

// cannotVerify is why the hub could not verify an agent with a SPIFFE ID; "" if it could.
func (h *Hub) cannotVerify(spiffeID string) string {
	if h.workload == nil {
		return "the hub has no Workload API. Set spiffe.socket in its configuration, or spiffe.enabled in its chart"
	}
	switch hubID, _ := h.workload.Current(); {
	case !h.workload.Valid():
		return "the hub has no SVID: " + h.workload.Trouble()
	case spiffeID == hubID:
		return "that is the hub's own SPIFFE ID. Give the agent another one"
	case !h.workload.Trusts(spiffeID):
		return "the hub's Workload API gives no bundle for that trust domain. Federate with it; in SPIRE, also add -federatesWith to the hub's entry"
	}

	return ""
}

// rootKeeper is the roots as the admin API sees them.
type rootKeeper struct {
	*ca.Members
	authority *ca.Authority
}

// Outdated implements admin.Roots.
func (k rootKeeper) Outdated(caller []*x509.Certificate) bool { return k.authority.Outdated(caller) }

// Status implements admin.Roots.
func (k rootKeeper) Status(caller []*x509.Certificate) admin.RootStatus {
	status := k.RootStatus(caller)
	out := admin.RootStatus{CABundle: string(identity.EncodeCertificates(k.authority.Roots()...))}
	for _, r := range status.Roots {
		out.Roots = append(out.Roots, admin.Root{
			Number: r.Number, State: r.State, Pin: identity.Pin(r.Certificate),
			CreatedAt: r.Certificate.NotBefore.Add(ca.Skew), NotAfter: r.Certificate.NotAfter,
		})
	}
	for _, d := range status.Dependents {
		out.Dependents = append(out.Dependents, admin.Dependent{Kind: string(d.Role), Name: d.Name, Root: d.Root, NotAfter: d.NotAfter, Caller: d.Caller})
	}

	return out
}

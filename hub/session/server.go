package session

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Server is the hub's end of all streams. It implements agentv1.SyncServiceServer; its methods may be called from any
// goroutine.
type Server struct {
	agentv1.UnimplementedSyncServiceServer

	cfg Config
	log *slog.Logger

	draining context.Context // ends with Drain
	drain    context.CancelFunc

	mu    sync.Mutex // guards sites and what is in them, and calls
	sites map[string]*site
	calls map[string]*call // that wait for their answer, by id
}

type syncStream = grpc.BidiStreamingServer[agentv1.SyncRequest, agentv1.SyncResponse]

// New makes a server.
func New(cfg Config) (*Server, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Server{cfg: cfg, log: cfg.Logger, sites: map[string]*site{}, calls: map[string]*call{}}
	s.draining, s.drain = context.WithCancel(context.Background())

	return s, nil
}

// Drain ends all streams, and refuses new ones, with the word to come back soon: before a planned restart.
func (s *Server) Drain() { s.drain() }

// Sync is one stream, from Hello to its end.
func (s *Server) Sync(rpc syncStream) error {
	err := s.serve(rpc)
	if r, ok := errors.AsType[*refusal](err); ok && r.reason != agentv1.RefusalReason_REFUSAL_REASON_SUPERSEDED {
		s.log.Info("stream refused or ended", telemetry.KeyCode, r.code.String(), "reason", r.reason.String(), telemetry.KeyError, r.text)
	}

	return err
}

func (s *Server) serve(rpc syncStream) error {
	var sn *session
	err := apart(func() error {
		peer, first, err := s.open(rpc)
		switch {
		case err != nil:
			return err
		case first.HasOutage():
			return s.serveOutage(rpc, peer, first.GetOutage())
		case first.HasFailedStart():
			return s.takeFailedStart(peer, first.GetFailedStart())
		}
		sn, err = s.greet(rpc, peer, first)

		return err
	})
	if err != nil || sn == nil {
		return err
	}
	defer s.leave(sn)

	return sn.run()
}

// open returns who calls, and the first frame.
func (s *Server) open(rpc syncStream) (Peer, *agentv1.SyncRequest, error) {
	peer, err := s.cfg.Peer(rpc.Context())
	if err != nil {
		return peer, nil, refuse(codes.Unauthenticated, agentv1.RefusalReason_REFUSAL_REASON_UNSPECIFIED, "no identity: %v", err)
	}
	if _, known := s.cfg.Store.View().Cluster(peer.ClusterUID); known || s.cfg.Recovery == nil {
		if err := s.allowed(peer); err != nil {
			return peer, nil, err
		}
	}
	first, err := s.next(rpc.Context(), rpc, "Hello", helloWithin)

	return peer, first, err
}

// greet lets an agent in, or says why not. The session is the cluster's when it returns.
func (s *Server) greet(rpc syncStream, peer Peer, first *agentv1.SyncRequest) (*session, error) {
	hello, err := helloOf(first)
	if err != nil {
		return nil, err
	}
	if err := s.readmit(rpc.Context(), peer, hello); err != nil {
		return nil, err
	}
	dec, err := s.admit(rpc.Context(), peer, hello)
	if err != nil {
		s.flag(peer.ClusterUID, err)

		return nil, err
	}
	sn := newSession(s, rpc, peer, hello, dec)
	if err := s.alone(rpc.Context(), sn); err != nil {
		s.flag(peer.ClusterUID, err)

		return nil, err
	}
	if err := s.take(rpc.Context(), sn); err != nil {
		s.flag(peer.ClusterUID, err)

		return nil, err
	}

	return sn, nil
}

// allowed is what is checked before and again while a stream lives.
func (s *Server) allowed(p Peer) error {
	switch {
	case s.draining.Err() != nil:
		return draining()
	case !p.NotAfter.IsZero() && !time.Now().Before(p.NotAfter):
		return expired()
	case s.cfg.Banned(p):
		return banned()
	case s.cfg.Retired != nil && s.cfg.Retired(p):
		return retired()
	}

	return nil
}

// next is the next frame of a stream that has no receiver yet. It must come soon.
func (s *Server) next(ctx context.Context, rpc syncStream, what string, within time.Duration) (*agentv1.SyncRequest, error) {
	type received struct {
		m   *agentv1.SyncRequest
		err error
	}
	got := make(chan received, 1)
	go func() {
		m, err := rpc.Recv()
		got <- received{m, err}
	}()
	late := time.NewTimer(within)
	defer late.Stop()
	select {
	case <-late.C:
		return nil, badFrame("no %s within %s", what, within)
	case <-s.draining.Done():
		return nil, draining()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case r := <-got:
		return r.m, r.err
	}
}

// maxInstance bounds the bytes of an instance_id.
const maxInstance = 128

// helloOf is the Hello in the first frame.
func helloOf(m *agentv1.SyncRequest) (*agentv1.Hello, error) {
	h := m.GetHello()
	switch {
	case h == nil:
		return nil, badFrame("the first frame is %d, want a Hello", m.WhichFrame())
	case h.GetVersion()/1000 != feed.ProtocolVersion/1000:
		return nil, refuse(codes.Unimplemented, agentv1.RefusalReason_REFUSAL_REASON_UNSPECIFIED,
			"protocol version %d is not supported: this hub speaks %d.x", h.GetVersion(), feed.ProtocolVersion/1000)
	case h.GetSiteUid() == "" || h.GetInstanceId() == "" || len(h.GetSiteUid()) > 128 || len(h.GetInstanceId()) > maxInstance:
		return nil, badFrame("a Hello needs site_uid and instance_id")
	case len(h.GetCursor().GetEpochId()) > maxUID:
		return nil, badFrame("the cursor has an epoch id of %d bytes, at most %d", len(h.GetCursor().GetEpochId()), maxUID)
	}

	return h, nil
}

// admit checks the place and decides how to begin.
func (s *Server) admit(ctx context.Context, p Peer, h *agentv1.Hello) (decision, error) {
	cluster, ok := s.cfg.Store.View().Cluster(p.ClusterUID)
	switch {
	case !ok || cluster.State == store.ClusterRemoved:
		return decision{}, banned()
	case cluster.SiteUID == "":
		if err := s.recordSite(ctx, p, h.GetSiteUid()); err != nil {
			return decision{}, err
		}
	case cluster.SiteUID != h.GetSiteUid():
		s.log.Warn("identity shown from another site", telemetry.KeyCluster, p.ClusterUID, "site", h.GetSiteUid(), "on record", cluster.SiteUID)

		return decision{}, s.second(p.ClusterUID)
	}
	g := greeting{Cursor: cursorOf(h), MaxEpoch: h.GetMaxEpochNumber(), Offers: h.GetFeatures()&feed.Offers != 0}
	dec := begin(g, s.cfg.Store.Ancestry(), time.Now())
	if dec.Verdict == raiseEpoch && !s.mayRaise(p.ClusterUID) {
		dec = decision{Verdict: epochAhead, Why: fmt.Sprintf(
			"the agent repeatedly reports a later epoch than this hub's, now %d: a copy of this hub may be running", g.MaxEpoch)}
	}
	if dec.Verdict == raiseEpoch {
		epoch, err := s.cfg.Store.EpochAtLeast(ctx, g.MaxEpoch)
		switch {
		case errors.Is(err, store.ErrEpochAhead):
			dec = decision{Verdict: epochAhead, Why: err.Error()}
		case err != nil:
			return decision{}, unavailable("start a later epoch", err)
		default:
			s.countRaised(p.ClusterUID)
			s.log.Warn("the agent saw a later epoch than this hub's: started a new one", telemetry.KeyCluster, p.ClusterUID,
				telemetry.KeyEpoch, epoch.Number)
			dec = begin(g, s.cfg.Store.Ancestry(), time.Now())
		}
	}
	if dec.Verdict == compare {
		if err := s.reportLoss(ctx, cluster, g); err != nil {
			return decision{}, err
		}
	}
	if s.cfg.Recovery != nil {
		dec = withRecovery(dec, g, cluster.Recovery)
	}
	switch dec.Verdict {
	case resume, offer, confirmUnseen:
		return dec, nil
	case epochAhead:
		return decision{}, refuse(codes.FailedPrecondition, agentv1.RefusalReason_REFUSAL_REASON_EPOCH_AHEAD, "%s", dec.Why)
	default:
		return decision{}, refuse(codes.Unimplemented, agentv1.RefusalReason_REFUSAL_REASON_COMPARE_UNSUPPORTED,
			"hub and agent have different histories: %s. The cluster's jobs keep running. "+
				"To manage them again, upgrade the agent. Or run `waterwheel cluster invite %s --replace` and give the agent the token", dec.Why, cluster.Name)
	}
}

// mayRaise reports whether one more epoch may be begun for the sake of a cluster. Each takes the place of an older one in the
// ancestry, where the cursors of all clusters are looked up.
func (s *Server) mayRaise(clusterUID string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.site(clusterUID).raised < maxRaised
}

// countRaised counts an epoch that was begun for the sake of a cluster.
func (s *Server) countRaised(clusterUID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.site(clusterUID).raised++
}

// recordSite ties an identity to the first place that shows it.
func (s *Server) recordSite(ctx context.Context, p Peer, site string) error {
	audit := store.Audit{Who: "cluster/" + p.ClusterUID, Verb: "record-site", Object: "cluster/" + p.ClusterUID, Detail: site}
	_, err := s.cfg.Store.Write(ctx, audit, func(tx *store.Txn) error {
		c, ok := tx.Cluster(p.ClusterUID)
		switch {
		case !ok:
			return banned()
		case c.SiteUID == "":
			c.SiteUID = site
			tx.PutCluster(c)
		case c.SiteUID != site:
			return s.second(p.ClusterUID)
		}

		return nil
	})
	if r, ok := errors.AsType[*refusal](err); ok {
		return r
	}
	if err != nil {
		return unavailable("record the site", err)
	}

	return nil
}

// take makes sn the cluster's session. An older one is ended, and its last report is over before take returns.
func (s *Server) take(ctx context.Context, sn *session) error {
	s.mu.Lock()
	st := s.site(sn.peer.ClusterUID)
	old := st.current
	if old != nil {
		st.live.LastSeen = old.lastHeard()
	}
	st.current = sn
	st.begun(sn, time.Now())
	s.mu.Unlock()
	if s.cfg.Metrics != nil {
		s.cfg.Metrics.Sessions.Inc()
	}
	if old == nil {
		return nil
	}
	old.end(superseded())
	select {
	case <-old.done:
		return nil
	case <-ctx.Done():
		go func() { // whoever comes next waits for this one, and so for the older
			<-old.done
			s.leave(sn)
			close(sn.done)
		}()

		return fmt.Errorf("wait for the older session to end: %w", ctx.Err())
	}
}

func (s *Server) leave(sn *session) {
	s.mu.Lock()
	if st := s.site(sn.peer.ClusterUID); st.current == sn {
		st.live.LastSeen = sn.lastHeard()
		st.current = nil
	}
	s.mu.Unlock()
	if s.cfg.Metrics != nil {
		s.cfg.Metrics.Sessions.Dec()
	}
}

// site is what is kept of a cluster; the caller holds mu.
func (s *Server) site(clusterUID string) *site {
	st, ok := s.sites[clusterUID]
	if !ok {
		st = new(site)
		s.sites[clusterUID] = st
	}

	return st
}

func token() string {
	var b [16]byte
	if _, err := rand.Read(b[:]); err != nil {
		panic(fmt.Sprintf("session: no randomness: %v", err))
	}

	return hex.EncodeToString(b[:])
}

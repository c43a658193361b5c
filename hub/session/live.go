package session

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Live is what this life of the hub knows of a cluster's agent.
type Live struct {
	Up           bool      // a welcomed stream is open
	Since        time.Time // when that stream was welcomed, or the last one ended
	LastSeen     time.Time // last frame of the agent; zero: none in this life of the hub
	LastTick     time.Time
	AgentVersion string
	Features     uint64
	SiteUID      string
	Serial       string    // of the certificate that the stream stands on
	NotAfter     time.Time // of that certificate
	Cursor       feed.Cursor
	Pending      int   // rows, tombstones included, that the agent has not acked; NotKnown before it came in this life of the hub
	Resumes      int64 // streams welcomed
	RowsSent     int64
	Dropped      int64  // statuses and nacks about jobs that are not its own
	Divergences  int64  // streams in which all rows were sent again, since the agent's were not what its cursor said
	Apart        []byte // root of the agent's live rows, where that did not make them the hub's
	Message      string // why the last stream was refused; empty: it was not
	Flagged      bool   // a person has to look: clone, comparison needed, epoch ahead

	MemoryTotal   int64
	MemoryUsed    int64
	FlinkVersions []string
	Largest       int64  // bytes of the largest process that fits; 0: not known
	StateRoot     string // of its state storage
	Tenants       flink.Served
	Policy        *policy.Owner // never changed; nil: not known

	// NoAPIServerSince is set while the agent says that its API server does not answer. Up is false then, and LastSeen no later.
	NoAPIServerSince time.Time
	OutageHeard      time.Time // when it last said so

	Health *agenthealth.Report // the last one; nil: not known
}

// NotKnown stands for a number that nobody can tell.
const NotKnown = -1

// site is what is kept of a cluster in memory: its session, and what remains of the last one. Server.mu guards it.
type site struct {
	current   *session
	raised    int // epochs that were begun for its sake
	refusedAt time.Time
	live      Live
	instance  string // of the agent of the last session
	outage    outage
}

// lastHeard is the time of the last frame of a session.
func (st *site) lastHeard() time.Time {
	if st.current != nil {
		return st.current.lastHeard()
	}

	return st.live.LastSeen
}

func (st *site) begun(sn *session, now time.Time) {
	st.instance = sn.hello.GetInstanceId()
	st.endOutage(st.instance)
	l := &st.live
	sn.awayFrom, sn.awayTo = l.LastSeen, now
	l.Since, l.LastSeen = now, now
	l.AgentVersion, l.SiteUID = bounded(sn.hello.GetAgentVersion(), versionText), sn.hello.GetSiteUid()
	l.Serial, l.NotAfter = sn.peer.Serial, sn.peer.NotAfter
	l.Cursor, l.Features = sn.cursor, sn.hello.GetFeatures()
	l.Health = healthOf(sn.hello.GetHealth(), now)
	l.Resumes++
	l.Message, l.Flagged = "", false
	sn.repaired = l.Apart != nil && bytes.Equal(l.Apart, sn.hello.GetRoot())
}

// Brief is Live without Pending. It costs less.
func (s *Server) Brief(clusterUID string) Live {
	s.mu.Lock()
	var l Live
	if st, ok := s.sites[clusterUID]; ok {
		l = st.live
		l.Up, l.LastSeen = st.current != nil, st.lastHeard()
		l.FlinkVersions = slices.Clone(l.FlinkVersions)
		if l.Up && time.Since(st.refusedAt) > toldFor {
			l.Message, l.Flagged = "", false
		}
		l = st.withOutage(l, time.Now())
	}
	if l.Message == "" && l.Apart != nil {
		l.Message = apartMessage
	}
	s.mu.Unlock()

	return l
}

// Live tells what is known of a cluster. The zero Live, but for Pending, if it never came. While the cluster has a
// stream, a refusal of another one is told as long as a clone keeps trying.
func (s *Server) Live(clusterUID string) Live {
	l := s.Brief(clusterUID)
	if l.LastSeen.IsZero() {
		l.Pending = NotKnown

		return l
	}
	s.cfg.Store.Feed(clusterUID, store.Revision(l.Cursor.Revision), maxFeed, func(store.FeedRow) bool {
		l.Pending++

		return false // it is counted, and copied nowhere
	})

	return l
}

// Features are those that a cluster's agent offered last. They are not known before it has connected in this life of the hub.
func (s *Server) Features(clusterUID string) (features uint64, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st, ok := s.sites[clusterUID]
	if !ok {
		return 0, false
	}

	return st.live.Features, st.live.Resumes > 0
}

// maxFeed asks the feed for everything.
const maxFeed = 1 << 40

// note changes what is known of a session's cluster, if it still is the cluster's session.
func (s *Server) note(sn *session, fn func(*Live)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.site(sn.peer.ClusterUID); st.current == sn {
		fn(&st.live)
	}
}

// flag keeps why a stream was refused. A running session of the cluster is not touched.
func (s *Server) flag(clusterUID string, err error) {
	r, ok := errors.AsType[*refusal](err)
	if !ok {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.sites[clusterUID]; !known {
		if _, known = s.cfg.Store.View().Cluster(clusterUID); !known {
			return
		}
	}
	st := s.site(clusterUID)
	st.refusedAt = time.Now()
	l := &st.live
	l.Message = r.text
	switch r.reason {
	case agentv1.RefusalReason_REFUSAL_REASON_CLONE, agentv1.RefusalReason_REFUSAL_REASON_EPOCH_AHEAD,
		agentv1.RefusalReason_REFUSAL_REASON_COMPARE_UNSUPPORTED:
		l.Flagged = true
	default:
		l.Flagged = l.Flagged || r.code == codes.FailedPrecondition
	}
}

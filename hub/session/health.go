package session

import (
	"time"

	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// failedStartText bounds the bytes that are kept of the error of a failed start.
const failedStartText = 1000

// healthOf is the health in a frame of a session; nil: the agent reports none.
func healthOf(p *flinkv1.AgentHealth, now time.Time) *agenthealth.Report {
	r := wire.AgentHealthFromProto(p)
	if r != nil {
		r.ReportedAt, r.FailedStart = now, nil
	}

	return r
}

// takeFailedStart keeps why an agent cannot start, until the next session. It is no sign of life, so it delays no failover.
func (s *Server) takeFailedStart(p Peer, frame *flinkv1.AgentHealth) error {
	if _, known := s.cfg.Store.View().Cluster(p.ClusterUID); !known {
		return banned()
	}
	r := wire.AgentHealthFromProto(frame)
	f := r.FailedStart
	if f == nil {
		return badFrame("the health of a failed start needs failed_start")
	}
	r.ReportedAt, f.Text, f.AgentVersion = time.Now(), bounded(f.Text, failedStartText), bounded(f.AgentVersion, versionText)
	s.log.Warn("an agent failed to start", telemetry.KeyCluster, p.ClusterUID, "cause", f.Cause, "version", f.AgentVersion)
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.site(p.ClusterUID); st.current == nil { // otherwise another process works, and its health counts
		st.live.Health = r
	}

	return nil
}

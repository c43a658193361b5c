package session

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Peer is who is at the other end of a stream, from its verified certificate.
type Peer struct {
	ClusterUID string
	Serial     string    // of the certificate
	NotAfter   time.Time // the stream ends then
	SPIFFEID   string    // of an SVID from a Workload API; empty: the certificate is the hub's
	Root       int       // number of the hub's root that the certificate leads to
}

// Config of a Server. All but Metrics and Logger are required.
type Config struct {
	Store *store.Store

	// Peer reads the identity of a stream's other end. An error refuses the stream.
	Peer func(ctx context.Context) (Peer, error)
	// Banned reports whether a cluster may no longer speak, by its uid and the serial it shows. It is asked at the
	// beginning, whenever the cluster's row changed, and with each Tick. It must not block.
	Banned func(Peer) bool
	// Retired is asked with Banned, and reports whether the root of the certificate is no longer trusted; nil: none is.
	Retired func(Peer) bool
	// Gone is called after an agent's word that nothing of a deleted job is left is on disk: it drops the job.
	Gone func(ctx context.Context, clusterUID, jobUID string, term int32) error
	// Decode brings a status from the wire.
	Decode func(uid string, p *flinkv1.JobStatus) flink.Status

	// Figures takes what was measured of a job that the cluster holds; nil: nobody does.
	Figures func(clusterUID, jobUID string, all []flink.Figures)
	// Heard is told when the store has news of a job from its agent; nil: nobody is. It must not block.
	Heard func(jobUID string)
	// Recovery is nil for a hub that refuses agents with another history.
	Recovery *Recovery
	// Replicated says that another replica can take over, so agents get heartbeats.
	Replicated bool

	Metrics *telemetry.Hub // nil: none
	Logger  *slog.Logger   // nil: none
}

func (c Config) validate() error {
	var errs []error
	for what, missing := range map[string]bool{
		"store": c.Store == nil, "peer": c.Peer == nil, "banned": c.Banned == nil, "gone": c.Gone == nil, "decode": c.Decode == nil,
	} {
		if missing {
			errs = append(errs, errors.New("session: "+what+" is required"))
		}
	}

	return errors.Join(errs...)
}

// Limits of this end beside those of internal/feed.
const (
	helloWithin      = 20 * time.Second // a stream without Hello is ended
	silentAfter      = feed.DeadAfter*feed.TickEvery + feed.TickEvery/3
	answersWithin    = 3 * time.Second // an agent that lives answers a frame so soon
	toldFor          = 5 * time.Minute // a refusal is told beside a running session; whoever was refused tries again each minute
	maxRaised        = 8               // epochs begun for one cluster's sake in a life of the hub; an honest agent needs one
	reportRows       = 500
	nackText         = 1 << 10 // bytes kept of a nack's text
	statusText       = 4 << 10 // bytes kept of each text in a status
	maxConditions    = 16      // of a job
	maxOverrides     = 32      // of a job, and changes of one decision
	labelText        = 64      // bytes of a label of metrics
	maxLogs          = 1 << 10 // links to logs of a job: one for each of its processes
	figuresAtOnce    = 10      // of one job in one report
	rootText         = 1 << 10 // bytes kept of the root of a cluster's state storage
	versionText      = 64      // bytes kept of a version of the agent or of Flink
	maxVersions      = 16      // Flink versions of a cluster
	drainRetry       = 2 * time.Second
	unavailableRetry = 5 * time.Second
)

// ServerOptions are the options of the gRPC server on the agents' port, but for its credentials.
func ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ReadBufferSize(0),
		grpc.StaticStreamWindowSize(feed.StreamWindow),
		grpc.StaticConnWindowSize(feed.ConnWindow),
		grpc.MaxRecvMsgSize(feed.MaxMessage),
		grpc.MaxSendMsgSize(feed.MaxMessage),
		grpc.MaxHeaderListSize(16 << 10),
		grpc.MaxConcurrentStreams(16),
		grpc.ConnectionTimeout(20 * time.Second),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: feed.PingMinInterval, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{
			Time: 2 * feed.PingEvery, Timeout: 2 * feed.PingTimeout,
			MaxConnectionAge: 6 * time.Hour, MaxConnectionAgeGrace: 30 * time.Second, // gRPC adds a jitter of a tenth
		}),
	}
}

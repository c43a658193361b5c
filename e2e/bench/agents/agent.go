package agents

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/e2e/bench/stream"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Agent is a stand-in for the agent of one cluster.
type Agent struct {
	fleet   *Fleet
	site    string
	creds   credentials.TransportCredentials
	from    *net.TCPAddr
	records *records

	wire   atomic.Int64 // bytes sent and received
	dialed atomic.Int64 // ns: when the last connection began

	mu   sync.Mutex         // guards what follows
	quit context.CancelFunc // nil: does not run
	conn *session           // nil: no stream
}

// Start has the agent connect, and connect again whenever its stream ends, until Stop.
func (a *Agent) Start() {
	ctx, quit := context.WithCancel(a.fleet.ctx)
	a.mu.Lock()
	a.quit = quit
	a.mu.Unlock()
	a.fleet.all.Go(func() { a.run(ctx) })
}

// Stop ends the agent's stream. It keeps its records.
func (a *Agent) Stop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.quit != nil {
		a.quit()
		a.quit = nil
	}
}

// Prepare computes what an agent has ready when it connects, and sets Wire to 0.
func (a *Agent) Prepare() {
	a.records.digest()
	a.wire.Store(0)
}

// Wire is how many bytes were sent and received since Prepare.
func (a *Agent) Wire() int64 { return a.wire.Load() }

// Dialed is when the last connection began.
func (a *Agent) Dialed() time.Time { return time.Unix(0, a.dialed.Load()) }

// Jobs is the uids of its jobs.
func (a *Agent) Jobs() []string { return a.records.jobs() }

// run connects again with the back-off of the product's agent. Each stream counts as one that lasted long.
func (a *Agent) run(ctx context.Context) {
	for failures := 0; ; failures++ {
		s := &session{agent: a}
		if err := a.once(ctx, s); err != nil && ctx.Err() == nil {
			text := err.Error()
			a.fleet.failed.Store(&text)
		}
		if s.welcomed {
			failures = 0
		}
		if contest.Backoff(ctx, failures) != nil {
			return
		}
	}
}

// once is one stream, dialed as the product's agent does.
func (a *Agent) once(ctx context.Context, s *session) error {
	conn, err := grpc.NewClient("passthrough:///"+a.fleet.addr,
		grpc.WithTransportCredentials(a.creds), grpc.WithContextDialer(a.dial),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: feed.PingEvery, Timeout: feed.PingTimeout, PermitWithoutStream: true}),
		grpc.WithReadBufferSize(0), grpc.WithStaticStreamWindowSize(feed.StreamWindow), grpc.WithStaticConnWindowSize(feed.ConnWindow),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(stream.Codec{}), grpc.MaxCallRecvMsgSize(feed.MaxMessage)),
		grpc.WithDisableServiceConfig(), grpc.WithDisableRetry(), grpc.WithIdleTimeout(0))
	if err != nil {
		return err
	}
	defer conn.Close()
	s.rpc, err = conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, agentv1.SyncService_Sync_FullMethodName)
	if err != nil {
		return err
	}
	return s.serve(ctx)
}

func (a *Agent) dial(ctx context.Context, addr string) (net.Conn, error) {
	a.dialed.Store(time.Now().UnixNano())
	conn, err := (&net.Dialer{LocalAddr: a.from}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return process.Counted{Conn: conn, Bytes: &a.wire}, nil
}

// hello is the first frame of a stream.
func (a *Agent) hello() *agentv1.SyncRequest {
	cursor, maxEpoch := a.records.position()
	root, count := a.records.digest()
	h := agentv1.Hello_builder{
		Version: feed.ProtocolVersion, Features: feed.LooksAgain, AgentVersion: "bench", SiteUid: a.site, InstanceId: a.site,
		SessionNonce: fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64()), MaxEpochNumber: maxEpoch, Root: root, Count: int32(count),
	}
	if cursor.EpochID != "" {
		h.Cursor = agentv1.Cursor_builder{EpochId: cursor.EpochID, Revision: cursor.Revision}.Build()
	}
	return agentv1.SyncRequest_builder{Hello: h.Build()}.Build()
}

package hub

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// drainLimit is how long calls that are under way may take at the end.
const drainLimit = 10 * time.Second

// roleAgent refuses on the agents' port whoever is not an agent, and agents that are no members any more.
func roleAgent(check func(identity.Peer) error) func(identity.Peer) error {
	return func(p identity.Peer) error {
		if p.ID.Role() != identity.RoleCluster {
			return fmt.Errorf("%w: this port is for agents", admin.ErrDenied)
		}

		return check(p)
	}
}

// newAgentServer makes the gRPC server for agents. No handshake outlives ctx; streams do.
func newAgentServer(ctx context.Context, cfg *tls.Config, streamCaller callerFunc, failedHandshakes *telemetry.Counter, log *slog.Logger) *grpc.Server {
	return grpc.NewServer(append(session.ServerOptions(),
		grpc.Creds(newTurnstile(ctx, credentials.NewTLS(cfg), reportHandshakes(failedHandshakes, log))),
		grpc.UnaryInterceptor(func(ctx context.Context, req any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
			if err := authorize(ctx, info.FullMethod, grpcCaller, log); err != nil {
				return nil, err
			}

			return next(ctx, req)
		}),
		grpc.StreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
			if err := authorize(stream.Context(), info.FullMethod, streamCaller, log); err != nil {
				return err
			}

			return next(srv, stream)
		}),
	)...)
}

// callerFunc says who calls.
type callerFunc func(context.Context) (identity.ID, error)

// authorize asks the table. FullMethod is the name under which gRPC found a handler, not what the caller wrote.
func authorize(ctx context.Context, method string, who callerFunc, log *slog.Logger) error {
	caller, err := who(ctx)
	if err == nil {
		err = admin.Authorize(method, caller)
	}
	if err == nil {
		return nil
	}
	log.Warn("call refused", telemetry.KeyMethod, method, telemetry.KeyPeer, caller.String(), telemetry.Err(err))
	if caller.IsZero() {
		return status.Error(codes.Unauthenticated, err.Error())
	}

	return status.Error(codes.PermissionDenied, err.Error())
}

// grpcCaller is the zero ID for a caller without a certificate.
func grpcCaller(ctx context.Context) (identity.ID, error) {
	state, err := grpcTLS(ctx)
	if err != nil {
		return identity.ID{}, err
	}
	p, err := identity.PeerOf(state)
	if errors.Is(err, identity.ErrAnonymous) {
		return identity.ID{}, nil
	}

	return p.ID, err
}

// grpcTLS is a call's connection.
func grpcTLS(ctx context.Context) (*tls.ConnectionState, error) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil, errors.New("call without a connection")
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok {
		return nil, errors.New("call without TLS")
	}

	return &info.State, nil
}

// serveAgents serves until ctx ends, then lets the streams, which drain has told to end, finish for a moment.
func serveAgents(ctx context.Context, srv *grpc.Server, lis net.Listener, drain func()) error {
	stopped := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(stopped)
		drain()
		late := time.AfterFunc(drainLimit, srv.Stop)
		defer late.Stop()
		srv.GracefulStop()
	})
	err := srv.Serve(lis)
	if stop() { // Serve ended by itself
		return fmt.Errorf("serving agents: %w", err)
	}
	<-stopped

	return nil
}

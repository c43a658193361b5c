package admin

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Callers verifies credentials: see auth.Service.
type Callers interface {
	Authenticate(ctx context.Context, authorization string, cert *x509.Certificate) (access.Principal, error)
	// Check refuses a caller whose credential has ended since.
	Check(access.Principal) error
}

// certificatesOnly are the Callers of a Config without any.
type certificatesOnly struct{}

// Authenticate implements Callers.
func (certificatesOnly) Authenticate(_ context.Context, _ string, cert *x509.Certificate) (access.Principal, error) {
	if cert == nil {
		return access.Principal{}, fmt.Errorf("%w: the call needs a client certificate", ErrDenied)
	}

	return access.OfCertificate(cert)
}

// Check implements Callers.
func (certificatesOnly) Check(access.Principal) error { return nil }

// recheckEvery is how often the credential of an open stream is checked.
const recheckEvery = time.Second

type callerKey struct{}

// whoIs is the name of the caller that guard let in.
func whoIs(ctx context.Context) string { return callerIn(ctx).Name }

func callerIn(ctx context.Context) access.Principal {
	p, _ := ctx.Value(callerKey{}).(access.Principal)

	return p
}

// guard finds the caller, refuses by the table, turns errors into Connect's and counts.
func (s *service) guard(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		caller, err := s.admit(ctx, spec.Procedure)
		if err == nil {
			s.noteUse(caller)
			s.addWarning(ctx, spec.Procedure, caller)
			err = s.serve(context.WithValue(ctx, callerKey{}, caller), next, spec, stream)
		}
		if err == nil {
			s.cfg.Count(spec.Procedure, "ok")

			return nil
		}
		wire := s.wireError(err)
		s.cfg.Count(spec.Procedure, wire.Code().String())
		s.logRefusal(ctx, spec.Procedure, caller, wire, err)

		return wire
	}
}

// admit refuses what can be refused before the request is read.
func (s *service) admit(ctx context.Context, method string) (access.Principal, error) {
	if rules[method].caller == Nobody {
		return access.Principal{}, nil
	}
	var cert *x509.Certificate
	if info, ok := connecthttp.ServerInfoForContext(ctx); ok && info.TLS() != nil && len(info.TLS().PeerCertificates) > 0 {
		cert = info.TLS().PeerCertificates[0]
	}
	var authorization string
	if info, ok := connect.CallInfoForServerContext(ctx); ok {
		authorization = info.RequestHeader().Get("Authorization")
	}
	caller, err := s.cfg.Callers.Authenticate(ctx, authorization, cert)
	if err != nil {
		return caller, err
	}

	return caller, cmp.Or(s.checkRoot(ctx), mayCall(method, caller))
}

// serve runs a call. A stream ends when its caller's credential does.
func (s *service) serve(ctx context.Context, next connect.ServerFunc, spec connect.Spec, stream connect.ServerStream) error {
	caller := callerIn(ctx)
	if rules[spec.Procedure].caller == Nobody {
		return next(ctx, spec, stream)
	}
	account, done, err := s.accounts.open(caller)
	if err != nil {
		return err
	}
	defer done()
	ctx = context.WithValue(ctx, accountKey{}, account)
	guarded := &guardedStream{ServerStream: stream, service: s, spec: spec, caller: caller, account: account, turn: &turn{}}
	guarded.takeTurn = func() (*turn, error) { return account.takeTurnSoon(ctx) }
	if spec.StreamType == connect.StreamTypeUnary {
		if guarded.turn, err = guarded.takeTurn(); err != nil {
			return err
		}
		defer guarded.turn.end()

		return next(ctx, spec, guarded)
	}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer every(recheckEvery, func() error {
		err := cmp.Or(s.cfg.Callers.Check(caller), s.checkRoot(ctx))
		if err != nil {
			end(err)
		} else {
			s.noteUse(caller)
		}

		return err
	})()
	err = next(ctx, spec, guarded)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}

	return err
}

// guardedStream gives a handler only requests that its caller may make, and sends nothing more to a revoked caller.
type guardedStream struct {
	connect.ServerStream
	service *service
	spec    connect.Spec
	caller  access.Principal

	account  *account
	takeTurn func() (*turn, error)
	turn     *turn // of a call with one answer
}

// Receive implements connect.ServerStream.
func (g *guardedStream) Receive(req any) error {
	if err := g.receiveInTurn(req); err != nil {
		return err
	}
	if err := g.service.cfg.Callers.Check(g.caller); err != nil { // a client can hold its request back
		return err
	}

	return g.service.permit(g.spec.Procedure, g.caller, req)
}

// receiveInTurn decodes a request in a turn, because that can take a hundred times its size. A call that waits for others, and a
// stream, have no turn after that.
func (g *guardedStream) receiveInTurn(req any) error {
	if g.spec.StreamType == connect.StreamTypeUnary {
		if rules[g.spec.Procedure].waits {
			defer g.turn.end()
		}

		return explainSize(g.ServerStream.Receive(req))
	}
	if g.spec.StreamType == connect.StreamTypeServer { // reflection may wait long for its next request
		t, err := g.takeTurn()
		if err != nil {
			return err
		}
		defer t.end()

		return cmp.Or(explainSize(g.ServerStream.Receive(req)), checkStreamRequest(req))
	}
	if err := cmp.Or(g.ServerStream.Receive(req), checkStreamRequest(req)); err != nil {
		return err
	}
	t, err := g.takeTurn()
	if err == nil {
		t.end()
	}

	return err
}

// Send implements connect.ServerStream. A single answer is always sent: its call may have revoked the caller itself.
func (g *guardedStream) Send(msg any) error {
	if g.spec.StreamType != connect.StreamTypeUnary {
		if err := g.service.cfg.Callers.Check(g.caller); err != nil {
			return err
		}
	}
	if m, ok := msg.(proto.Message); ok && g.account != nil {
		g.turn.stopClock()
		g.account.charge(proto.Size(m))
	}

	return g.ServerStream.Send(msg)
}

// permit checks a request against the table, and against the clusters and paths that its caller may use.
func (s *service) permit(method string, caller access.Principal, req any) error {
	scope, err := mayRequest(method, caller, req)
	if err == nil {
		err = checkItems(req)
	}
	if err != nil || caller.Holds(access.Admin, access.Hub) {
		return err
	}
	view := s.cfg.Store.View()
	if rules[method].owners && !caller.Holds(access.Operator, access.Hub) {
		return confineToOwnCluster(&view, caller, req.(clusterRequest))
	}
	if _, ok := view.Tenant(scope); !ok && scope != "" && !ofHub(caller) {
		return notFound("tenant", scope, nil) // the handlers would suggest another tenant's name
	}

	if err := confine(&view, caller, scope, req); err != nil || ofHub(caller) {
		return err
	}
	if apply, ok := req.(*adminv1.ApplyJobRequest); ok {
		if err := checkRoom(&view, scope, apply.GetJob()); err != nil {
			return err
		}
	}

	return s.confinePaths(&view, scope, req)
}

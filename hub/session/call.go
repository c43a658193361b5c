package session

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// call is a Call from when it is made to the end of its answer.
type call struct {
	ctx        context.Context // ends when its reader is gone
	clusterUID string
	frame      *agentv1.Call
	parts      chan *agentv1.AnswerRequest // without a buffer, so a slow reader slows the agent
	over       chan error                  // size 1: io.EOF after a whole answer
}

// Call asks a cluster's agent for logs or a page. next gives the parts of the answer, and then io.EOF; any other error says
// that the answer is incomplete. The call lasts until ctx ends, which the caller must bring about.
func (s *Server) Call(ctx context.Context, clusterUID string, frame *agentv1.Call) (next func() (*agentv1.AnswerRequest, error), err error) {
	frame.SetId(token())
	c := &call{ctx: ctx, clusterUID: clusterUID, frame: frame, parts: make(chan *agentv1.AnswerRequest), over: make(chan error, 1)}
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.sites[clusterUID]
	switch {
	case st == nil || st.current == nil:
		return nil, feed.ErrNotConnected
	case st.current.hello.GetFeatures()&feed.Calls == 0:
		return nil, feed.ErrNoCalls
	}
	sn := st.current
	s.calls[frame.GetId()] = c
	sn.mu.Lock()
	sn.calls = append(sn.calls, c)
	sn.mu.Unlock()
	sn.look()
	context.AfterFunc(ctx, func() {
		s.takeCall(clusterUID, frame.GetId())
		sn.mu.Lock()
		defer sn.mu.Unlock()
		sn.calls = slices.DeleteFunc(sn.calls, func(other *call) bool { return other == c })
	})

	return c.next, nil
}

func (c *call) next() (*agentv1.AnswerRequest, error) {
	select {
	case part := <-c.parts:
		return part, nil
	case err := <-c.over:
		return nil, err
	case <-c.ctx.Done():
		return nil, context.Cause(c.ctx)
	}
}

// takeCall gives a call once, and only to the cluster that it was sent to.
func (s *Server) takeCall(clusterUID, id string) *call {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.calls[id]
	if c == nil || c.clusterUID != clusterUID {
		return nil
	}
	delete(s.calls, id)

	return c
}

func (sn *session) sendCalls() error {
	sn.mu.Lock()
	calls := sn.calls
	sn.calls = nil
	sn.mu.Unlock()
	for _, c := range calls {
		if err := sn.rpc.Send(agentv1.SyncResponse_builder{Call: c.frame}.Build()); err != nil {
			return err
		}
	}

	return nil
}

// tunnel takes the answers to calls.
type tunnel struct {
	agentv1.UnsafeTunnelServiceServer

	srv *Server
}

type answerStream = grpc.BidiStreamingServer[agentv1.AnswerRequest, agentv1.AnswerResponse]

// Answer implements agentv1.TunnelServiceServer. Only its return can end a Recv, so another goroutine receives.
func (t tunnel) Answer(rpc answerStream) error {
	peer, err := t.srv.cfg.Peer(rpc.Context())
	if err != nil {
		return status.Errorf(codes.Unauthenticated, "no identity: %v", err)
	}
	ctx, end := context.WithCancelCause(rpc.Context())
	defer end(nil)
	defer context.AfterFunc(t.srv.draining, func() { end(draining()) })()
	silent := time.AfterFunc(helloWithin, func() { end(status.Error(codes.DeadlineExceeded, "the answer names no call")) })
	defer silent.Stop()
	go func() { end(t.pass(ctx, rpc, peer, silent, end)) }()
	<-ctx.Done()
	if err := context.Cause(ctx); !errors.Is(err, io.EOF) {
		return err
	}

	return nil
}

// pass hands the parts of an answer to the reader of its call.
func (t tunnel) pass(ctx context.Context, rpc answerStream, peer Peer, silent *time.Timer, end context.CancelCauseFunc) (err error) {
	first, err := rpc.Recv()
	if err != nil {
		return err
	}
	silent.Stop()
	c := t.srv.takeCall(peer.ClusterUID, first.GetCallId())
	if c == nil {
		return status.Error(codes.NotFound, "no call waits for this answer")
	}
	defer func() { c.over <- err }()
	defer context.AfterFunc(c.ctx, func() { end(io.EOF) })()
	for {
		part, err := rpc.Recv()
		if err != nil {
			return err
		}
		if err := t.srv.allowed(peer); err != nil {
			return err
		}
		select {
		case c.parts <- part:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

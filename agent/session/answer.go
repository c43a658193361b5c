package session

import (
	"context"
	"sync"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// maxCalls is how many calls are answered at once, and how many more may wait. It is above the hub's own limits.
const maxCalls = 48

// Answerer answers one call. send waits while the reader is slow, and is for one goroutine at a time. ctx ends when the reader
// is gone.
type Answerer func(ctx context.Context, call *agentv1.Call, send func(*agentv1.AnswerRequest) error)

// called never blocks: orders come over the same stream.
func (c *Client) called(call *agentv1.Call) {
	select {
	case c.calls <- call:
	default:
		c.log.Warn("a call for logs or a page is dropped: too many wait", telemetry.KeyUID, call.GetJobUid())
	}
}

// AnswerCalls answers the hub's calls until ctx ends. It needs Config.Answer.
func (c *Client) AnswerCalls(ctx context.Context) error {
	var answering sync.WaitGroup
	defer answering.Wait()
	places := make(chan struct{}, maxCalls)
	for {
		select {
		case <-ctx.Done():
			return nil
		case call := <-c.calls:
			places <- struct{}{} // each answer ends with ctx
			answering.Go(func() {
				defer func() { <-places }()
				if err := c.answer(ctx, call); err != nil && ctx.Err() == nil {
					c.log.Info("a call for logs or a page is not answered", telemetry.KeyUID, call.GetJobUid(), telemetry.KeyError, text(err))
				}
			})
		}
	}
}

// answer uses a connection of its own, so it shares no buffer with orders or with another answer.
func (c *Client) answer(ctx context.Context, call *agentv1.Call) error {
	conn, err := c.dial()
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, joblog.MaxTime+welcomeAfter) // the hub ends it first, and says why
	defer cancel()
	rpc, err := agentv1.NewTunnelServiceClient(conn).Answer(ctx)
	if err != nil {
		return err
	}
	if err := rpc.Send(agentv1.AnswerRequest_builder{CallId: new(call.GetId())}.Build()); err != nil {
		return err
	}
	var listening sync.WaitGroup
	defer listening.Wait() // until the hub has read all
	listening.Go(func() {
		_, _ = rpc.Recv() // the hub sends nothing: this is the end of the stream
		cancel()
	})
	if c.cfg.Answer(ctx, call, rpc.Send); ctx.Err() != nil {
		return nil // closing the stream would say that the answer is whole
	}

	return rpc.CloseSend()
}

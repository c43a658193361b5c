package protocol

import (
	"context"
	"errors"
	"io"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

func TestAnOlderAgentGetsNoCall(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		if _, err := w.server.Call(t.Context(), "eu-1", new(agentv1.Call)); !errors.Is(err, feed.ErrNotConnected) {
			t.Errorf("without an agent: %v", err)
		}
		r := w.raw("eu-1")
		defer r.cancel()
		r.welcome("i")
		if _, err := w.server.Call(t.Context(), "eu-1", new(agentv1.Call)); !errors.Is(err, feed.ErrNoCalls) {
			t.Errorf("with an older agent: %v", err)
		}
	})
}

// answer sends a cluster's name as the whole answer to a call, and returns how the hub ends the stream.
func (w *world) answer(cluster, id string) error {
	conn, err := grpc.NewClient("passthrough:///hub", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(w.net.dial(cluster, func() *wires { return w.listener })))
	if err != nil {
		return err
	}
	defer conn.Close()
	rpc, err := agentv1.NewTunnelServiceClient(conn).Answer(w.t.Context())
	if err != nil {
		return err
	}
	_ = rpc.Send(agentv1.AnswerRequest_builder{CallId: &id}.Build()) // Recv has the error
	_ = rpc.Send(agentv1.AnswerRequest_builder{Data: []byte(cluster)}.Build())
	_ = rpc.CloseSend()
	_, err = rpc.Recv()

	return err
}

func TestOnlyTheCalledClusterAnswersAndOnlyOnce(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1", "eu-2")
		defer w.end()
		r := w.raw("eu-1")
		defer r.cancel()
		r.send(hello("i", func(h *agentv1.Hello) { h.SetFeatures(feed.Calls) }))
		r.recv()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		next, err := w.server.Call(ctx, "eu-1", new(agentv1.Call))
		if err != nil {
			t.Fatal(err)
		}
		var id string
		for id == "" {
			id = r.recv().GetCall().GetId()
		}
		if err := w.answer("eu-2", id); status.Code(err) != codes.NotFound {
			t.Errorf("another cluster's answer: %v", err)
		}
		ended := make(chan error)
		go func() { ended <- w.answer("eu-1", id) }()
		part, err := next()
		_, end := next()
		if err != nil || string(part.GetData()) != "eu-1" || !errors.Is(end, io.EOF) || !errors.Is(<-ended, io.EOF) {
			t.Errorf("the answer is %v, %v, and ends with %v", part, err, end)
		}
		if err := w.answer("eu-1", id); status.Code(err) != codes.NotFound {
			t.Errorf("a second answer: %v", err)
		}
	})
}

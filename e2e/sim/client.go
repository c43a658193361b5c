package sim

import (
	"context"
	"net/http"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
)

// newClient makes a client of the admin API that tells World.Answered of its calls.
func (w *World) newClient(web *http.Client) *connect.Client {
	watch := func(next connect.ClientFunc) connect.ClientFunc {
		return func(ctx context.Context, spec connect.Spec) (connect.ClientStream, error) {
			stream, err := next(ctx, spec)
			if err != nil || w.Answered == nil {
				return stream, err
			}
			return watchedCall{stream, spec.Procedure, w.Answered}, nil
		}
	}
	return connect.NewClient(connecthttp.NewTransport(web, "https://admins.test", connecthttp.WithCompressors()), watch)
}

type watchedCall struct {
	connect.ClientStream

	procedure string
	answered  func(procedure string)
}

// Receive implements connect.ClientStream.
func (c watchedCall) Receive(msg any) error {
	err := c.ClientStream.Receive(msg)
	if err == nil {
		c.answered(c.procedure)
	}
	return err
}

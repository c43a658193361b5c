package main

import (
	"context"
	"fmt"
	"net"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/waterwheel-io/waterwheel/e2e/bench/peers/rival"
)

// client watches its keys.
type client struct {
	setup  rival.Setup
	prefix string
	told   func([]byte)
	conn   *clientv3.Client
	at     int64 // revision up to which it was told
}

func newClient(s rival.Setup, name string, told func([]byte)) rival.Client {
	return &client{setup: s, prefix: key(rival.Value{Client: name}), told: told}
}

// key is where a value is; without a name, the prefix of its client's.
func key(v rival.Value) string { return "/" + v.Client + "/" + v.Name }

func dial(s rival.Setup, options ...grpc.DialOption) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints: []string{"https://" + s.Addr}, TLS: s.TLS, Logger: zap.NewNop(), MaxCallRecvMsgSize: 1 << 30, DialOptions: options,
	})
}

// Connect implements rival.Client.
func (c *client) Connect(ctx context.Context, open func(context.Context) (net.Conn, error)) (err error) {
	c.conn, err = dial(c.setup, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return open(ctx) }))
	if err != nil {
		return err
	}
	return c.follow(ctx)
}

// follow begins a watch after what it was told, and returns when the server has it.
func (c *client) follow(ctx context.Context) error {
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCreatedNotify()}
	if c.at > 0 {
		options = append(options, clientv3.WithRev(c.at+1))
	}
	changes := c.conn.Watch(c.conn.Ctx(), c.prefix, options...)
	select {
	case first, ok := <-changes:
		if !ok || first.Err() != nil {
			return fmt.Errorf("watch %s: %w", c.prefix, first.Err())
		}
		c.take(first)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	go func() {
		for r := range changes {
			c.take(r)
		}
	}()
	return nil
}

func (c *client) take(r clientv3.WatchResponse) {
	if c.at == 0 || len(r.Events) > 0 { // the first answer to a watch that goes on comes before its events
		c.at = r.Header.GetRevision()
	}
	for _, e := range r.Events {
		c.told(e.Kv.GetValue())
	}
}

// Close implements rival.Client.
func (c *client) Close() {
	if c.conn != nil {
		c.conn.Close()
	}
}

package main

import (
	"context"
	"net"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/peers/rival"
)

// client watches its keys.
type client struct {
	setup rival.Setup
	name  string
	told  func([]byte)
	conn  *nats.Conn
	at    uint64 // revision up to which it was told
}

func newClient(s rival.Setup, name string, told func([]byte)) rival.Client {
	return &client{setup: s, name: name, told: told}
}

func key(v rival.Value) string { return v.Client + "." + v.Name }

// dialer is a nats.CustomDialer.
type dialer func(context.Context) (net.Conn, error)

// Dial implements nats.CustomDialer.
func (d dialer) Dial(string, string) (net.Conn, error) { return d(context.Background()) }

// connect waits for the bucket, which a new server makes after its port is open.
func connect(ctx context.Context, s rival.Setup, options ...nats.Option) (conn *nats.Conn, kv jetstream.KeyValue, err error) {
	options = append(options, nats.Secure(s.TLS), nats.Timeout(time.Minute), nats.MaxReconnects(0))
	conn, err = nats.Connect("tls://"+s.Addr, options...)
	if err != nil {
		return nil, nil, err
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	if err != nil {
		return nil, nil, err
	}
	err = contest.Wait(ctx, time.Minute, func() (err error) {
		kv, err = js.KeyValue(ctx, bucket)
		return err
	})
	return conn, kv, err
}

// Connect implements rival.Client.
func (c *client) Connect(ctx context.Context, dial func(context.Context) (net.Conn, error)) error {
	conn, kv, err := connect(ctx, c.setup, nats.SetCustomDialer(dialer(dial)))
	if err != nil {
		return err
	}
	c.conn = conn
	if c.at == 0 { // the first time: only what changes from now on
		status, err := kv.Status(ctx)
		if err != nil {
			return err
		}
		if s, ok := status.(*jetstream.KeyValueBucketStatus); ok {
			c.at = s.StreamInfo().State.LastSeq
		}
	}
	w, err := kv.Watch(context.Background(), c.name+".>", jetstream.ResumeFromRevision(c.at+1))
	if err != nil {
		return err
	}
	go func() {
		for e := range w.Updates() {
			if e != nil { // nil: all older ones were told
				c.at = e.Revision()
				c.told(e.Value())
			}
		}
	}()
	return nil
}

// Close implements rival.Client.
func (c *client) Close() {
	if c.conn != nil {
		c.conn.Close()
	}
}

package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/waterwheel-io/waterwheel/e2e/bench/peers/rival"
)

type writer struct{ conn *clientv3.Client }

func newWriter(s rival.Setup) (rival.Writer, error) {
	conn, err := dial(s)
	return writer{conn}, err
}

// Put implements rival.Writer.
func (w writer) Put(ctx context.Context, v rival.Value) error {
	_, err := w.conn.Put(ctx, key(v), string(v.Data))
	return err
}

// PutAll implements rival.Starter.
func (w writer) PutAll(ctx context.Context, values []rival.Value) error {
	var ops []clientv3.Op
	for _, v := range values {
		ops = append(ops, clientv3.OpPut(key(v), string(v.Data)))
	}
	_, err := w.conn.Txn(ctx).Then(ops...).Commit()
	return err
}

// Read implements rival.Starter.
func (w writer) Read(ctx context.Context, v rival.Value) error {
	r, err := w.conn.Get(ctx, key(v))
	if err == nil && len(r.Kvs) == 0 {
		err = fmt.Errorf("key %s is missing", key(v))
	}
	return err
}

// Close implements rival.Writer.
func (w writer) Close() { w.conn.Close() }

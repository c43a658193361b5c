package rival

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
)

// start starts a server that has a number of values, until it answers.
func start(ctx context.Context, d Driver, p contest.Plan, dir string, n int) error {
	dir = filepath.Join(dir, fmt.Sprint("values-", n))
	s, err := newSystem(ctx, d, dir, 1)
	if err != nil {
		return err
	}
	defer s.close()
	full := filepath.Join(dir, "full")
	if _, err := os.Stat(full); errors.Is(err, fs.ErrNotExist) { // else a round before has filled it
		if err := s.fill(ctx, n); err != nil {
			return err
		}
		if err := os.WriteFile(full, nil, 0o600); err != nil {
			return err
		}
	}
	if err := s.Start(ctx); err != nil {
		return err
	}
	return p.Started(ctx, s.server, n, func(ctx context.Context) error {
		w, err := d.Writer(s.setup)
		if err != nil {
			return err
		}
		defer w.Close()
		return w.(Starter).Read(ctx, filled(n-1))
	})
}

// filled is the i-th value that fill writes.
func filled(i int) Value { return value(clientName(i%1000), i) }

// fill writes n values and stops the server.
func (s *system) fill(ctx context.Context, n int) error {
	if err := s.Start(ctx); err != nil {
		return err
	}
	defer s.server.Stop()
	const callers, size = 16, 100
	w, err := s.writers(callers)
	if err != nil {
		return err
	}
	defer w.Close()
	var next atomic.Int64
	return contest.Parallel(ctx, callers, func(ctx context.Context, caller int) error {
		for i := int(next.Add(size)) - size; i < n; i = int(next.Add(size)) - size {
			var batch []Value
			for k := i; k < min(i+size, n); k++ {
				batch = append(batch, filled(k))
			}
			if err := w.conns[caller%len(w.conns)].(Starter).PutAll(ctx, batch); err != nil {
				return err
			}
		}
		return nil
	})
}

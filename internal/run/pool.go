package run

import (
	"context"
	"sync"
	"time"
)

// Pool bounds how much work goes on at once. A caller that takes long steps aside, so that a few slow ones delay nobody.
// Only as many can do that as there are places. With more, all work is slow, and more of it at once would make it slower.
type Pool struct {
	places, aside chan struct{}
	patience      time.Duration
}

// NewPool makes a Pool whose callers step aside after patience.
func NewPool(places int, patience time.Duration) *Pool {
	return &Pool{places: make(chan struct{}, places), aside: make(chan struct{}, places), patience: patience}
}

// Enter waits for a place, or until ctx ends. leave may be called more than once.
func (p *Pool) Enter(ctx context.Context) (leave func(), err error) {
	select {
	case p.places <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	left := make(chan struct{})
	slow := time.AfterFunc(p.patience, func() {
		select {
		case p.aside <- struct{}{}:
			<-p.places
			<-left
			<-p.aside
		case <-left:
			<-p.places
		}
	})
	return sync.OnceFunc(func() {
		close(left)
		if slow.Stop() {
			<-p.places
		}
	}), nil
}

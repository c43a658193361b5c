package admin

import (
	"context"
	"sync"
)

// slots bounds what is open at once, for each cluster and for each caller.
type slots struct {
	perCluster, perCaller int

	mu       sync.Mutex // guards what follows
	clusters map[string]int
	callers  map[string]int
	freed    chan struct{} // closed at the next release
}

func newSlots(perCluster, perCaller int) *slots {
	return &slots{perCluster: perCluster, perCaller: perCaller, clusters: map[string]int{}, callers: map[string]int{}, freed: make(chan struct{})}
}

// try takes a slot. If none is free, release is nil, and freed tells when to try again.
func (s *slots) try(cluster, caller string) (release func(), freed <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clusters[cluster] >= s.perCluster || s.callers[caller] >= s.perCaller {
		return nil, s.freed
	}
	s.clusters[cluster]++
	s.callers[caller]++

	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.clusters[cluster]--; s.clusters[cluster] == 0 {
			delete(s.clusters, cluster)
		}
		if s.callers[caller]--; s.callers[caller] == 0 {
			delete(s.callers, caller)
		}
		close(s.freed)
		s.freed = make(chan struct{})
	}, nil
}

// await takes a slot as soon as one is free; nil: ctx ended first.
func (s *slots) await(ctx context.Context, cluster, caller string) (release func()) {
	for {
		release, freed := s.try(cluster, caller)
		if release != nil {
			return release
		}
		select {
		case <-freed:
		case <-ctx.Done():
			return nil
		}
	}
}

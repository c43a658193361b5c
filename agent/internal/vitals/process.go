package vitals

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/memlimit"
)

// Process is the running agent. Its methods may be called from any goroutine.
type Process struct {
	Starts *Starts

	requests   requests
	began      time.Time
	kubernetes atomic.Pointer[agenthealth.KubernetesVersion]
}

// Begin counts a start of the agent that has this directory.
func Begin(dir string, log *slog.Logger) *Process {
	now := time.Now()
	return &Process{Starts: countStart(dir, now, log), began: now}
}

// Report is the health of this moment. It waits for no other system.
func (p *Process) Report() *agenthealth.Report {
	r := &agenthealth.Report{
		Memory: residentBytes(), MemoryLimit: memlimit.Limit(),
		Uptime: time.Since(p.began).Truncate(time.Second), RecentStarts: p.Starts.recent(time.Now()),
		APIFailures: p.requests.failed.Load(), APIRequests: p.requests.ended.Load(), // in this order, failures never exceed requests
	}
	if v := p.kubernetes.Load(); v != nil {
		r.Kubernetes = *v
	}
	return r
}

// FollowKubernetes asks for the API server's version until ctx ends, since a cluster is upgraded under a running agent.
func (p *Process) FollowKubernetes(ctx context.Context, version func(context.Context) (string, error)) error {
	for {
		pause := 5 * time.Minute
		call, cancel := context.WithTimeout(ctx, 30*time.Second)
		if text, err := version(call); err == nil {
			p.kubernetes.Store(new(agenthealth.ParseKubernetesVersion(text)))
			pause = time.Hour
		}
		cancel()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}

// residentBytes is 0 on a system without /proc.
func residentBytes() int64 {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	var mappedPages, residentPages int64
	if _, err := fmt.Sscan(string(text), &mappedPages, &residentPages); err != nil {
		return 0
	}
	return residentPages * int64(os.Getpagesize())
}

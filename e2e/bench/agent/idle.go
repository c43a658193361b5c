package agent

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/agent/kube/store"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	startLimit = 15 * time.Minute // until all jobs are in sync, and for the end
	settle     = 30 * time.Second // between the last job in sync and the first request that counts
	idleLimit  = 6                // requests per job and hour
	root       = "s3://scene/state"
)

type idleOptions struct {
	jobs   int
	window time.Duration
	limit  float64
}

// idleResult is what was measured.
type idleResult struct {
	idleOptions
	asked Tally
	rss   int64         // of the agent's process, at the end
	cpu   time.Duration // of that process, in the window
}

// statusWrite is the request that writes what people see of a job.
const statusWrite = "update:flinkjobs/status"

// measured is how many requests there were for each job in an hour.
func (r idleResult) measured() float64 { return r.rate(r.asked.Requests) }

func (r idleResult) rate(n int) float64 { return float64(n) / float64(r.jobs) / r.window.Hours() }

// perJobHour is what an agent asks for each job in an hour. A newer checkpoint is shown once in a while that is longer
// than the window, at nearly the same time for all jobs here: what was not seen of that counts all the same.
func (r idleResult) perJobHour() float64 {
	status := r.rate(r.asked.By[statusWrite])
	return r.measured() - status + max(status, 1/store.Lazy.Hours())
}

// String is the benchmark's line.
func (r idleResult) String() string {
	return fmt.Sprintf("idle jobs=%d minutes=%.0f requests_per_job_hour=%.2f limit=%g measured_per_job_hour=%.2f requests=%d failed=%d lists=%d watches=%d by=%s lease_requests_per_h=%.0f"+
		" rss_mb=%.0f cpu_s_per_h=%.1f flink=stand-in",
		r.jobs, r.window.Minutes(), r.perJobHour(), r.limit, r.measured(), r.asked.Requests, r.asked.Failed, r.asked.Lists, r.asked.Watches, r.asked.Words(),
		float64(r.asked.Leases)/r.window.Hours(), float64(r.rss)/(1<<20), r.cpu.Seconds()/r.window.Hours())
}

func (r idleResult) err() error {
	if got := r.perJobHour(); got > r.limit {
		return fmt.Errorf("%.2f requests per job and hour, limit %g", got, r.limit)
	}
	if r.asked.Watches+r.asked.Requests+r.asked.Leases == 0 {
		return errors.New("the agent asked for nothing at all: nothing was measured")
	}
	return nil
}

// Idle counts an agent's requests while its jobs are in sync. The agent runs in a child process, so that its memory and
// processor time are its own.
func Idle(b *testing.B, jobs int, window time.Duration) {
	c := NewCluster(b, true)
	a := startChild(b, c, jobs)
	ctx, stop := context.WithTimeout(b.Context(), window+startLimit)
	standIns, ctx := errgroup.WithContext(ctx)
	standIns.Go(func() error { return play(ctx, c, Orders(jobs, flink.UpgradeSavepoint)) })
	defer func() { stop(); must(b, standIns.Wait()) }()
	must(b, a.inSync(ctx))
	b.Logf("%d jobs are in sync; after %s, requests count for %s", jobs, settle, window)
	must(b, pause(ctx, settle))
	pid := a.cmd.Process.Pid
	from, before := time.Now(), process.CPU(pid)
	must(b, pause(ctx, window))
	r := idleResult{idleOptions: idleOptions{jobs, window, idleLimit}, rss: process.RSS(pid), cpu: process.CPU(pid) - before}
	var err error
	r.asked, err = c.Audit(AgentUser, from, from.Add(window))
	must(b, errors.Join(err, a.stillInSync()))
	b.Log(r)
	b.ReportMetric(r.perJobHour(), "requests/job-hour")
	must(b, r.err())
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

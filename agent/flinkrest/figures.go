package flinkrest

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Figures reads a job's metrics. Its rates are Flink's own, which are wrong in the first minute of a task.
func (c *Client) Figures(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, error) {
	f, _, err := c.Load(ctx, endpoint, jobID, g)
	return f, err
}

// Load is Figures with what each vertex has done since it started. It takes one request for each vertex, and four more.
// It fails only if the job cannot be read; any other value that cannot be read is not known.
func (c *Client) Load(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, flink.Counted, error) {
	f := flink.Unmeasured(time.Now())
	var job countsAnswer
	if err := c.get(ctx, endpoint, jobPath(jobID, ""), &job); err != nil {
		return f, flink.Counted{}, wrap("read the job", err)
	}
	all, partitions := flink.Counted{At: time.Now()}, job.partitions(g)
	c.awaitFetch(ctx)
	c.ofJob(ctx, endpoint, jobID, &f)
	all.CPUTime = c.addJobManager(ctx, endpoint, c.ofTaskManagers(ctx, endpoint, &f))
	for _, v := range job.Vertices {
		if v.finished() {
			continue
		}
		var seen []aggregate
		i := slices.IndexFunc(g, func(have flink.Gauge) bool { return have.Vertex == v.ID })
		if i >= 0 && len(g[i].Names) > 0 && v.Tasks.Running > 0 { // Flink keeps the last values of tasks that failed
			seen = c.aggregates(ctx, endpoint, metricsOf(jobID, v.ID)+"?get="+url.QueryEscape(strings.Join(g[i].Names, ","))+"&agg=min,max,sum")
		}
		ofVertex(seen, &f)
		counted := v.counted(seen)
		counted.Partitions = partitions[v.ID]
		all.Vertices = append(all.Vertices, counted)
	}
	return f, all, nil
}

// awaitFetch gives the JobManager time to fetch metrics. A request for the job starts that, and gets those of the fetch before.
func (c *Client) awaitFetch(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(200 * time.Millisecond):
	}
}

func ofVertex(seen []aggregate, f *flink.Figures) {
	for _, m := range seen {
		switch m.name() {
		case busyLately:
			f.Busy = max(f.Busy, m.Max.seconds())
		case blockedLately:
			f.BackPressure = max(f.BackPressure, m.Max.seconds())
		case emittedLately:
			f.Records = m.Sum.plus(f.Records)
		case pending:
			f.Lag = m.Sum.plus(f.Lag)
		}
	}
}

func (c *Client) ofJob(ctx context.Context, endpoint, jobID string, f *flink.Figures) {
	const took, bytes, restarts = "lastCheckpointDuration", "lastCheckpointSize", "numRestarts"
	for _, m := range c.aggregates(ctx, endpoint, jobPath(jobID, "/metrics?get="+strings.Join([]string{took, bytes, restarts}, ","))) {
		switch m.ID {
		case took:
			f.CheckpointTook = m.Value.seconds()
		case bytes:
			f.CheckpointBytes = float64(m.Value)
		case restarts:
			f.Restarts = float64(m.Value)
		}
	}
}

const cpuTime = "Status.JVM.CPU.Time"

// addJobManager adds its processor time to that of the TaskManagers. 0 stands for not known.
func (c *Client) addJobManager(ctx context.Context, endpoint string, ofTaskManagers time.Duration) time.Duration {
	for _, m := range c.aggregates(ctx, endpoint, "/jobmanager/metrics?get="+cpuTime) {
		if m.ID == cpuTime && m.Value > 0 && ofTaskManagers > 0 {
			return ofTaskManagers + time.Duration(m.Value)
		}
	}
	return 0
}

// ofTaskManagers returns their processor time.
func (c *Client) ofTaskManagers(ctx context.Context, endpoint string, f *flink.Figures) (spent time.Duration) {
	const used, most, load = "Status.JVM.Memory.Heap.Used", "Status.JVM.Memory.Heap.Max", "Status.JVM.CPU.Load"
	seen := map[string]metric{used: -1, load: -1}
	for _, m := range c.aggregates(ctx, endpoint, "/taskmanagers/metrics?get="+strings.Join([]string{used, most, load, cpuTime}, ",")+"&agg=max,sum") {
		seen[m.ID] = m.Max
		if m.ID == cpuTime {
			spent = time.Duration(m.Sum)
		}
	}
	if seen[most] > 0 && seen[used] >= 0 { // all TaskManagers of a run are alike
		f.Heap = float64(seen[used] / seen[most])
	}
	f.CPU = float64(seen[load])
	return spent
}

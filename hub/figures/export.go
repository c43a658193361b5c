package figures

import (
	"cmp"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/flink"
)

// MaxExported is how many jobs /metrics has by default: each is a time series for each figure.
const MaxExported = 2000

// Name is how a job is called in /metrics.
type Name struct{ Tenant, Job, Cluster string }

// Export is a Keep at /metrics. Called says how a job is called; not ok: it is gone.
type Export struct {
	Keep    *Keep
	Called  func(uid, cluster string) (n Name, ok bool)
	MaxJobs int // 0: MaxExported
}

// describe has a job's name twice: Prometheus takes the label job for the name of the scrape, and renames ours to exported_job.
func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("waterwheel_job_"+name, help, append([]string{"tenant", "job", "job_name", "cluster"}, labels...), nil)
}

func (n Name) gauge(d *prometheus.Desc, value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, append([]string{n.Tenant, n.Job, n.Job, n.Cluster}, labels...)...)
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// exported are the figures in the order of flink.Figures.Each.
var exported = []*prometheus.Desc{
	describe("records_per_second", "Records that the job's sources read."),
	describe("lag_records", "Records that wait in front of the job's sources."),
	describe("busy_ratio", "Of the busiest subtask, 0 to 1."),
	describe("back_pressure_ratio", "Of the subtask that waits longest for those after it, 0 to 1."),
	describe("heap_ratio", "Heap in use of the fullest TaskManager, 0 to 1."),
	describe("cpu_ratio", "CPU in use of the busiest TaskManager, 0 to 1."),
	describe("checkpoint_seconds", "How long the last checkpoint took."),
	describe("checkpoint_bytes", "Size of the last checkpoint."),
	describe("restarts", "Restarts since the JobManager has the job."),
	describe("lag_seconds", "Age of the oldest record that waits in front of the job's sources."),
	describe("watermark_delay_seconds", "How far the job's lowest watermark is behind the clock."),
	describe("late_rows_per_second", "Rows that the job drops as late."),
}

var lagAtLeast = describe("lag_is_lower_bound", "1 if the job may be further behind than its lag says.")

var leftOut = prometheus.NewDesc("waterwheel_jobs_not_exported", "Jobs whose figures are left out here, since there are too many.", nil, nil)

// Describe implements prometheus.Collector.
func (e Export) Describe(to chan<- *prometheus.Desc) {
	for _, d := range append([]*prometheus.Desc{leftOut, lagAtLeast, usedCores}, exported...) {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (e Export) Collect(to chan<- prometheus.Metric) {
	type row struct {
		Name
		now flink.Figures
	}
	var all []row
	for uid, cluster := range e.Keep.clusters() {
		now, known := e.Keep.Now(uid)
		if name, there := e.Called(uid, cluster); known && there {
			all = append(all, row{name, now})
		}
	}
	slices.SortFunc(all, func(a, b row) int { return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Job, b.Job)) })
	shown := all[:min(len(all), cmp.Or(e.MaxJobs, MaxExported))]
	for _, r := range shown {
		i := 0
		r.now.Each(func(v *float64) {
			if *v >= 0 {
				to <- r.gauge(exported[i], *v)
			}
			i++
		})
		if r.now.UsedCores > 0 {
			to <- r.gauge(usedCores, r.now.UsedCores)
		}
		if max(r.now.Lag, r.now.LagSeconds) >= 0 {
			to <- r.gauge(lagAtLeast, oneIf(r.now.LagAtLeast))
		}
	}
	to <- prometheus.MustNewConstMetric(leftOut, prometheus.GaugeValue, float64(len(all)-len(shown)))
}

// clusters are the jobs with figures, and the cluster that each is in.
func (k *Keep) clusters() map[string]string {
	k.mu.Lock()
	defer k.mu.Unlock()
	out := make(map[string]string, len(k.jobs))
	for uid, s := range k.jobs {
		out[uid] = s.cluster
	}
	return out
}

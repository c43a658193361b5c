package hub

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
)

// healthHolds is for how long the numbers of a report are exported. Kubernetes waits up to 5 minutes between two starts.
const healthHolds = 10 * time.Minute

var (
	agentInfo        = describeAgent("info", "Always 1. A version that is not known is empty.", "version", "kubernetes_version")
	agentHealthKnown = describeAgent("health_known", "1 if the agent has reported its health within 10 minutes. Otherwise its numbers are left out.")
	agentReportAge   = describeAgent("report_age_seconds", "Time since the agent last reported its health.")
	agentStartFailed = describeAgent("start_failed", "1 if the agent could not start, and has not connected since.", "cause")
	agentMemory      = describeAgent("memory_bytes", "Resident memory of the agent.")
	agentMemoryLimit = describeAgent("memory_limit_bytes", "Memory limit of the agent's container, or else its GOMEMLIMIT.")
	agentStarts      = describeAgent("recent_starts", "Starts of the agent in its pod or directory within the last hour, up to 100.")
	agentSamplerLag  = describeAgent("sampler_lag_seconds", "How late the agent is with the samples of its jobs.")
	agentAPIRequests = describeAgent("api_requests_total", "Requests of the agent to its API server.")
	agentAPIFailures = describeAgent("api_failures_total", "Requests to the API server that got no answer, or the status 401, 403, 429 or 5xx.")
)

func describeAgent(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("waterwheel_cluster_agent_"+name, help, append([]string{"cluster"}, labels...), nil)
}

// agentMetrics exports the health of the agent of each cluster that has joined.
type agentMetrics struct{ hub *Hub }

// Describe implements prometheus.Collector.
func (agentMetrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		agentInfo, agentHealthKnown, agentReportAge, agentStartFailed, agentMemory, agentMemoryLimit, agentStarts, agentSamplerLag,
		agentAPIRequests, agentAPIFailures,
	} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m agentMetrics) Collect(to chan<- prometheus.Metric) {
	for _, c := range m.hub.store.View().Clusters() {
		if c.State == store.ClusterJoined {
			agentSeries{to, c.Name}.collect(m.hub.sessions.Brief(c.UID))
		}
	}
}

// agentSeries writes the series of one cluster.
type agentSeries struct {
	to      chan<- prometheus.Metric
	cluster string
}

func (s agentSeries) collect(l session.Live) {
	r, version := l.Health, l.AgentVersion
	if r == nil {
		s.gauge(agentInfo, 1, version, "")
		s.gauge(agentHealthKnown, 0)

		return
	}
	if f := r.FailedStart; f != nil {
		version = f.AgentVersion
		s.gauge(agentStartFailed, 1, string(f.Cause))
	}
	age := time.Since(r.ReportedAt)
	s.gauge(agentInfo, 1, version, r.Kubernetes.String())
	s.gauge(agentReportAge, age.Seconds())
	if age > healthHolds {
		s.gauge(agentHealthKnown, 0)

		return
	}
	s.gauge(agentHealthKnown, 1)
	s.collectNumbers(r)
}

// collectNumbers leaves out what is not known.
func (s agentSeries) collectNumbers(r *agenthealth.Report) {
	if r.Memory > 0 {
		s.gauge(agentMemory, float64(r.Memory))
	}
	if r.MemoryLimit > 0 {
		s.gauge(agentMemoryLimit, float64(r.MemoryLimit))
	}
	if r.RecentStarts != nil {
		s.gauge(agentStarts, float64(*r.RecentStarts))
	}
	if r.SamplerLag != nil {
		s.gauge(agentSamplerLag, r.SamplerLag.Seconds())
	}
	if r.APIRequests > 0 {
		s.to <- prometheus.MustNewConstMetric(agentAPIRequests, prometheus.CounterValue, float64(r.APIRequests), s.cluster)
		s.to <- prometheus.MustNewConstMetric(agentAPIFailures, prometheus.CounterValue, float64(r.APIFailures), s.cluster)
	}
}

func (s agentSeries) gauge(d *prometheus.Desc, value float64, labels ...string) {
	s.to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, append([]string{s.cluster}, labels...)...)
}

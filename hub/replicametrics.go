package hub

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// replicaMetrics are those of the process. Each time that it leads, its hub has new metrics, which are shown only meanwhile.
type replicaMetrics struct {
	databaseUp    prometheus.Gauge
	databaseError *telemetry.Cause
	ofLeader      atomic.Pointer[prometheus.Registry]
}

func newReplicaMetrics(registry prometheus.Registerer) *replicaMetrics {
	m := &replicaMetrics{databaseUp: prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "waterwheel_hub_database_up", Help: "1 while this replica can use the database.",
	})}
	m.databaseError = telemetry.NewCause(registry, "hub_database_error", "1 for the cause while this replica cannot use the database.")
	leader := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "waterwheel_hub_leader", Help: "1 while this replica leads."}, func() float64 {
		if m.ofLeader.Load() == nil {
			return 0
		}

		return 1
	})
	registry.MustRegister(m.databaseUp, leader, m)

	return m
}

// Describe implements prometheus.Collector. It describes nothing, because the metrics come and go.
func (*replicaMetrics) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (m *replicaMetrics) Collect(out chan<- prometheus.Metric) {
	if registry := m.ofLeader.Load(); registry != nil {
		registry.Collect(out)
	}
}

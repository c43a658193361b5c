package store

import "github.com/prometheus/client_golang/prometheus"

// metrics of one store.
type metrics struct {
	commit   prometheus.Histogram
	group    prometheus.Histogram
	save     prometheus.Histogram
	rowBytes prometheus.Counter
	statuses prometheus.Counter
	refused  prometheus.Counter
}

func newMetrics(r prometheus.Registerer) (*metrics, error) {
	const ns, sub = "waterwheel", "hub_store"
	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: ns, Subsystem: sub, Name: name, Help: help, Buckets: buckets})
	}
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: ns, Subsystem: sub, Name: name, Help: help})
	}
	m := &metrics{
		commit:   histogram("commit_seconds", "From the first write of a group to all of it visible.", prometheus.ExponentialBuckets(0.0001, 2, 16)),
		group:    histogram("group_writes", "Writes of one commit.", prometheus.ExponentialBuckets(1, 2, 10)),
		save:     histogram("checkpoint_seconds", "Saving one group of writes on disk.", prometheus.ExponentialBuckets(0.001, 2, 14)),
		rowBytes: counter("log_bytes_total", "Bytes of rows saved by writes."),
		statuses: counter("statuses_written_total", "Statuses written to disk."),
		refused:  counter("writes_refused_total", "Writes refused for want of disk space."),
	}
	if r == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.commit, m.group, m.save, m.rowBytes, m.statuses, m.refused} {
		if err := r.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

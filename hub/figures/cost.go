package figures

import "github.com/prometheus/client_golang/prometheus"

var (
	reservedCores  = describe("reserved_cpu_cores", "Cores that the job reserves now. A quiet job can reserve less than its spec says.")
	usedCores      = describe("used_cpu_cores", "Cores that the job's own JobManager and TaskManagers use.")
	reservedMemory = describe("reserved_memory_bytes", "Memory that the job reserves.")
	storedBytes    = describe("stored_bytes", "Size of the job's directory in the state storage.")
)

func (j Job) collectCost(to chan<- prometheus.Metric) {
	to <- j.gauge(reservedCores, j.Cost.Cores)
	to <- j.gauge(reservedMemory, j.Cost.MemoryBytes)
	if j.Cost.StoredBytes > 0 {
		to <- j.gauge(storedBytes, float64(j.Cost.StoredBytes))
	}
}

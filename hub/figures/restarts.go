package figures

// restartCounter turns Flink's count, which begins anew with each run, into the restarts between two measurements.
type restartCounter struct {
	begun bool
	jobID string  // Flink's id of the job; each run has its own
	count float64 // Flink's last count
}

// next is how often the job has restarted since the last call. A new run is one restart. An empty id or a negative count is not
// known. What happened before the first call is not counted, because its time is not known.
func (c *restartCounter) next(jobID string, count float64) (restarts int32) {
	if jobID != "" && jobID != c.jobID {
		if c.jobID != "" {
			restarts, c.count = 1, 0
		}
		c.jobID = jobID
	}
	switch {
	case count < 0:
		return restarts
	case !c.begun:
	case count < c.count: // another JobManager has taken the run over
		restarts += 1 + int32(count)
	default:
		restarts += int32(count - c.count)
	}
	c.begun, c.count = true, count
	return restarts
}

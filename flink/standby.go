package flink

// Spares is how many more JobManagers, and how many more TaskManagers, a run has than its job needs.
func (s Spec) Spares() int32 {
	if s.Standby {
		return 1
	}
	return 0
}

// JobManagers are all JobManagers of a run, the leading one first.
func (r RunObserved) JobManagers() []Process {
	return append([]Process{r.JobManager}, r.Standbys...)
}

func (f *faults) standby(s Spec) {
	if s.Standby && s.ShareWith != "" {
		f.add("spec.standby", "true", "needs a Flink of the job's own, since no JobManager can take over a shared one: remove it, or spec.shareWith")
	}
}

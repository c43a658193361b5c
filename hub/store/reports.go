package store

// Reports counts what clusters said of a job since the store was opened. Status and StatusOf are at least as new as the count.
func (s *Store) Reports(jobUID string) uint64 {
	sh := s.observed.shard(jobUID)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if w := sh.jobs[jobUID]; w != nil {
		return w.reports
	}
	return 0
}

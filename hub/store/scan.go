package store

import "iter"

// EachJob yields a tenant's jobs by name, without a list of all.
func (r reads) EachJob(tenant string) iter.Seq[Job] {
	return func(yield func(Job) bool) {
		for j := range rowsUnder(r.txn, tableJobs, indexName, prefix(tenant)) {
			if !yield(valueOf[Job](j)) {
				return
			}
		}
	}
}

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

package store

// Pin keeps a part of a job's state storage from being deleted.
type Pin struct {
	Name string // as flink.Stored has it
	For  string // uid of the job that starts from it; empty: a restored hub does not know that job
}

// Pinned lists the jobs that have pins.
func (r reads) Pinned() []Job { return r.jobsIn(indexPinned) }

// NamingSnapshots lists the jobs that name a snapshot to start from.
func (r reads) NamingSnapshots() []Job { return r.jobsIn(indexSnapshot) }

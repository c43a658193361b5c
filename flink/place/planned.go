package place

import "time"

// Planned is a job that is to go elsewhere, and what that means; or one that stays. It is for people.
type Planned struct {
	Tenant, Name string
	Priority     int32
	From, To     string        // names of clusters; To empty: it stays
	Why          string        // it stays
	Outage       time.Duration // to be expected, by what its last change took; 0: not known
	SnapshotAt   time.Time     // when its newest snapshot was completed that is known
	StateBytes   int64         // of its newest snapshot in the storage; 0: not known
	Effects      []string      // sentences: what can be written twice, or get lost

	// Of a failover:
	Sign         string // what is known of the job's life, in words
	SignPending  bool   // another cluster is about to read it
	StillRunning bool   // the job is known to work in the cluster that it leaves
	Fenced       bool
}

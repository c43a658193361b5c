package store

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// How long, and how many, deleted jobs of a tenant are known.
const (
	DeletedJobLife = 30 * 24 * time.Hour
	MaxDeletedJobs = 10_000
)

// DeletedJob is a job that is gone and can be brought back.
type DeletedJob struct {
	UID, Tenant, Name string
	Cluster           string // its name
	At                time.Time
	Revision          Revision // of the write that dropped the job
	Snapshot          string   `json:",omitempty"` // path of the last one that the hub knows
	Doubt             Doubt    `json:",omitempty"`
	// Slots are the replication slots that it has left; nil: none, or a person has acknowledged them.
	Slots *flink.Slots `json:",omitempty"`
}

// Doubt is why it is not proven that a deleted job can continue where it stopped; empty: it is proven.
type Doubt string

// The doubts.
const (
	DoubtMayRun   Doubt = "MayRun"   // no agent has reported its end
	DoubtUnsaved  Doubt = "Unsaved"  // it ended without a savepoint
	DoubtFinished Doubt = "Finished" // it had done its work
	DoubtDamaged  Doubt = "Damaged"  // a file of its last snapshot is
)

// Remains are the large parts of a deleted job, which are only on disk.
type Remains struct {
	Job       flink.Job
	Inventory flink.Inventory `json:",omitzero"`
	KeptJars  []KeptJars      `json:",omitempty"`
}

func remainsKey(uid string) string { return key("deleted", uid) }

// DeletedJob by uid.
func (r reads) DeletedJob(uid string) (DeletedJob, bool) {
	return get[DeletedJob](r.txn, tableDeletedJobs, uid)
}

// DeletedJobs lists those of a tenant, newest first; with a name, only those of that name.
func (r reads) DeletedJobs(tenant, name string) []DeletedJob {
	start := prefix(tenant)
	if name != "" {
		start = prefix(tenant, name)
	}
	all := values[DeletedJob](rowsUnder(r.txn, tableDeletedJobs, indexTenant, start))
	slices.SortFunc(all, func(a, b DeletedJob) int {
		return cmp.Or(cmp.Compare(b.Revision, a.Revision), cmp.Compare(b.UID, a.UID))
	})
	return all
}

// PutDeletedJob adds a deleted job and sets its Revision.
func (t *Txn) PutDeletedJob(v DeletedJob, remains Remains) {
	v.Revision = t.revision
	t.put(tableDeletedJobs, v.UID, v, nil)
	t.write(Row{Table: tableHistory, Key: remainsKey(v.UID)}, remains)
}

// ForgetDeletedJob drops a deleted job with its remains; an unknown one is no change.
func (t *Txn) ForgetDeletedJob(uid string) { t.delete(tableDeletedJobs, uid) }

// Remains reads those of a deleted job from disk; not ok: it is forgotten.
func (s *Store) Remains(uid string) (remains Remains, ok bool, err error) {
	if remains, ok, err = readValue[Remains](s.backend, tableHistory, remainsKey(uid)); err != nil {
		return remains, false, fmt.Errorf("read the deleted job %s: %w", uid, err)
	}
	return remains, ok, nil
}

// ForgetSlotsOf saves that the slots of a deleted job are no longer reported.
func (t *Txn) ForgetSlotsOf(v DeletedJob) {
	v.Slots = nil
	t.put(tableDeletedJobs, v.UID, v, nil)
}

// SlotsOfDeletedJobs are the slots that the deleted jobs of a tenant have left, by uid. It leaves out those that a job reads again.
func (s *Store) SlotsOfDeletedJobs(view *View, tenant string) map[string]flink.Slots {
	all := map[string]flink.Slots{}
	for _, d := range values[DeletedJob](rowsUnder(view.txn, tableDeletedJobs, indexTenant, prefix(tenant))) {
		if d.Slots != nil {
			all[d.UID] = slices.Clone(*d.Slots)
		}
	}
	if len(all) == 0 {
		return nil
	}
	type place struct{ name, database string }
	inUse := map[place]bool{}
	for j := range view.EachJob(tenant) {
		row, _ := s.Status(j.UID)
		for _, slot := range row.Status.AllSlots().Used() {
			inUse[place{slot.Name, slot.Database}], inUse[place{name: slot.Name}] = true, true
		}
	}
	for uid, slots := range all {
		for i, slot := range slots {
			slots[i].Shared = inUse[place{name: slot.Name}] // one server can have several addresses
		}
		all[uid] = slices.DeleteFunc(slots, func(slot flink.Slot) bool { return inUse[place{slot.Name, slot.Database}] })
	}
	return all
}

package store

import (
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// observed is the newest that agents said of jobs. It has no revisions. What concerns one job is in one of many shards, and is
// encoded, decoded and read from disk without the shard's lock: nobody who asks for one job waits for the reports of others.
//
// What was said in an earlier life of the hub stays on disk until somebody asks for it or says more.
type observed struct {
	shards  [256]shard
	seed    maphash.Seed
	flushes chan flushRequest
	nacks   nackIndex
}

// shard is some of the jobs.
type shard struct {
	mu    sync.Mutex // guards all below, also what is in jobs
	jobs  map[string]*said
	dirty map[string]struct{} // their newest status is not on disk
}

// said is what was said of one job. The rows are replaced, never changed.
type said struct {
	newest *StatusRow            // by the cluster that holds the job; nil: nothing, neither here nor on disk
	beside map[string]*StatusRow // by clusters that do not hold it: it moves. Agents say it again, so it is not on disk

	reports uint64 // how many rows were kept

	unsavedActivity *Activity // nil: the disk has the newest
	activityChanges uint64
}

func newObserved() *observed {
	o := &observed{seed: maphash.MakeSeed(), flushes: make(chan flushRequest)}
	o.nacks.jobs = map[string]map[string]struct{}{}
	for i := range o.shards {
		o.shards[i].jobs, o.shards[i].dirty = map[string]*said{}, map[string]struct{}{}
	}
	return o
}

func (o *observed) shard(jobUID string) *shard {
	return &o.shards[maphash.String(o.seed, jobUID)%uint64(len(o.shards))]
}

// PutStatuses takes what a cluster's agent said about its jobs. durable: it, and all that this agent said before, is on disk
// before this returns nil. A status of a job that the cluster has no order for, of a later term than its order, or of a lower term
// than the one kept, is dropped without an error: no agent can speak for another's jobs. A row without a nack leaves the
// nack as it is. ErrNoSpace: it is taken, and not on disk. ErrUnknown: it is taken, and may not be on disk.
func (s *Store) PutStatuses(ctx context.Context, clusterUID string, rows []StatusRow, durable bool) error {
	for i := range rows {
		r := rows[i]
		r.ClusterUID, r.Term = clusterUID, max(r.Term, r.Status.Term)
		if r.ReceivedAt.IsZero() {
			r.ReceivedAt = time.Now().UTC().Round(0)
		}
		s.putWithActivity(r)
	}
	if !durable {
		return nil
	}
	return s.flushed(ctx, clusterUID)
}

// PutNacks takes the refusals of a cluster's agent, by job uid. One without a code takes an earlier one back.
func (s *Store) PutNacks(_ context.Context, clusterUID string, nacks map[string]Nack) error {
	for uid, n := range nacks {
		s.say(uid, func(w *said) *StatusRow { return s.nack(w, clusterUID, uid, n) })
	}
	return nil
}

// hasLostRecord reports whether an agent knows nothing of a job's earlier runs. After an edit it gives another reason for that.
func (s *Store) hasLostRecord(r, kept *StatusRow) bool {
	if r.Status.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost {
		return true
	}
	if kept.Before == nil || r.Term != kept.Term || r.Status.Run > 0 {
		return false
	}
	j, _ := s.View().Job(r.JobUID)
	hasNamedState := history.LastNamed(j.Job) != "" && r.Status.RecordedRestart > kept.Status.RecordedRestart
	return !hasNamedState
}

// status is the row to keep of what was said, nil: none may be.
func (s *Store) status(w *said, r *StatusRow) *StatusRow {
	order, ok := s.Order(r.ClusterUID, r.JobUID)
	kept := w.by(r.ClusterUID)
	if !ok || r.Term > order.Term || kept != nil && r.Term < kept.Term {
		return nil
	}
	if kept == nil {
		kept = &StatusRow{}
	} else if s.hasLostRecord(r, kept) {
		r.Before = new(kept.LastWords())
		if j, _ := s.View().Job(r.JobUID); history.IsFromBackup(j.History, kept.Term) {
			r.Before.Snapshot = flink.Snapshot{}
		}
		if old := kept.Status.OldState(); old != nil { // the agent knows only the one in its order, which can be from before the upgrade
			if e := r.Status.Explanation; e != nil {
				e.OlderSnapshot, e.OlderFlink = old.Path, old.Version
			}
			others := slices.DeleteFunc(slices.Clone(r.Status.Conditions), func(c flink.Condition) bool { return c.Type == flink.ConditionMajorUpgrade })
			r.Status.Conditions = append([]flink.Condition{kept.Status.Condition(flink.ConditionMajorUpgrade)}, others...)
		}
		r.Status.Overrides = kept.Status.RunningOverrides()
	}
	r.WasForgotten = r.Status.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost || r.Term == kept.Term && kept.WasForgotten
	if w.newest != nil {
		r.Status.Settled = fallback.Settled(w.newest.Status.Settled, r.Status.Settled)
		r.Status = r.Status.Inheriting(w.newest.Status)
	} else if j, _ := s.View().Job(r.JobUID); j.UndeletedSlots != nil {
		r.Status = r.Status.Inheriting(j.UndeletedSlots.BeforeFirstTerm())
	}
	r.Forgotten = history.Forgotten(r.Status.History, kept.Status.History, kept.Forgotten)
	if r.Nack == nil {
		r.Nack = kept.Nack
	}
	scrub := r.Status.Inventory.Scrub.Inheriting(kept.Status.Inventory.Scrub)
	if i := &r.Status.Inventory; i.At.IsZero() { // an agent that starts has not read it yet
		trouble := i.Trouble
		*i = kept.Status.Inventory
		i.Trouble = trouble
	}
	r.Status.Inventory.Scrub = scrub
	return r
}

// nack is the row to keep of a refusal, nil: it is about a row that is no longer the newest, or not this cluster's.
func (s *Store) nack(w *said, clusterUID, jobUID string, n Nack) *StatusRow {
	order, ok := s.Order(clusterUID, jobUID)
	r := StatusRow{JobUID: jobUID, ClusterUID: clusterUID, Term: order.Term}
	if kept := w.by(clusterUID); kept != nil {
		r = *kept
	}
	if !ok || order.Term < r.Term || n.Code != "" && n.Version != order.Version {
		return nil
	}
	r.Nack = nil
	if n.Code != "" {
		r.Nack = &n
	}
	return &r
}

// say has fn make a row of what is known of a job, and keeps it where it belongs: that of the cluster which holds the job is the
// job's status. fn looks at the newest orders under the shard's lock: a job that is gone by then is dropped here, one that goes
// later is forgotten later.
func (s *Store) say(jobUID string, fn func(*said) *StatusRow) {
	sh, w := s.recall(jobUID)
	defer sh.mu.Unlock()
	r := fn(w)
	if r == nil {
		return
	}
	sh.jobs[jobUID] = w
	w.reports++
	if kept := w.by(r.ClusterUID); r.Nack != nil || kept != nil && kept.Nack != nil {
		s.observed.nacks.set(r.ClusterUID, jobUID, r.Nack != nil)
	}
	if old := w.newest; old == nil || old.ClusterUID != r.ClusterUID {
		if a, ok := s.View().Assignment(jobUID); ok && a.ClusterUID != r.ClusterUID {
			w.aside(r)
			return
		}
		if old != nil {
			w.aside(old)
		}
	}
	delete(w.beside, r.ClusterUID)
	w.newest = r
	sh.dirty[jobUID] = struct{}{}
}

// recall locks a job's shard and gives what was said of the job, also in an earlier life of the hub.
func (s *Store) recall(jobUID string) (*shard, *said) {
	sh := s.observed.shard(jobUID)
	sh.mu.Lock()
	if w := sh.jobs[jobUID]; w != nil {
		return sh, w
	}
	sh.mu.Unlock()
	old := s.saidBefore(jobUID)
	sh.mu.Lock()
	w := sh.jobs[jobUID]
	switch {
	case w != nil:
	case s.View().has(tableJobs, jobUID):
		w = &said{newest: old}
		sh.jobs[jobUID] = w
	default:
		w = &said{} // the job is gone, or never was; nothing is kept of that
	}
	return sh, w
}

// by is what a cluster said, nil: nothing.
func (w *said) by(clusterUID string) *StatusRow {
	if w.newest != nil && w.newest.ClusterUID == clusterUID {
		return w.newest
	}
	return w.beside[clusterUID]
}

func (w *said) aside(r *StatusRow) {
	if w.beside == nil {
		w.beside = map[string]*StatusRow{}
	}
	w.beside[r.ClusterUID] = r
}

// Status is the newest that is known of a job. Its nack is the one of the order that stands now.
func (s *Store) Status(jobUID string) (StatusRow, bool) {
	sh, w := s.recall(jobUID)
	if w.newest == nil {
		sh.mu.Unlock()
		return StatusRow{}, false
	}
	row := *w.newest
	sh.mu.Unlock()
	if row.Nack != nil {
		if order, found := s.Order(row.ClusterUID, jobUID); !found || order.Version != row.Nack.Version {
			row.Nack = nil
		}
	}
	return row, true
}

// StatusOf is the newest that one cluster said of a job, which another may hold.
func (s *Store) StatusOf(clusterUID, jobUID string) (StatusRow, bool) {
	sh, w := s.recall(jobUID)
	defer sh.mu.Unlock()
	if r := w.by(clusterUID); r != nil {
		return *r, true
	}
	return StatusRow{}, false
}

// forgetAt drops what a cluster said of a job that it has no order for any more. Nothing is kept of an order without a job.
func (o *observed) forgetAt(clusterUID, jobUID string, jobExists bool) {
	sh := o.shard(jobUID)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if w := sh.jobs[jobUID]; w != nil {
		delete(w.beside, clusterUID)
		if !jobExists && len(w.beside) == 0 && w.by(clusterUID) == w.newest {
			delete(sh.jobs, jobUID)
			delete(sh.dirty, jobUID)
		}
	}
	o.nacks.set(clusterUID, jobUID, false)
}

// forget drops what was said of a job that no longer exists. The write that deleted the job deleted its status on disk.
func (o *observed) forget(jobUID string) {
	sh := o.shard(jobUID)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	delete(sh.jobs, jobUID)
	delete(sh.dirty, jobUID)
}

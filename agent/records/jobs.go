package records

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Record is what is kept about one job: the order in force and the planner's memory.
type Record struct {
	Order  flink.Order
	Memory plan.Memory
}

// Jobs lists the uids of all jobs with an order in force, sorted. Jobs that are gone from here are not among them, even
// while the hub does not know it yet.
func (s *Store) Jobs(ctx context.Context) ([]string, error) {
	if err := s.lockView(ctx); err != nil {
		return nil, err
	}
	defer s.gate.RUnlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	var uids []string
	for uid, j := range s.jobs {
		if j.known() {
			uids = append(uids, uid)
		}
	}
	slices.Sort(uids)

	return uids, nil
}

// Load returns the record of a job; false when there is none, or the job is gone. A job whose record is in doubt is an error,
// and so is an order that cannot be read, unless the job is deleted: what is known of it is enough to end it.
func (s *Store) Load(ctx context.Context, uid string) (Record, bool, error) {
	done, err := s.lockForRead(ctx, uid)
	if err != nil {
		return Record{}, false, err
	}
	defer done()
	j := s.job(uid)
	if !j.known() {
		return Record{}, false, nil
	}
	var rec Record
	if rec.Order, err = s.inForce(uid, j); err != nil {
		return Record{}, false, err
	}
	rec.Memory.Lost = j.Row.Lost && j.Memory == nil
	if j.Memory != nil {
		if err := json.Unmarshal(j.Memory, &rec.Memory); err != nil {
			return Record{}, false, fmt.Errorf("load job %s: decode memory: %w", uid, err)
		}
	}

	return rec, true, nil
}

// Orders are those of all Jobs. It fails as Load does for any of them, but does not wait for a record in doubt.
func (s *Store) Orders(ctx context.Context) ([]flink.Order, error) {
	uids, err := s.Jobs(ctx)
	if err != nil {
		return nil, err
	}
	var all []flink.Order
	for _, uid := range uids {
		if why := s.unsureOf(uid); why != nil {
			return nil, outOfDate(uid, why)
		}
		if j := s.job(uid); j.known() {
			o, err := s.inForce(uid, j)
			if err != nil {
				return nil, err
			}
			all = append(all, o)
		}
	}

	return all, nil
}

// inForce is the order of a job that is known.
func (s *Store) inForce(uid string, j Job) (o flink.Order, err error) {
	a := j.Row.Active
	if a.HasBody {
		if o, err = s.order(uid, j.Body); err != nil && !a.Deleted {
			return flink.Order{}, fmt.Errorf("load job %s: decode order: %w", uid, err)
		}
	}
	// The row's own fields win: a tombstone carries no body, the body of the last order stands under it.
	o.UID, o.Generation, o.Term, o.Deleted, o.Policy = uid, a.Generation, a.Term, a.Deleted, a.Policy

	return o, nil
}

// decoded is an order and the very bytes that it was read from.
type decoded struct {
	body  []byte
	order flink.Order
}

// order reads the body of a job's order, once as long as the body is the same one.
func (s *Store) order(uid string, body []byte) (flink.Order, error) {
	s.mu.Lock()
	d, ok := s.orders[uid]
	s.mu.Unlock()
	if !ok || len(body) == 0 || len(d.body) != len(body) || &d.body[0] != &body[0] {
		o, err := s.o.Decode(slices.Clone(body))
		if err != nil {
			return o, err
		}
		d = decoded{body: body, order: o}
		s.mu.Lock()
		if _, known := s.jobs[uid]; known {
			s.orders[uid] = d
		}
		s.mu.Unlock()
	}
	o := d.order
	o.Labels, o.Annotations, o.Spec = maps.Clone(o.Labels), maps.Clone(o.Annotations), o.Spec.Clone()

	return o, nil
}

// SaveMemory puts the memory on record; one that differs only by newer checkpoints may follow later, where Options.Later
// says so. ErrUnknownJob if the job is not on record.
func (s *Store) SaveMemory(ctx context.Context, uid string, m plan.Memory) error {
	return s.keepMemory(ctx, uid, m, false)
}

// NoteMemory keeps a memory that may be lost with the agent: Load returns it, and it is on record with whatever of the job is
// put on record next, where Options.Later allows that; elsewhere it is when NoteMemory returns. ErrUnknownJob if the job
// is not on record.
func (s *Store) NoteMemory(ctx context.Context, uid string, m plan.Memory) error {
	return s.keepMemory(ctx, uid, m, true)
}

func (s *Store) keepMemory(ctx context.Context, uid string, m plan.Memory, losable bool) error {
	done, err := s.lockForWrite(ctx, uid)
	if err != nil {
		return err
	}
	defer done()
	old := s.job(uid)
	if !old.known() {
		return fmt.Errorf("keep memory of %s: %w", uid, ErrUnknownJob)
	}
	j := old
	j.Memory = Marshal(m)
	if s.o.Later != nil && old.Memory != nil && (losable || newer(old.Memory, j.Memory)) {
		s.mu.Lock()
		s.jobs[uid], s.unsaved[uid] = j, true
		s.mu.Unlock()
		s.o.Later(uid)

		return nil
	}

	e := Edit{UID: uid, Old: old, New: j}
	if m.LastRun > 0 || m.Current != nil { // something of it is here: that is on record before anything is done
		return s.commit(ctx, Change{Edits: []Edit{e}})
	}

	return s.saveJobs(ctx, e)
}

// Flush has the backend put a job on record as it stands, with all that waited. A job that is not there is no error.
func (s *Store) Flush(ctx context.Context, uid string) error {
	done, err := s.lockForWrite(ctx, uid)
	if err != nil {
		return err
	}
	defer done()

	return s.flush(ctx, uid)
}

// flush is Flush for the writer of the job.
func (s *Store) flush(ctx context.Context, uid string) error {
	if why := s.unsureOf(uid); why != nil {
		return outOfDate(uid, why)
	}
	j := s.job(uid)
	if j.IsZero() {
		return nil
	}

	return s.saveJobs(ctx, Edit{UID: uid, Old: j, New: j})
}

// Remove says that nothing of a deleted job is left here. The job is no longer listed, its memory goes, and in the same
// commit the report is written that tells the hub. The row itself goes when the hub has that report on disk (Settle).
// Removing a job that is not deleted is an error; removing one twice, or an unknown one, changes nothing.
func (s *Store) Remove(ctx context.Context, uid string) error {
	done, err := s.lockForWrite(ctx, uid)
	if err != nil {
		return fmt.Errorf("remove %s: %w", uid, err)
	}
	defer done()
	old := s.job(uid)
	switch {
	case old.Row == nil || old.Row.Removed:
		return nil
	case old.Row.Active == nil || !old.Row.Active.Deleted:
		return fmt.Errorf("remove %s: it has no tombstone", uid)
	}
	j := Job{Row: new(*old.Row), Body: old.Body, Report: old.Report}
	j.Row.Removed = true
	var id uint64
	if term := j.Row.Active.Term; j.Report == nil || !j.Report.Status.Gone || j.Report.Term != term {
		var m plan.Memory
		if old.Memory != nil {
			if err := json.Unmarshal(old.Memory, &m); err != nil {
				return fmt.Errorf("remove %s: decode memory: %w", uid, err)
			}
		}
		id = s.nextReport()
		j.Report = &feed.Report{ID: id, UID: uid, Term: term, Status: goneStatus(m, term)}
	}
	if err := s.saveJobs(ctx, Edit{UID: uid, Old: old, New: j}); err != nil {
		return fmt.Errorf("remove %s: %w", uid, err)
	}

	return nil
}

func goneStatus(m plan.Memory, term int32) flink.Status {
	return flink.Status{
		State: flink.Deleting, Term: term, Run: m.LastRun, Snapshot: m.Snapshot,
		Message: "Deleted", Gone: true,
	}
}

// PutReport keeps a status until the hub has it on disk, and returns it as kept. It is on record when it returns. A status
// that says the same as the one kept is not written again.
func (s *Store) PutReport(ctx context.Context, uid string, st flink.Status) (feed.Report, error) {
	done, err := s.lockForWrite(ctx, uid)
	if err != nil {
		return feed.Report{}, fmt.Errorf("keep report of %s: %w", uid, err)
	}
	defer done()
	old := s.job(uid)
	if old.Report != nil && old.Report.Status.Equal(st) && old.Report.Term == st.Term {
		return *old.Report, nil
	}
	j := old
	j.Report = &feed.Report{ID: s.nextReport(), UID: uid, Term: st.Term, Status: st}
	if err := s.saveJobs(ctx, Edit{UID: uid, Old: old, New: j}); err != nil {
		return feed.Report{}, fmt.Errorf("keep report of %s: %w", uid, err)
	}

	return *j.Report, nil
}

// certain are those of some reports whose job is not in doubt.
func (s *Store) certain(reports []feed.Report) []feed.Report {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.DeleteFunc(slices.Clone(reports), func(r feed.Report) bool { return s.doubts[r.UID] != nil })
}

// Settle forgets reports that the hub has on disk, unless a later one of the same job took their place. A job that was
// reported gone is forgotten with everything on record, unless a later order brought it back; those are returned. Reports
// of a job in doubt stay, and are handed in once more.
func (s *Store) Settle(ctx context.Context, reports []feed.Report) (forgotten []string, err error) {
	if s.apart != nil {
		return s.settleApart(ctx, reports)
	}
	reports = s.certain(reports)
	uids := make([]string, len(reports))
	for i, r := range reports {
		uids[i] = r.UID
	}
	done, err := s.lockForWrite(ctx, uids...)
	if err != nil {
		return nil, fmt.Errorf("settle reports: %w", err)
	}
	defer done()
	edits, forgotten := s.settled(reports)
	if err := s.saveJobs(ctx, edits...); err != nil {
		return nil, fmt.Errorf("settle reports: %w", err)
	}

	return forgotten, nil
}

// settled is what Settle changes. The caller is the writer of the jobs.
func (s *Store) settled(reports []feed.Report) (edits []Edit, forgotten []string) {
	for _, r := range reports {
		old := s.job(r.UID)
		if old.Report == nil || old.Report.ID != r.ID {
			continue
		}
		j := old
		j.Report = nil
		if r.Status.Gone && old.Row != nil && old.Row.Deleted && old.Row.Term == r.Term {
			forgotten = append(forgotten, r.UID)
			j = Job{}
		}
		edits = append(edits, Edit{UID: r.UID, Old: old, New: j})
	}

	return edits, forgotten
}

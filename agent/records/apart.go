package records

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Bounds of changes that concern many jobs.
const (
	abreast   = 8           // jobs that are written at the same time, but for those that take longer
	slowAfter = time.Second // then a write makes room for another
	tries     = 3           // of a change whose writes get no answer
)

// jobsApart is a Backend that keeps each job in a record of its own, and the mark in another. Each commit that it gets has one
// job or the mark, so one that is slow or fails concerns no other job.
type jobsApart interface {
	// LoadJob reads what is on record of one job. Once it has returned nil, no earlier commit can change that any more. A *Refused
	// says that the place answers, and does not let this record be restored.
	LoadJob(ctx context.Context, uid string) (Job, error)
}

// changeEach starts a change of each job, as its writer, and does not block. A change has to expect that its job stays in doubt.
func (s *Store) changeEach(ctx context.Context, uids []string, change func(uid string) error) (wait func() error) {
	var all sync.WaitGroup
	errs := make([]error, len(uids))
	for i, uid := range uids {
		turn := s.writers.queue(uid)
		all.Go(func() {
			if errs[i] = turn.await(ctx); errs[i] == nil {
				defer turn.end()
				errs[i] = s.changeOne(ctx, uid, change)
			}
		})
	}

	return func() error {
		all.Wait()

		return cmp.Or(errs...)
	}
}

func (s *Store) changeOne(ctx context.Context, uid string, change func(uid string) error) error {
	leave, err := s.pool.Enter(ctx)
	if err != nil {
		return err
	}
	defer leave()
	if err := s.lockView(ctx); err != nil {
		return err
	}
	defer s.gate.RUnlock()
	for range tries {
		if err = s.resolve(ctx, uid); err == nil || isRefusal(err) {
			err = change(uid)
		}
		if err == nil || s.unsureOf(uid) == nil {
			break
		}
	}

	return err
}

// RecordRows starts to record the rows of a frame as Record does, but each job by itself, and does not block. It calls wake for
// each job as soon as its order is on record. The cursor is left to a Record without rows, once wait has returned nil for this
// frame and all before it.
func (s *Store) RecordRows(ctx context.Context, f feed.Frame, wake func(uids []string)) (wait func() (feed.Recorded, error)) {
	var uids []string
	rows, results := map[string][]feed.Row{}, map[string]*feed.Recorded{}
	for _, r := range f.Rows {
		if rows[r.UID] == nil {
			uids, results[r.UID] = append(uids, r.UID), new(feed.Recorded)
		}
		rows[r.UID] = append(rows[r.UID], r)
	}
	written := s.changeEach(ctx, uids, func(uid string) (err error) {
		if _, err := s.markAfter(f); err != nil {
			return err
		}
		if *results[uid], err = s.commitRows(ctx, rows[uid], nil); len(results[uid].Changed) > 0 {
			wake([]string{uid})
		}

		return err
	})

	return func() (out feed.Recorded, err error) {
		err = written()
		for _, uid := range uids {
			out.Changed, out.Nacks = append(out.Changed, results[uid].Changed...), append(out.Nacks, results[uid].Nacks...)
		}

		return out, err
	}
}

// recordApart is Record for a backend of jobsApart. The caller holds frames.
func (s *Store) recordApart(ctx context.Context, f feed.Frame) (feed.Recorded, error) {
	out, err := s.RecordRows(ctx, f, func([]string) {})()
	if err == nil {
		out.Cursor, err = s.recordCursor(ctx, f)
	}
	if err != nil {
		s.wakeRecorded(out)

		return feed.Recorded{}, err
	}

	return out, nil
}

func (s *Store) recordCursor(ctx context.Context, f feed.Frame) (_ feed.Cursor, err error) {
	f.Rows = nil
	var out feed.Recorded
	for range tries {
		if out, err = s.recordTogether(ctx, f); err == nil {
			break
		}
	}

	return out.Cursor, err
}

// settleApart is Settle for a backend of jobsApart. It returns the forgotten jobs also with an error.
func (s *Store) settleApart(ctx context.Context, reports []feed.Report) (forgotten []string, err error) {
	var uids []string
	of := map[string][]feed.Report{}
	for _, r := range reports {
		if of[r.UID] == nil && !s.job(r.UID).IsZero() {
			uids = append(uids, r.UID)
		}
		of[r.UID] = append(of[r.UID], r)
	}
	err = s.changeEach(ctx, uids, func(uid string) error {
		edits, _ := s.settled(s.certain(of[uid]))

		return s.saveJobs(ctx, edits...)
	})()
	for _, uid := range uids {
		if newest := of[uid][len(of[uid])-1]; newest.Status.Gone && s.job(uid).IsZero() {
			forgotten = append(forgotten, uid)
		}
	}

	return forgotten, err
}

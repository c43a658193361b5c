package records

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// doubtChange marks what a failed commit may have written. A mark that stands apart needs no doubt: the old one and the new one
// are both true, since each is written after its rows. The caller holds mu.
func (s *Store) doubtChange(c Change, why error) {
	if s.apart == nil {
		if s.doubt == nil {
			s.doubt, s.retryAt = why, time.Time{}
		}

		return
	}
	for _, e := range c.Edits {
		s.doubts[e.UID] = why
	}
}

// resolve reads the record of a job again if it is in doubt. The caller is the job's writer, and has locked the view.
func (s *Store) resolve(ctx context.Context, uid string) error {
	why := s.unsureOf(uid)
	if why != nil && s.apart != nil {
		why = s.reloadJob(ctx, uid)
	}
	if why != nil {
		return outOfDate(uid, why)
	}

	return nil
}

func outOfDate(uid string, why error) error {
	return fmt.Errorf("record of job %s may be out of date: %w", uid, why)
}

func (s *Store) reloadJob(ctx context.Context, uid string) error {
	j, err := s.apart.LoadJob(ctx, uid)
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.doubts[uid] = err

		return err
	}
	if s.renewJob(uid, j) && s.o.Wake != nil {
		s.o.Wake([]string{uid})
	}

	return nil
}

// renewJob is renew for one job.
func (s *Store) renewJob(uid string, j Job) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.doubts, uid)
	if j.IsZero() && s.memoryOnly[uid] {
		return false
	}
	was := s.jobs[uid]
	if s.unsaved[uid] && newer(j.Memory, was.Memory) {
		j.Memory = was.Memory
	} else {
		delete(s.unsaved, uid)
	}
	if j.Report != nil {
		s.reportID = max(s.reportID, j.Report.ID)
	}
	delete(s.memoryOnly, uid)
	s.replace(uid, j)

	return !bytes.Equal(Marshal(j), Marshal(was))
}

// resolveAll leaves only those jobs in doubt whose record the place does not let be restored.
func (s *Store) resolveAll(ctx context.Context) error {
	if s.apart == nil {
		return nil
	}
	s.mu.Lock()
	uids := slices.Sorted(maps.Keys(s.doubts))
	s.mu.Unlock()

	return s.changeEach(ctx, uids, func(string) error { return nil })()
}

func isRefusal(err error) bool {
	_, is := errors.AsType[*Refused](err)

	return is
}

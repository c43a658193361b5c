package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// writeBehind is how long a status that can be asked again stays in memory only; longer while writing takes long, so that it
	// takes at most about a fifth of the time.
	writeBehind     = time.Second
	writeShare      = 4    // times as long as a writing took is the pause after it
	maxStatuses     = 100  // of one commit: changes wait for it
	maxLastStatuses = 2000 // of one commit after the last change
)

// flushRequest waits until all that a cluster said is on disk.
type flushRequest struct {
	cluster string
	done    chan error // size 1
}

// flushed waits until everything that a cluster said, and that is in memory now, is on disk.
func (s *Store) flushed(ctx context.Context, clusterUID string) error {
	r := flushRequest{clusterUID, make(chan error, 1)}
	select {
	case s.observed.flushes <- r:
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	case <-s.done:
		return ErrClosed
	}
	select {
	case err := <-r.done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	}
}

// writes is the writer of statuses: at once for whoever waits, together for all that queued; else behind.
func (s *Store) writes(ctx context.Context) error {
	next := time.NewTimer(writeBehind)
	defer next.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return nil // Run flushes what is left, once nobody writes any more
		case first := <-s.observed.flushes:
			err = s.flushAndAnswer(first)
		case <-next.C:
			began := time.Now()
			err = s.flushBehind(ctx)
			next.Reset(max(writeBehind, writeShare*time.Since(began)))
		}
		if err != nil {
			return err
		}
	}
}

// flushBehind writes all statuses that changed. Between its commits it serves the callers that wait for theirs.
func (s *Store) flushBehind(ctx context.Context) error {
	for uids := range slices.Chunk(s.observed.unsaved(nil), maxStatuses) {
		if full := s.roomLeft() != nil; full || ctx.Err() != nil {
			break
		}
		if err := s.saveStatuses(uids); err != nil {
			return err
		}
		select {
		case first := <-s.observed.flushes:
			if err := s.flushAndAnswer(first); err != nil {
				return err
			}
		default:
		}
	}
	return nil
}

// flushAndAnswer serves all callers that wait. It returns an error only if the disk failed.
func (s *Store) flushAndAnswer(first flushRequest) (failed error) {
	waiting, of := s.observed.waiting(first)
	answer := s.roomLeft()
	if answer == nil {
		if failed = s.flush(of, maxStatuses); failed != nil {
			answer = fmt.Errorf("%w: %w", ErrUnknown, failed)
		}
	}
	for _, w := range waiting {
		w.done <- answer
	}
	return failed
}

// waiting takes all that wait, and the clusters that they wait for.
func (o *observed) waiting(first flushRequest) (all []flushRequest, of map[string]bool) {
	all, of = []flushRequest{first}, map[string]bool{first.cluster: true}
	for len(all) < maxGroup {
		select {
		case w := <-o.flushes:
			all, of[w.cluster] = append(all, w), true
		default:
			return all, of
		}
	}
	return all, of
}

// unsaved lists the jobs whose newest status is not on disk, of some clusters or of all. In key order, a commit touches fewer pages.
func (o *observed) unsaved(of map[string]bool) (uids []string) {
	for i := range o.shards {
		sh := &o.shards[i]
		sh.mu.Lock()
		for uid := range sh.dirty {
			if of == nil || of[sh.jobs[uid].newest.ClusterUID] {
				uids = append(uids, uid)
			}
		}
		sh.mu.Unlock()
	}
	slices.Sort(uids)
	return uids
}

// takeUnsaved returns a job's newest status if it is not on disk, and counts it as saved from now on.
func (o *observed) takeUnsaved(jobUID string) (*said, *StatusRow) {
	sh := o.shard(jobUID)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if _, ok := sh.dirty[jobUID]; !ok {
		return nil, nil
	}
	delete(sh.dirty, jobUID)
	return sh.jobs[jobUID], sh.jobs[jobUID].newest
}

// forgotten reports whether a job was deleted since w was taken.
func (o *observed) forgotten(jobUID string, w *said) bool {
	sh := o.shard(jobUID)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	return sh.jobs[jobUID] != w
}

// flush writes the statuses that changed since they were last written, of some clusters or of all.
func (s *Store) flush(of map[string]bool, perCommit int) error {
	for uids := range slices.Chunk(s.observed.unsaved(of), perCommit) {
		if err := s.saveStatuses(uids); err != nil {
			return err
		}
	}
	return nil
}

// saveStatuses writes statuses in one commit. It leaves out one that has no encoding: the agent is at fault, not the disk.
func (s *Store) saveStatuses(uids []string) error {
	var changes []change
	taken := make(map[string]*said, len(uids))
	for _, uid := range uids {
		w, status := s.observed.takeUnsaved(uid)
		if status == nil {
			continue
		}
		header, err := json.Marshal(status)
		if err != nil {
			s.logger.Error("status cannot be encoded and is not kept on disk", "uid", uid, "error", err)
			continue
		}
		taken[uid] = w
		changes = append(changes, changesOf(0, Row{Table: tableObserved, Key: uid, Header: header}, *status)...)
	}
	activities, activityChanges := s.unsavedActivities(taken)
	changes = append(changes, activityChanges...)
	defer s.takeTurn()()
	view := s.View() // no job is deleted during this turn, so no status outlives its job on disk
	changes = slices.DeleteFunc(changes, func(c change) bool {
		uid := strings.TrimPrefix(c.keys.from, activityKey(""))
		return !view.has(tableJobs, uid) || s.observed.forgotten(uid, taken[uid])
	})
	if len(changes) == 0 {
		return nil
	}
	s.step("write statuses")
	if err := s.save(changes); err != nil {
		return fmt.Errorf("write %d statuses: %w", len(changes), err)
	}
	s.observed.activitiesSaved(activities)
	changes = slices.DeleteFunc(changes, func(c change) bool { return c.table != tableObserved })
	s.metrics.statuses.Add(float64(len(changes)))
	return nil
}

// saidBefore is what the disk has of a job, nil: nothing.
func (s *Store) saidBefore(jobUID string) *StatusRow {
	status, ok, err := readValue[StatusRow](s.backend, tableObserved, jobUID)
	if err != nil {
		s.logger.Error("the last status on disk cannot be read: the agent will say it again", "uid", jobUID, "error", err)
	}
	if !ok {
		return nil
	}
	return &status
}

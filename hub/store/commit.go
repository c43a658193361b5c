package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-memdb"
)

const (
	maxQueue = 1024 // writes that wait for their turn; more block in Write
	// maxGroup bounds the writes of one commit. After more than 8,192 changed nodes, memdb walks a whole index to wake its watchers.
	maxGroup = 256
)

// request is one Write on its way through the committer.
type request struct {
	ctx   context.Context
	audit Audit
	fn    func(*Txn) error
	reply chan reply // size 1
}

type reply struct {
	rev Revision
	err error
}

// Write runs fn in the committer's turn, over the newest state and what was written before it in the same group. An
// error of fn aborts this write alone and is returned as it is. After nil the write is durable and visible. A fn that
// puts nothing takes no revision; the newest one is returned.
//
// ErrUnknown (wrapped) means that it may or may not have happened: the commit failed and the process is about to end, or
// ctx ended while it was under way. ErrNoSpace, ErrClosed: it did not happen. fn must be quick and must not call the
// store; it runs once at most. Write waits for Run.
func (s *Store) Write(ctx context.Context, a Audit, fn func(*Txn) error) (Revision, error) {
	if a.Who == "" || a.Verb == "" {
		return 0, errors.New("a write needs an audit record with who and verb")
	}
	r := request{ctx: ctx, audit: a, fn: fn, reply: make(chan reply, 1)}
	select {
	case s.requests <- r:
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-s.done:
		return 0, ErrClosed
	}
	select {
	case got := <-r.reply:
		return got.rev, got.err
	case <-ctx.Done():
		return 0, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	case <-s.done:
	}
	// The committer ended. It answered every request it took; this one it may have left in the queue.
	select {
	case got := <-r.reply:
		return got.rev, got.err
	default:
		return 0, ErrClosed
	}
}

// commits is the committer: the one goroutine that changes desired state.
func (s *Store) commits(ctx context.Context) error {
	defer close(s.done)
	for {
		// The end comes first: with both ready, select would choose either.
		if ctx.Err() != nil {
			return nil
		}
		select {
		case <-ctx.Done():
		case e := <-s.epochs:
			if err := s.advance(e); err != nil {
				return err
			}
		case r := <-s.requests:
			if err := s.commit(r); err != nil {
				return err
			}
		}
	}
}

// group takes what has queued behind first, without waiting for more.
func (s *Store) group(first request) []request {
	group := []request{first}
	for len(group) < maxGroup {
		select {
		case r := <-s.requests:
			group = append(group, r)
		default:
			return group
		}
	}
	return group
}

// batch is a group under way: an open transaction of memdb, and what the accepted writes did in it.
type batch struct {
	txn      *memdb.Txn
	head     head
	edits    []edit
	changes  []change
	writes   int
	rowBytes int
}

// commit runs a group: each fn in one transaction of memdb, one commit of the backend, one of memdb, then the answers.
func (s *Store) commit(first request) error {
	start := time.Now()
	defer s.takeTurn()()
	group := s.group(first)
	if err := s.roomLeft(); err != nil {
		for _, r := range group {
			s.metrics.refused.Inc()
			r.reply <- reply{err: err}
		}
		return nil
	}
	b := &batch{txn: s.db.Txn(true)}
	b.head = *headOf(b.txn)
	replies := make([]reply, len(group))
	for i, r := range group {
		replies[i] = s.run(b, r)
	}
	var failed error
	if b.writes > 0 {
		failed = s.saveAndPublish(b)
		s.metrics.commit.Observe(time.Since(start).Seconds())
		s.metrics.group.Observe(float64(b.writes))
	}
	b.txn.Abort() // does nothing after a commit
	for i, r := range group {
		if errors.Is(failed, ErrClosed) {
			replies[i] = reply{err: failed}
		} else if failed != nil {
			// Also what fn said may rest on a write of this group, whose fate is unknown.
			replies[i] = reply{err: fmt.Errorf("%w: %w", ErrUnknown, failed)}
		}
		r.reply <- replies[i]
	}
	return failed
}

// run is one fn's turn.
func (s *Store) run(b *batch, r request) reply {
	if err := r.ctx.Err(); err != nil {
		return reply{err: err}
	}
	t := newTxn(b.txn, &b.head, time.Now().UTC().Round(0), s.mac)
	t.who = r.audit.Who
	t.rollback, _ = r.ctx.Value(rollbackKey{}).(rollbackOf)
	err := r.fn(t)
	if err == nil && t.err == nil && len(t.edits) == 0 && !t.auditOnly {
		return reply{rev: b.head.revision}
	}
	var auditHash []byte
	if err == nil {
		t.markRollback(r.audit.Who)
		auditHash, err = t.finish(r.audit, b.head.auditHash)
	}
	if err != nil {
		if len(t.edits) > 0 {
			b.restart(s.db)
		}
		return reply{err: err}
	}
	b.head.revision, b.head.auditHash, b.head.writtenAt = t.revision, auditHash, t.now
	b.edits, b.changes = append(b.edits, t.edits...), append(b.changes, t.changes...)
	b.writes, b.rowBytes = b.writes+1, b.rowBytes+t.rowBytes
	return reply{rev: t.revision}
}

// restart undoes a write that failed. memdb has no savepoints, so the accepted writes are applied again.
func (b *batch) restart(db *memdb.MemDB) {
	b.txn.Abort()
	b.txn = db.Txn(true)
	for _, e := range b.edits {
		e.apply(b.txn)
	}
}

// saveAndPublish makes a group durable, then visible.
func (s *Store) saveAndPublish(b *batch) error {
	s.step("commit")
	start := time.Now()
	if err := s.save(append(b.changes, headChange(b.head.revision))); err != nil {
		return fmt.Errorf("commit revision %d: %w", b.head.revision, err)
	}
	s.metrics.save.Observe(time.Since(start).Seconds())
	s.metrics.rowBytes.Add(float64(b.rowBytes))
	s.step("publish")
	renewFeeds(b.txn, b.edits, time.Now())
	putHead(b.txn, &b.head)
	b.txn.Commit()
	for _, e := range b.edits {
		switch {
		case e.deleted && e.table == tableJobs:
			s.observed.forget(e.row.key)
		case e.deleted && e.table == tableOrders:
			uid := orderOf(e.row).UID
			s.observed.forgetAt(e.row.owner, uid, s.View().has(tableJobs, uid))
		}
	}
	return nil
}

// takeTurn waits until the caller is the only writer of the backend; call the result to end the turn. Turns are taken in
// order, so a change waits for at most one batch of statuses.
func (s *Store) takeTurn() (end func()) {
	s.turn <- struct{}{}
	return func() { <-s.turn }
}

// save commits to the backend, in the caller's turn. After one failure it refuses, because the state on disk is unknown.
func (s *Store) save(changes []change) error {
	if s.failed == nil {
		s.failed = s.backend.commit(changes)
	}
	return s.failed
}

// roomLeft refuses before the disk is full: a commit that runs into the end of the disk has an unknown outcome.
func (s *Store) roomLeft() error {
	free, err := s.free(s.dir)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNoSpace, err)
	}
	if free < s.minFree {
		return fmt.Errorf("%w: %d MiB free in %s, %d MiB needed. %s", ErrNoSpace, free>>20, s.dir, s.minFree>>20, diskRemedy)
	}
	return nil
}

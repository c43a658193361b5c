package records

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// Standing is what this agent says of its records when it greets the hub.
func (s *Store) Standing() feed.Standing {
	s.mu.Lock()
	defer s.mu.Unlock()

	return feed.Standing{
		SiteUID: s.backend.Site(), Cursor: s.mark.Cursor, MaxEpoch: s.mark.MaxEpoch, Root: s.tree.Root(), Count: s.live,
	}
}

// Anew forgets the place in the stream, and nothing else: the hub sends everything again, and may be another one. What is on
// record stays, of jobs that it does not know, too.
func (s *Store) Anew(ctx context.Context) error {
	s.frames.Lock()
	defer s.frames.Unlock()
	done, err := s.lockForWrite(ctx)
	if err != nil {
		return fmt.Errorf("restart the stream: %w", err)
	}
	defer done()
	s.mu.Lock()
	mark := Mark{MaxEpoch: s.mark.MaxEpoch}
	s.mu.Unlock()

	return s.commit(ctx, Change{Mark: &mark})
}

// LiveRows are the newest rows that are no tombstones, as they came, by uid. One that was rejected has no body.
func (s *Store) LiveRows(ctx context.Context) ([]feed.Row, error) {
	if err := s.resolveAll(ctx); err != nil {
		return nil, err
	}
	if err := s.lockView(ctx); err != nil {
		return nil, err
	}
	defer s.gate.RUnlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	var rows []feed.Row
	for _, uid := range slices.Sorted(maps.Keys(s.jobs)) {
		j := s.jobs[uid]
		r := j.Row
		if r == nil || r.Deleted {
			continue
		}
		row := feed.Row{UID: uid, Version: r.Version, Generation: r.Generation, Term: r.Term, Kind: r.Kind, Hash: r.Hash, MAC: r.MAC, Schema: r.Schema}
		if r.Rejected == nil {
			row.Body = j.Body
		}
		rows = append(rows, row)
	}

	return rows, nil
}

// Rejected is a nack for each row whose newest version is not in force, in no order.
func (s *Store) Rejected() []feed.Nack {
	s.mu.Lock()
	jobs, refused := maps.Clone(s.jobs), maps.Clone(s.refused)
	s.mu.Unlock()
	var out []feed.Nack
	for uid, r := range refused {
		out = append(out, nack(uid, r.Version, r.Rejected))
	}
	for uid, j := range jobs {
		if r := s.rejection(uid, j); r != nil && refused[uid] == nil {
			out = append(out, nack(uid, j.Row.Version, r))
		}
	}

	return out
}

// rejection is why the newest row of a job is not in force; nil: it is. One that another version of the agent took may be one
// that this one cannot read.
func (s *Store) rejection(uid string, j Job) *Rejection {
	switch {
	case j.Row == nil:
		return nil
	case j.Row.Rejected != nil:
		return j.Row.Rejected
	case !j.known() || j.Row.Active.Deleted || !j.Row.Active.HasBody:
		return nil
	}
	if _, err := s.order(uid, j.Body); err != nil {
		return &Rejection{Code: feed.CodeUnsupported, Class: feed.ClassPermanent, Text: err.Error()}
	}

	return nil
}

// Record takes a frame: rows newer than what is recorded, then the cursor; all of it is on record when it returns. Rows that
// are not newer are passed over, unless what is on record was rejected: this agent may know what the last one did not. A row
// that cannot be used is recorded as rejected, comes back as a nack, and leaves the last good order in force. So does one that
// the place does not let be put on record, and one of a job in doubt; they have to be sent again. A frame of a smaller epoch
// number than the greatest ever seen is refused with feed.ErrFenced; an empty frame only says that its epoch was seen. After an
// error the cursor is not on record.
func (s *Store) Record(ctx context.Context, f feed.Frame) (feed.Recorded, error) {
	s.frames.Lock()
	defer s.frames.Unlock()
	if s.apart != nil {
		return s.recordApart(ctx, f)
	}

	return s.recordTogether(ctx, f)
}

// recordTogether is Record by one commit. The caller holds frames.
func (s *Store) recordTogether(ctx context.Context, f feed.Frame) (feed.Recorded, error) {
	uids := make([]string, len(f.Rows))
	for i, r := range f.Rows {
		uids[i] = r.UID
	}
	done, err := s.lockJobs(ctx, uids)
	if err != nil {
		return feed.Recorded{}, err
	}
	defer done()
	next, err := s.markAfter(f)
	if err != nil {
		return feed.Recorded{}, err
	}
	out, err := s.commitRows(ctx, f.Rows, &next)
	if err == nil {
		out.Cursor = next.Cursor
	}

	return out, err
}

// markAfter is the mark once a frame is recorded, unless its epoch is fenced.
func (s *Store) markAfter(f feed.Frame) (Mark, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.Epoch.Number < s.mark.MaxEpoch {
		return Mark{}, fmt.Errorf("frame of epoch %d after one of epoch %d: %w", f.Epoch.Number, s.mark.MaxEpoch, feed.ErrFenced)
	}

	return Mark{Cursor: advance(s.mark.Cursor, f.Cursor), MaxEpoch: f.Epoch.Number}, nil
}

// commitRows records rows, and then a mark unless that is nil. The caller is the writer of their jobs.
func (s *Store) commitRows(ctx context.Context, rows []feed.Row, mark *Mark) (feed.Recorded, error) {
	sure, doubtful := s.splitDoubtful(rows)
	c, out := s.diffRows(sure)
	waits, _ := s.diffRows(doubtful)
	s.refuse(waits.Edits, s.unsureOf, &out)
	s.mu.Lock()
	keepsMark := mark == nil || *mark == s.mark
	s.mu.Unlock()
	if len(c.Edits) == 0 && keepsMark {
		return out, nil
	}
	c.Mark = mark
	err := s.commit(ctx, c)
	if no, ok := errors.AsType[*Refused](err); ok {
		s.refuse(c.Edits, func(uid string) error { return no.Why[uid] }, &out)
		if keepsMark {
			return out, nil
		}
		if err = s.commit(ctx, Change{Mark: mark}); err != nil {
			s.wakeRecorded(out)
		}
	}
	if err != nil {
		return feed.Recorded{}, err
	}

	return out, nil
}

// wakeRecorded wakes the jobs of a frame that failed: their rows are on record, and nothing new when they are sent again.
func (s *Store) wakeRecorded(got feed.Recorded) {
	if s.o.Wake != nil {
		s.o.Wake(got.Changed)
	}
}

// splitDoubtful separates the rows of jobs whose records may be out of date.
func (s *Store) splitDoubtful(rows []feed.Row) (sure, doubtful []feed.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.doubts) == 0 {
		return rows, nil
	}
	for _, r := range rows {
		if s.doubts[r.UID] != nil {
			doubtful = append(doubtful, r)
		} else {
			sure = append(sure, r)
		}
	}

	return sure, doubtful
}

// unsureOf is why a job is in doubt; nil: it is not.
func (s *Store) unsureOf(uid string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.doubts[uid]
}

// refuse has the hub told of rows that could not be put on record, and why; of the others among some edits that is nil. They
// come again, and what was in force stays so.
//
// A job may be deleted that never was on record, since its place did not let it: nothing else of it is here then, as a rule.
// Its deletion stands here alone, and is carried out if nothing is found of it. If this agent ends before that, the hub sends
// it again.
func (s *Store) refuse(edits []Edit, why func(uid string) error, out *feed.Recorded) {
	for _, e := range edits {
		err := why(e.UID)
		if err == nil {
			continue
		}
		row := *e.New.Row
		row.Rejected = &Rejection{Code: feed.CodeUnrecorded, Class: feed.ClassLocal, Text: err.Error()}
		is := func(uid string) bool { return uid == e.UID }
		out.Changed = slices.DeleteFunc(out.Changed, is)
		out.Nacks = append(slices.DeleteFunc(out.Nacks, func(n feed.Nack) bool { return is(n.UID) }), nack(e.UID, row.Version, row.Rejected))
		s.mu.Lock()
		j := s.jobs[e.UID]
		if s.doubts[e.UID] == nil && e.New.Row.Deleted && e.New.Row.Rejected == nil && (j.IsZero() || s.memoryOnly[e.UID]) {
			j, s.memoryOnly[e.UID] = e.New, true
			out.Changed = append(out.Changed, e.UID)
		}
		s.setRow(e.UID, j, &row)
		s.mu.Unlock()
	}
}

// refusedRow is the newest row of a job that came, if that could not be put on record.
func (s *Store) refusedRow(uid string) *Row {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.refused[uid]
}

// diffRows returns what the rows of a frame change.
func (s *Store) diffRows(rows []feed.Row) (Change, feed.Recorded) {
	var (
		c   Change
		out feed.Recorded
		at  = map[string]int{} // place of a uid among the edits
	)
	for _, in := range rows {
		old := s.job(in.UID)
		i, twice := at[in.UID]
		if twice {
			old = c.Edits[i].New
		}
		last := old.Row
		if r := s.refusedRow(in.UID); r != nil && !twice {
			last = r
		}
		if last != nil {
			if c := in.Version.Compare(last.Version); c < 0 || c == 0 && last.Rejected == nil && s.rejection(in.UID, old) == nil {
				continue
			}
		}
		r, nack := s.accept(old.Row, in)
		j := old
		j.Row = &r
		switch {
		case nack != nil:
			out.Nacks = append(out.Nacks, *nack)
		case !in.Deleted:
			j.Body = in.Body
			fallthrough
		default:
			out.Changed = append(out.Changed, in.UID)
		}
		if twice {
			c.Edits[i].New = j

			continue
		}
		at[in.UID] = len(c.Edits)
		c.Edits = append(c.Edits, Edit{UID: in.UID, Old: old, New: j})
	}

	return c, out
}

// advance is the cursor after next: two streams overlap while a certificate is rotated, and the older may be behind.
func advance(now, next feed.Cursor) feed.Cursor {
	if next.IsZero() || next.EpochID == now.EpochID && next.Revision < now.Revision {
		return now
	}

	return next
}

// accept is the record after a newer row came. What it finds wrong with the row is the nack.
func (s *Store) accept(old *Row, in feed.Row) (Row, *feed.Nack) {
	if old == nil {
		old = &Row{Lost: in.Ran}
	}
	r := Row{
		Version: in.Version, Generation: in.Generation, Term: in.Term, Kind: in.Kind, Deleted: in.Deleted,
		Policy: in.Policy, Hash: in.Hash, MAC: in.MAC, Schema: in.Schema,
		Active: old.Active, Lost: old.Lost,
	}
	if code, err := s.examine(old, in); err != nil {
		r.Rejected = &Rejection{Code: code, Class: feed.ClassPermanent, Text: err.Error()}
		r.Removed = old.Removed

		return r, new(nack(in.UID, r.Version, r.Rejected))
	}
	r.Active = &Active{Generation: in.Generation, Term: in.Term, HasBody: true}
	if in.Deleted {
		r.Active.Deleted, r.Active.Policy = true, in.Policy
		r.Active.HasBody = old.Active != nil && old.Active.HasBody
		// The same tombstone again, as after a fork of history, does not bring back a job that is gone.
		r.Removed = old.Removed && old.Term == in.Term
	}

	return r, nil
}

// errUnserved is recorded, so it does not name the tenant.
var errUnserved = errors.New("the agent does not serve the job's tenant: the cluster's owner has to add it to `tenants` in the agent's chart or configuration")

// stops reports whether an order suspends a job that is here already. That stays possible when its tenant is no longer served.
func stops(old *Row, o flink.Order) bool {
	a := old.Active
	return a != nil && a.HasBody && !a.Deleted && a.Term == o.Term && o.Spec.State == flink.StateSuspended
}

// examine says whether a row can be in force, and if not, under which code.
func (s *Store) examine(old *Row, in feed.Row) (code string, err error) {
	switch {
	case in.Kind != feed.KindJob:
		return feed.CodeUnsupported, fmt.Errorf("row kind %d is not known to this agent", in.Kind)
	case in.Deleted:
		return "", nil
	case in.Schema != feed.SchemaOrder:
		return feed.CodeUnsupported, fmt.Errorf("order schema %d is not known to this agent", in.Schema)
	}
	if sum := sha256.Sum256(in.Body); !bytes.Equal(sum[:], in.Hash) {
		return feed.CodeCorrupt, errors.New("body does not match its hash")
	}
	o, err := s.o.Decode(in.Body)
	switch {
	case o.Tenant != "" && !s.o.Tenants.Has(o.Tenant) && !stops(old, o): // first: other errors may quote the order
		return feed.CodeInvalid, errUnserved
	case errors.Is(err, wire.ErrUnknown):
		return feed.CodeUnsupported, err
	case err != nil:
		return feed.CodeInvalid, err
	case o.UID != in.UID || o.Term != in.Term || o.Generation != in.Generation:
		return feed.CodeCorrupt, fmt.Errorf("body is for %s term %d generation %d, its row for %s term %d generation %d",
			o.UID, o.Term, o.Generation, in.UID, in.Term, in.Generation)
	case s.o.Check != nil:
		if err := s.o.Check(o); err != nil {
			return feed.CodeInvalid, err
		}
	}

	return "", nil
}

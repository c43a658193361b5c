package store

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
)

// maxAhead is how far ahead of the clock a number from elsewhere is still believed.
const maxAhead = 24 * time.Hour

// nextEpoch is the number of an epoch that begins now: later than the last, than any seen elsewhere, and than the clock
// says, so that a hub restored from a backup is later than the history it lost even before anybody tells it so.
func nextEpoch(last, seen int64, now time.Time) (int64, error) {
	if limit := now.Add(maxAhead).Unix(); seen > limit {
		return 0, fmt.Errorf("%w: %d, the latest accepted is %d; check the clocks", ErrEpochAhead, seen, limit)
	}
	return max(last, seen, now.Unix()) + 1, nil
}

// beginNext begins the epoch that follows the last.
func (s *Store) beginNext() error {
	number, err := nextEpoch(s.View().Epoch().Number, 0, time.Now())
	if err != nil {
		return err
	}
	return s.begin(number)
}

// begin makes an epoch durable that starts after the store's head.
func (s *Store) begin(number int64) error {
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails
	defer s.takeTurn()()
	txn := s.db.Txn(true)
	defer txn.Abort()
	next := *headOf(txn)
	next.spans = append(next.ancestry(), Span{
		Epoch: Epoch{Number: number, ID: hex.EncodeToString(id)}, First: next.revision + 1, Last: next.revision,
	})
	next.spans = next.spans[max(0, len(next.spans)-maxSpans):]
	changes, err := spanChanges(next.spans)
	if err == nil {
		err = s.save(changes)
	}
	if err != nil {
		return fmt.Errorf("start an epoch: %w", err)
	}
	putHead(txn, &next)
	txn.Commit()
	return nil
}

// spanChanges saves the span that ended, if any, and the one that begins. It deletes those that left the ancestry.
func spanChanges(spans []Span) ([]change, error) {
	changes := []change{deleteKeys(tableEpochs, keyRange{to: string(be8(spans[0].Epoch.Number))})}
	for _, span := range spans[max(0, len(spans)-2):] {
		payload, err := json.Marshal(span)
		if err != nil {
			return nil, err
		}
		changes = append(changes, putKey(tableEpochs, string(be8(span.Epoch.Number)), frame(payload)))
	}
	return changes, nil
}

// Ancestry lists which epochs wrote which revisions, oldest first, the last 4,096. The current epoch is the last, up to
// the head.
func (s *Store) Ancestry() []Span { return headOf(s.db.Txn(false)).ancestry() }

// epochRequest asks the committer for an epoch with a number above the given one.
type epochRequest struct {
	above int64
	reply chan epochReply // size 1
}

type epochReply struct {
	epoch Epoch
	err   error
}

// EpochAtLeast gives an epoch later than the number, which an agent has seen: the current one, or a new one that is
// durable before it is told. ErrEpochAhead: the number is more than a day ahead of the clock, nothing was done. ErrNoSpace:
// the same.
func (s *Store) EpochAtLeast(ctx context.Context, number int64) (Epoch, error) {
	r := epochRequest{above: number, reply: make(chan epochReply, 1)}
	select {
	case s.epochs <- r:
	case <-ctx.Done():
		return Epoch{}, ctx.Err()
	case <-s.done:
		return Epoch{}, ErrClosed
	}
	select {
	case reply := <-r.reply:
		return reply.epoch, reply.err
	case <-ctx.Done():
		return Epoch{}, ctx.Err()
	}
}

// advance answers one epochRequest; an error of its own means that the disk failed.
func (s *Store) advance(r epochRequest) error {
	current := s.View().Epoch()
	if current.Number > r.above {
		r.reply <- epochReply{epoch: current}
		return nil
	}
	number, err := nextEpoch(current.Number, r.above, time.Now())
	if err == nil {
		err = s.roomLeft()
	}
	if err != nil {
		r.reply <- epochReply{err: err}
		return nil //nolint:nilerr // the asker was told; the disk is well
	}
	if err := s.begin(number); err != nil {
		r.reply <- epochReply{err: fmt.Errorf("%w: %w", ErrUnknown, err)}
		return err
	}
	s.logger.Info("started a later epoch than an agent has seen", "epoch", number, "seen", r.above)
	r.reply <- epochReply{epoch: s.View().Epoch()}
	return nil
}

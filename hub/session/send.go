package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// window is what was sent and not acked. session.mu guards it.
type window struct {
	sent    store.Revision  // the feed was looked at up to it, and what the agent needs of it was sent
	known   store.Revision  // live rows up to it were on record at the agent when it came
	anew    bool            // they were not: everything is to be sent
	refused map[string]bool // uids of rows among them that the agent refused; never changed
	unacked []sentDelta     // oldest first
	bytes   int             // of them
}

type sentDelta struct {
	cursor  feed.Cursor
	bytes   int
	retried []string // uids of rows that were refused before
}

// tock is what the next Tock says. session.mu guards it.
type tock struct {
	due       bool
	n         int64
	root      []byte
	reportAck int64
}

// transmit is the sender, the only one that sends after the welcome. It looks at the store and sends what is newer than what was
// sent, until there is nothing more or the window is full; there is no queue of rows anywhere.
func (sn *session) transmit() error {
	for sn.ctx.Err() == nil {
		if err := sn.sendTock(); err != nil {
			return err
		}
		if sent, err := sn.sendDelta(); err != nil {
			return err
		} else if !sent {
			return sn.sendCalls() // orders go first
		}
	}

	return nil
}

// sendDelta sends one frame of rows if there are any and the window is open. In each stream tombstones are sent, until the
// job is gone, since no root tells whether they are on record; and rows that the agent refused, since it may be another one
// now. A cursor of an older epoch is brought into the current one by a frame without rows, so that it never falls out of the
// ancestry.
func (sn *session) sendDelta() (sent bool, err error) {
	sn.mu.Lock()
	w := &sn.window
	if w.anew {
		w.sent, w.known, w.anew = 0, 0, false
	}
	after, known, refused, open, asked := w.sent, w.known, w.refused, w.bytes < feed.MaxUnacked, sn.asked
	sn.asked = asked && !open
	sn.mu.Unlock()
	if !open {
		return false, nil
	}
	rows, upTo, more := sn.srv.cfg.Store.Feed(sn.peer.ClusterUID, after, feed.FrameTarget, func(r store.FeedRow) bool {
		return r.Deleted || r.Version.Revision > known || refused[r.UID]
	})
	// Read after the feed: a revision belongs to every later epoch's history, but not to an earlier one's.
	epoch := sn.srv.cfg.Store.View().Epoch()
	if len(rows) == 0 && sn.told == epoch.ID && !asked {
		sn.mu.Lock()
		w.sent = upTo
		sn.mu.Unlock()

		return false, nil
	}
	delta := agentv1.Delta_builder{Epoch: epochToProto(epoch), ToRevision: int64(upTo), Rows: sn.rowsToProto(rows), More: more}.Build()
	m := agentv1.SyncResponse_builder{Delta: delta}.Build()
	size := proto.Size(m)
	sn.mu.Lock()
	w.sent = upTo
	if !more {
		d := sentDelta{cursor: feed.Cursor{EpochID: epoch.ID, Revision: int64(upTo)}, bytes: size}
		for _, r := range rows {
			if refused[r.UID] {
				d.retried = append(d.retried, r.UID)
			}
		}
		w.unacked = append(w.unacked, d)
		w.bytes += size
	}
	sn.mu.Unlock()
	if err := sn.rpc.Send(m); err != nil {
		return false, err
	}
	sn.told = epoch.ID
	if sn.srv.cfg.Metrics != nil {
		sn.srv.cfg.Metrics.RowsSent.Add(float64(len(rows)))
		sn.srv.cfg.Metrics.DeltasSent.Inc()
		if at := sn.srv.cfg.Store.Published(sn.peer.ClusterUID); len(rows) > 0 && rows[0].Version.Revision > sn.head && !at.IsZero() {
			sn.srv.cfg.Metrics.DispatchSeconds.Observe(time.Since(at).Seconds()) // not of what the agent missed before it came
		}
	}
	sn.srv.note(sn, func(l *Live) { l.RowsSent += int64(len(rows)) })

	return true, nil
}

func (sn *session) sendTock() error {
	sn.mu.Lock()
	t := sn.tock
	sn.tock.due = false
	sn.mu.Unlock()
	receipt := sn.newReceipt()
	if !t.due && receipt == nil {
		return nil
	}
	view := sn.srv.cfg.Store.View()

	return sn.rpc.Send(agentv1.SyncResponse_builder{Tock: agentv1.Tock_builder{
		N: t.n, Head: int64(view.Head()), Root: t.root, ReportAck: t.reportAck, Epoch: epochToProto(view.Epoch()), Receipt: receipt,
	}.Build()}.Build())
}

// acked moves the cursor to what the agent has recorded, by the frame which waits for that ack. Without a cursor, and with one of
// before, there are only nacks. Returned are the rows that were refused before, and have come again.
func (sn *session) acked(c feed.Cursor) (retried []string, err error) {
	sn.mu.Lock()
	defer sn.mu.Unlock()
	if sn.answered != nil {
		close(sn.answered)
		sn.answered = nil
	}
	w := &sn.window
	for i, d := range slices.Backward(w.unacked) { // a frame without rows may have the cursor of the one before
		if d.cursor != c {
			continue
		}
		for _, done := range w.unacked[:i+1] {
			w.bytes -= done.bytes
			retried = append(retried, done.retried...)
		}
		w.unacked = w.unacked[i+1:]
		sn.cursor = c

		return retried, nil
	}
	if c.IsZero() || c.EpochID == sn.cursor.EpochID && c.Revision <= sn.cursor.Revision {
		return nil, nil
	}

	return nil, badFrame("unexpected ack of revision %d in epoch %s: the last one sent was %d", c.Revision, c.EpochID, sn.cursor.Revision)
}

func (sn *session) rowsToProto(rows []store.FeedRow) []*agentv1.Row {
	out := make([]*agentv1.Row, 0, len(rows))
	for _, r := range rows {
		out = append(out, agentv1.Row_builder{
			Uid: r.UID, Version: agentv1.Version_builder{EpochNumber: r.Version.EpochNumber, Revision: int64(r.Version.Revision)}.Build(),
			Generation: r.Generation, Term: r.Term, Kind: agentv1.RowKind_ROW_KIND_JOB, Deleted: r.Deleted,
			DeletePolicy: string(r.Policy), Hash: r.Hash, Body: r.Body, Mac: r.MAC, Schema: r.Schema,
			Ran: sn.srv.cfg.Store.MayHaveRun(r),
		}.Build())
	}

	return out
}

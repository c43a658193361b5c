package admin

import (
	"context"
	"slices"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// Limits of watches. A watch holds the names of its jobs and one message, and no queue.
const (
	maxCallerWatches  = 100
	maxAccountWatches = 200
	watchBytes        = 1 << 20 // a message ends with the job that makes it larger
	watchHeartbeat    = 5 * time.Second
	watchStall        = time.Minute // a client that takes no message for so long is cut off
)

// admit counts a watch until leave is called. No pool is shared, so no tenant can keep another from watching.
func (b *boards) admit(p access.Principal) (leave func(), err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	caller, account := "caller "+p.Name, p.Account()
	if b.watches[account] >= maxAccountWatches || b.watches[caller] >= maxCallerWatches {
		return nil, connect.Errorf(connect.CodeResourceExhausted,
			"too many watches: a caller can have %d, and a tenant %d. Close one, or use ListJobs", maxCallerWatches, maxAccountWatches)
	}
	b.watches[account]++
	b.watches[caller]++

	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, name := range []string{account, caller} {
			if b.watches[name]--; b.watches[name] == 0 {
				delete(b.watches, name)
			}
		}
	}, nil
}

// WatchJobs implements FleetService. It compares the boards with what it has sent, so a slow reader only skips versions.
func (s *service) WatchJobs(ctx context.Context, req *adminv1.WatchJobsRequest, stream adminv1connect.FleetServiceWatchJobsServerStream) error {
	view := s.cfg.Store.View()
	q, err := newQuery(&view, callerIn(ctx), req.GetTenant(), req.GetCluster(), req.GetFilter())
	if err != nil {
		return err
	}
	w := watch{query: q, figures: req.GetFigures(), emptySnapshot: req.GetEmptySnapshot()}
	if w.seen, err = s.boards.readToken(req.GetToken()); err != nil {
		return err
	}
	leave, err := s.boards.admit(callerIn(ctx))
	if err != nil {
		return err
	}
	defer leave()
	send := func(m adminv1.WatchJobsResponse_builder) error {
		if err := extend(ctx, watchStall); err != nil {
			return err
		}

		return stream.Send(m.Build())
	}
	for sent := (time.Time{}); ; {
		one := s.once()
		turn, err := accountIn(ctx).takeTurn(ctx)
		if err != nil {
			return err
		}
		sheets, at := one.sheets(q, !sent.IsZero())
		news := w.next(sheets, at)
		turn.end()
		if news.any() || time.Since(sent) >= watchHeartbeat {
			if err := one.sendNews(ctx, news, req.GetLight(), s.boards.token(at), send); err != nil {
				return err
			}
			sent = time.Now()
		}
		jobs := 0
		for _, sh := range sheets {
			jobs += len(sh.entries)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.cfg.Stopping:
			return store.ErrClosed
		case <-time.After(min(restFor(jobs), watchHeartbeat)):
		}
	}
}

// sendNews sends one message, or several if that would be large. The last has the token.
func (s *service) sendNews(ctx context.Context, n news, light bool, token string, send func(adminv1.WatchJobsResponse_builder) error) error {
	m, size := adminv1.WatchJobsResponse_builder{Snapshot: n.snapshot}, 0
	for _, name := range n.removed {
		m.Removed = append(m.Removed, adminv1.JobName_builder{Tenant: name.tenant, Name: name.name}.Build())
	}
	for _, e := range n.changed {
		if size >= watchBytes {
			if err := send(m); err != nil {
				return err
			}
			m, size = adminv1.WatchJobsResponse_builder{}, 0
		}
		view := s.cfg.Store.View()
		if j := s.showEntry(ctx, &view, e, light); j != nil {
			m.Jobs, size = append(m.Jobs, j), size+proto.Size(j)
		}
	}
	m.Token, m.Counts = token, n.counts

	return send(m)
}

type jobName struct{ tenant, name string }

// watch is what the client of a stream knows.
type watch struct {
	query                  *query
	figures, emptySnapshot bool

	seen   instant          // 0: nothing
	has    map[jobName]bool // nil: not known, since it came with a token
	counts *adminv1.JobCounts
}

// news is what a client does not know.
type news struct {
	snapshot bool
	changed  []*entry
	removed  []jobName
	counts   *adminv1.JobCounts
	recount  bool // the counts are other ones
}

func (n news) any() bool { return n.snapshot || n.recount || len(n.changed)+len(n.removed) > 0 }

// next is the news in sheets that have every change up to an instant. The client knows it from then on.
func (w *watch) next(sheets []sheet, at instant) (n news) {
	seen := w.seen
	isNew := func(changed, touched instant) bool { return changed > seen || w.figures && touched > seen }
	w.seen = at
	if w.has != nil && !slices.ContainsFunc(sheets, func(sh sheet) bool { return isNew(sh.changed, sh.touched) }) {
		return news{counts: w.counts}
	}
	n.snapshot = w.has == nil && (seen == 0 || slices.ContainsFunc(sheets, func(sh sheet) bool { return sh.floor > seen }))
	var picked []*entry
	picked, n.counts = w.query.pick(sheets)
	n.recount = !proto.Equal(n.counts, w.counts)
	has := make(map[jobName]bool, len(picked))
	for _, e := range picked {
		has[jobName{e.job.GetMetadata().GetTenant(), e.name()}] = true
		if n.snapshot && !w.emptySnapshot || !n.snapshot && isNew(e.changed, e.touched) {
			n.changed = append(n.changed, e)
		}
	}
	if w.has == nil && !n.snapshot {
		w.has = changedSince(sheets, seen)
	}
	for name := range w.has {
		if !has[name] {
			n.removed = append(n.removed, name)
		}
	}
	w.has, w.counts = has, n.counts

	return n
}

// changedSince are the jobs that a client can have in an older version.
func changedSince(sheets []sheet, seen instant) map[jobName]bool {
	names := map[jobName]bool{}
	for _, sh := range sheets {
		for _, e := range sh.entries {
			if e.changed > seen {
				names[jobName{sh.tenant, e.name()}] = true
			}
		}
		for _, r := range sh.removed {
			if r.at > seen {
				names[jobName{sh.tenant, r.name}] = true
			}
		}
	}

	return names
}

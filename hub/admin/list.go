package admin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// ListJobs implements JobService.
func (s *service) ListJobs(ctx context.Context, req *adminv1.ListJobsRequest) (*adminv1.ListJobsResponse, error) {
	view := s.cfg.Store.View()
	q, err := newQuery(&view, callerIn(ctx), req.GetTenant(), req.GetCluster(), req.GetFilter())
	if err != nil {
		return nil, err
	}
	by, err := parseOrder(req.GetOrderBy())
	if err != nil {
		return nil, err
	}
	after, err := readPosition(req.GetPageToken(), by, q.tenant)
	if err != nil {
		return nil, err
	}
	if req.GetPageSize() < 0 {
		return nil, Refusal{Kind: Invalid, Text: "page_size must not be negative"}
	}
	one, account, asked := s.once(), callerIn(ctx).Account(), askedFor(callerIn(ctx), req)
	var l *listing
	if after != nil {
		l = s.listings.take(account, after.Listing, asked)
	}
	if l == nil {
		sheets, at := one.sheets(q, false)
		l = &listing{asked: asked, at: at}
		l.entries, l.counts = q.pick(sheets)
		by.sort(l.entries)
	}
	page, last := by.page(l.entries, after, min(cmp.Or(int(req.GetPageSize()), defaultPage), maxPage))
	if last != nil {
		last.Listing = s.listings.keep(account, *l)
	}

	return adminv1.ListJobsResponse_builder{
		Items: one.showAll(ctx, page, req.GetLight()), NextPageToken: last.token(), Counts: l.counts, WatchToken: s.boards.token(l.at),
	}.Build(), nil
}

// askedFor is the same for all pages of one list.
func askedFor(caller access.Principal, req *adminv1.ListJobsRequest) string {
	filter, _ := proto.MarshalOptions{Deterministic: true}.Marshal(req.GetFilter()) // it was just decoded
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{caller.Name, caller.Roles(), req.GetTenant(), req.GetCluster(), req.GetOrderBy(), string(filter)}))

	return string(sum[:])
}

// showAll gives entries in a view. The full one lacks jobs that were deleted since.
func (s *service) showAll(ctx context.Context, entries []*entry, light bool) []*flinkv1.Job {
	view := s.cfg.Store.View()
	jobs := make([]*flinkv1.Job, 0, len(entries))
	for _, e := range entries {
		if j := s.showEntry(ctx, &view, e, light); j != nil {
			jobs = append(jobs, j)
		}
	}

	return jobs
}

func (s *service) showEntry(ctx context.Context, view *store.View, e *entry, light bool) *flinkv1.Job {
	uid := e.job.GetMetadata().GetUid()
	if !light {
		if job, ok := view.Job(uid); ok {
			return s.showAs(view, job, rightsOf(callerIn(ctx), job.Tenant), false)
		}

		return nil
	}
	shown := e.job
	if caller := rightsOf(callerIn(ctx), shown.GetMetadata().GetTenant()); e.advises && caller != report.AllRights() {
		job, ok := view.Job(uid)
		if !ok {
			return nil
		}
		shown = s.showAs(view, job, caller, true)
	}
	hour, _ := s.cfg.Past(uid)
	points, unit := lagHistory(hour, time.Now())
	if unit == "" {
		return shown
	}
	j := proto.CloneOf(shown)
	j.GetStatus().GetSummary().SetLagHistory(points)
	j.GetStatus().GetSummary().SetLagUnit(unit)

	return j
}

// position is where a job stands in an order. That of the last job of a page is the token for the next.
type position struct {
	Order        string     `json:",omitzero"`
	Text         string     `json:",omitzero"`
	Numbers      [2]float64 `json:",omitzero"`
	Tenant, Name string
	Listing      string `json:",omitzero"` // id of the one that the page was taken from
}

// order is a value of order_by.
type order struct {
	text    string
	key     func(*flinkv1.Job, *position) // nil: by name
	reverse bool
}

var orderKeys = map[string]func(*flinkv1.Job, *position){
	"name":    nil,
	"cluster": func(j *flinkv1.Job, p *position) { p.Text = j.GetStatus().GetCluster() },
	"state":   func(j *flinkv1.Job, p *position) { p.Text = j.GetStatus().GetState() },
	"created": func(j *flinkv1.Job, p *position) {
		at := j.GetMetadata().GetCreatedAt()
		p.Numbers = [2]float64{float64(at.GetSeconds()), float64(at.GetNanos())}
	},
	"lag": func(j *flinkv1.Job, p *position) {
		p.Numbers = [2]float64{-1, -1}
		f := j.GetStatus().GetFigures()
		if f.HasLagSeconds() && f.GetLagSeconds() >= 0 {
			p.Numbers[0] = min(f.GetLagSeconds(), math.MaxFloat64)
		}
		if f != nil && f.GetLag() >= 0 {
			p.Numbers[1] = min(f.GetLag(), math.MaxFloat64)
		}
	},
	"severity": func(j *flinkv1.Job, p *position) {
		s := j.GetStatus().GetSummary()
		rank := slices.Index([]bool{s.GetSeverity() == report.Critical, s.GetNeedsPerson(), !s.GetUpToDate(), true}, true)
		p.Numbers = [2]float64{float64(rank), float64(cmp.Or(s.GetSince().GetSeconds(), math.MaxInt64))}
	},
}

func parseOrder(text string) (order, error) {
	name, reverse := strings.CutPrefix(cmp.Or(text, "name"), "-")
	key, ok := orderKeys[name]
	if !ok {
		return order{}, badField("orderBy", text, "must be name, cluster, state, created, lag or severity, perhaps with - in front")
	}
	if key == nil && !reverse {
		return order{}, nil
	}

	return order{text, key, reverse}, nil
}

// compare puts jobs with the same key in the order of their names, also in reverse.
func (o order) compare(a, b *position) int {
	n := cmp.Or(strings.Compare(a.Text, b.Text), slices.Compare(a.Numbers[:], b.Numbers[:]))
	if n == 0 {
		if n = cmp.Or(strings.Compare(a.Tenant, b.Tenant), strings.Compare(a.Name, b.Name)); o.key != nil {
			return n
		}
	}
	if o.reverse {
		return -n
	}

	return n
}

func (o order) positionOf(e *entry) position {
	at := position{Order: o.text, Tenant: e.job.GetMetadata().GetTenant(), Name: e.name()}
	if o.key != nil {
		o.key(e.job, &at)
	}

	return at
}

// sort takes entries that are by tenant and name.
func (o order) sort(entries []*entry) {
	if o.text == "" && o.key == nil {
		return
	}
	type ranked struct {
		*entry
		at *position
	}
	positions, all := make([]position, len(entries)), make([]ranked, len(entries))
	for i, e := range entries {
		positions[i] = o.positionOf(e)
		all[i] = ranked{e, &positions[i]}
	}
	slices.SortFunc(all, func(a, b ranked) int { return o.compare(a.at, b.at) })
	for i, r := range all {
		entries[i] = r.entry
	}
}

// page is the first of the sorted entries after a position; nil: from the start. last is nil if no more follow.
func (o order) page(sorted []*entry, after *position, size int) (page []*entry, last *position) {
	if after != nil {
		i, found := slices.BinarySearchFunc(sorted, after, func(e *entry, p *position) int { return o.compare(new(o.positionOf(e)), p) })
		if found {
			i++
		}
		sorted = sorted[i:]
	}
	if len(sorted) <= size {
		return sorted, nil
	}

	return sorted[:size], new(o.positionOf(sorted[size-1]))
}

func (p *position) token() string {
	if p == nil {
		return ""
	}
	text, _ := json.Marshal(p) //nolint:errchkjson // its numbers are finite

	return pageToken(string(text))
}

// readPosition is the position in a token; nil: the token is empty.
func readPosition(token string, by order, tenant string) (after *position, err error) {
	text, err := readPageToken(token)
	if text == "" {
		return nil, err
	}
	after = new(position)
	if json.Unmarshal([]byte(text), after) != nil { // an older hub's has only a name
		after = &position{Tenant: tenant, Name: text}
	}
	if after.Order != by.text {
		return nil, Refusal{Kind: Invalid, Text: "page_token is not valid: it is of a list in another order"}
	}

	return after, nil
}

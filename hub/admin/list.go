package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/store"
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
	one := s.once()
	sheets, at := one.sheets(q, false)
	picked, counts := q.pick(sheets)
	page, last := by.page(picked, after, min(cmp.Or(int(req.GetPageSize()), defaultPage), maxPage))

	return adminv1.ListJobsResponse_builder{
		Items: one.showAll(ctx, page, req.GetLight()), NextPageToken: last.token(), Counts: counts, WatchToken: s.boards.token(at),
	}.Build(), nil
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
			return s.showAt(ctx, view, job)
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

// page is the first entries after a position; nil: from the start. last is nil if no more follow.
func (o order) page(entries []*entry, after *position, size int) (page []*entry, last *position) {
	type ranked struct {
		*entry
		at *position
	}
	positions, rest := make([]position, len(entries)), make([]ranked, 0, len(entries))
	for i, e := range entries {
		at := &positions[i]
		at.Order, at.Tenant, at.Name = o.text, e.job.GetMetadata().GetTenant(), e.name()
		if o.key != nil {
			o.key(e.job, at)
		}
		if after == nil || o.compare(at, after) > 0 {
			rest = append(rest, ranked{e, at})
		}
	}
	slices.SortFunc(rest, func(a, b ranked) int { return o.compare(a.at, b.at) })
	if len(rest) > size {
		rest, last = rest[:size], rest[size-1].at
	}
	for _, p := range rest {
		page = append(page, p.entry)
	}

	return page, last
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

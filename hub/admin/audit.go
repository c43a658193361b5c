package admin

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// ListAuditRecords implements AuditService.
func (s *service) ListAuditRecords(ctx context.Context, req *adminv1.ListAuditRecordsRequest) (*adminv1.ListAuditRecordsResponse, error) {
	view := s.cfg.Store.View()
	filter := store.AuditFilter{Tenant: req.GetTenant(), Job: req.GetJob(), Who: req.GetWho(), Since: moment(req.GetSince()), Until: moment(req.GetUntil())}
	if filter.Tenant != "" {
		if _, err := tenantOf(&view, filter.Tenant); err != nil {
			return nil, err
		}
	}
	isOfTenant := !callerIn(ctx).Holds(access.Admin, access.Hub)
	if tenant, _ := view.Tenant(filter.Tenant); isOfTenant {
		filter.From = tenant.Since
	}
	before, faults := checkAuditRequest(req, filter)
	if len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	records, next, err := s.cfg.Store.SearchAudit(filter, before, min(int(cmp.Or(req.GetPageSize(), defaultPage)), maxPage))
	if err != nil {
		return nil, err
	}
	var resp adminv1.ListAuditRecordsResponse_builder
	for _, r := range records {
		if filter.Tenant != "" { // whoever asks, so that it can be passed on to the tenant
			r = auditSeenByTenant(filter.Tenant, r)
		}
		shown := showAudit(&view, r)
		shown.SetTenant(cmp.Or(shown.GetTenant(), filter.Tenant)) // that of a cluster's record
		resp.Items = append(resp.Items, shown)
	}
	if next > 0 {
		resp.NextPageToken = pageToken(fmt.Sprint(next))
	}

	return resp.Build(), nil
}

// checkAuditRequest also returns the revision before which the page begins; 0: it is the first page.
func checkAuditRequest(req *adminv1.ListAuditRecordsRequest, f store.AuditFilter) (before store.Revision, faults []flink.Fault) {
	if req.GetPageSize() < 0 {
		faults = append(faults, flink.Fault{Field: "pageSize", Value: fmt.Sprint(req.GetPageSize()), Remedy: "must not be negative"})
	}
	if !f.Until.IsZero() && !f.Since.Before(f.Until) {
		faults = append(faults, flink.Fault{Field: "since", Value: f.Since.Format(time.RFC3339), Remedy: "must be before until, which is " + f.Until.Format(time.RFC3339)})
	}
	if req.GetPageToken() == "" {
		return 0, faults
	}
	text, _ := readPageToken(req.GetPageToken())
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n <= 0 {
		faults = append(faults, flink.Fault{Field: "pageToken", Remedy: "is not valid: use the token of the previous page"})
	}

	return store.Revision(n), faults
}

// showAudit names a cluster that the record has by its uid.
func showAudit(view *store.View, r store.AuditRecord) *adminv1.AuditRecord {
	tenant, job := r.Subject()
	if c, ok := view.Cluster(strings.TrimPrefix(r.Object, "cluster/")); ok && tenant == "" {
		r.Object = c.Name
	}
	if uid, isAgent := strings.CutPrefix(r.Who, "cluster/"); isAgent {
		c, _ := view.Cluster(uid)
		r.Who = "cluster/" + cmp.Or(c.Name, uid)
	}

	return adminv1.AuditRecord_builder{
		Revision: int64(r.Revision), At: stamp(r.At), Who: r.Who, Verb: r.Verb, Object: r.Object, Tenant: tenant, Job: job,
		Detail: strings.ToValidUTF8(r.Detail, "\uFFFD"),
	}.Build()
}

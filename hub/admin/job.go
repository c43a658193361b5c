package admin

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/sql"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	defaultPage = 100
	maxPage     = 500
	tokenPrefix = "1:" // form of page tokens
)

// ApplyJob implements JobService.
func (s *service) ApplyJob(ctx context.Context, req *adminv1.ApplyJobRequest) (*adminv1.ApplyJobResponse, error) {
	if faults := checkManifest(req.GetJob()); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	want, expect := wire.JobFromProto(req.GetJob())
	view := s.cfg.Store.View()
	before, _ := view.JobByName(orDefault(want.Tenant), want.Name)
	reported, asked := s.lastReported(before), s.requestsOf(&view, before)
	var result string
	job, err := s.cfg.Traces.Change(ctx, "apply", want.Tenant, want.Name, func() (job store.Job, err error) {
		job, result, err = s.cfg.Apply(ctx, whoIs(ctx), want, expect)

		return job, err
	})
	if err != nil {
		return nil, err
	}
	resp := adminv1.ApplyJobResponse_builder{Job: s.show(ctx, job), Result: result}
	if s.cfg.Notes != nil {
		resp.Notes = s.cfg.Notes(job, want.Spec)
	}
	if left, ok := s.cfg.Store.View().DeletedJob(job.Predecessor); ok && result == "created" {
		resp.Notes = append(resp.Notes, leftStateNotes(left, true)...)
	}
	if result != "unchanged" {
		resp.Notes = slices.Concat(resp.Notes, asked.After(job.History), asked.OfSpec(want.Spec), notesOn(want.Spec))
		resp.Notes = append(resp.Notes, s.obstacles(job)...)
		resp.Notes = append(resp.Notes, preview.SourcesAtEdit(reported, before.Spec, job.Spec, time.Now())...)
		resp.Notes = append(resp.Notes, preview.SinksAtEdit(reported, before.Job, job.Spec)...)
	}
	resp.Notes = append(resp.Notes, job.Spec.MemoryWarnings(reported)...)

	return resp.Build(), nil
}

// Preview is what an Apply would do.
type Preview struct {
	Result  string // as Apply's
	Changes []flink.Change
	Effects []string          // sentences
	Lines   map[string]string // diffs of texts, by field
	Outcome preview.Outcome
}

// PreviewJob implements JobService.
func (s *service) PreviewJob(ctx context.Context, req *adminv1.PreviewJobRequest) (*adminv1.PreviewJobResponse, error) {
	if faults := checkManifest(req.GetJob()); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	want, expect := wire.JobFromProto(req.GetJob())
	p, err := s.cfg.Preview(ctx, whoIs(ctx), want, expect)
	if err != nil {
		return nil, err
	}
	if p.Result == "created" {
		left := jobs.PredecessorOf(s.cfg.Store.View().DeletedJobs(orDefault(want.Tenant), want.Name), want.Spec)
		p.Effects = append(p.Effects, leftStateNotes(left, false)...)
	}

	shown := showPreviewOfFiles(p, sql.FilesOf(want.Spec.SQL))

	return shown, nil
}

// CheckJob implements JobService.
func (s *service) CheckJob(ctx context.Context, req *adminv1.CheckJobRequest) (*adminv1.CheckJobResponse, error) {
	if faults := checkManifest(req.GetJob()); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	want, _ := wire.JobFromProto(req.GetJob())
	check := s.cfg.Check
	if req.GetAnyJob() && s.cfg.Jobs != nil {
		check = s.cfg.Jobs.StartCheck
	}
	id, err := check(ctx, whoIs(ctx), want, moment(req.GetNotAfter()))
	if err != nil {
		return nil, s.withNear(err, want.Tenant, want.Name)
	}

	return adminv1.CheckJobResponse_builder{Id: id}.Build(), nil
}

// checkManifest is what only the outer form can tell; the rest is for Apply.
func checkManifest(job *flinkv1.Job) []flink.Fault {
	if job == nil {
		return []flink.Fault{{Field: "job", Remedy: "a job is required"}}
	}
	var faults []flink.Fault
	if v := job.GetApiVersion(); v != "" && v != wire.APIVersion {
		faults = append(faults, flink.Fault{Field: "apiVersion", Value: v, Remedy: "use " + wire.APIVersion})
	}
	if k := job.GetKind(); k != "" && k != wire.KindJob {
		faults = append(faults, flink.Fault{Field: "kind", Value: k, Remedy: "use " + wire.KindJob})
	}
	if n := proto.Size(job.GetSpec()); n > flink.MaxSpecBytes {
		faults = append(faults, flink.Fault{
			Field: "spec", Value: strconv.Itoa(n) + " bytes", Remedy: fmt.Sprintf("at most %d bytes", flink.MaxSpecBytes),
		})
	}

	return faults
}

func summary(faults []flink.Fault) string {
	lines := make([]string, len(faults))
	for i, f := range faults {
		lines[i] = f.String()
	}

	return strings.Join(lines, "; ")
}

// GetJob implements JobService.
func (s *service) GetJob(ctx context.Context, req *adminv1.GetJobRequest) (*adminv1.GetJobResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}

	return adminv1.GetJobResponse_builder{Job: s.showAt(ctx, &view, job)}.Build(), nil
}

// namedJob is the job that a request names.
func (s *service) namedJob(view *store.View, tenant, name string) (store.Job, error) {
	tenant, err := tenantOf(view, tenant)
	if err != nil {
		return store.Job{}, err
	}
	job, ok := view.JobByName(tenant, name)
	if !ok {
		return store.Job{}, s.noJob(tenant, name)
	}

	return job, nil
}

// GetJobFigures implements JobService.
func (s *service) GetJobFigures(_ context.Context, req *adminv1.GetJobFiguresRequest) (*adminv1.GetJobFiguresResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	hour, day := s.cfg.Past(job.UID)

	return adminv1.GetJobFiguresResponse_builder{
		Hour: figuresToProto(hour), Day: figuresToProto(day), HourEventTime: wire.EventTimeToProto(hour), DayEventTime: wire.EventTimeToProto(day),
	}.Build(), nil
}

func figuresToProto(all []flink.Figures) []*flinkv1.Figures {
	out := make([]*flinkv1.Figures, len(all))
	for i, f := range all {
		out[i] = wire.FiguresToProto(f)
		out[i].SetNewRestarts(f.NewRestarts)
	}

	return out
}

// DeleteJob implements JobService.
func (s *service) DeleteJob(ctx context.Context, req *adminv1.DeleteJobRequest) (*adminv1.DeleteJobResponse, error) {
	policy := flink.DeletePolicy(req.GetPolicy())
	switch policy {
	case "", flink.DeleteSavepoint, flink.DeleteCancel, flink.DeleteOrphan:
	default:
		return nil, Refusal{Kind: Invalid, Text: fmt.Sprintf("policy %q: must be savepoint, cancel or orphan", policy)}
	}
	var expect *int32
	if req.HasGeneration() {
		expect = new(req.GetGeneration())
	}
	tenant := orDefault(req.GetTenant())
	job, err := s.cfg.Traces.Change(ctx, "delete", tenant, req.GetName(), func() (store.Job, error) {
		return s.cfg.Delete(ctx, whoIs(ctx), tenant, req.GetName(), policy, expect)
	})
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	resp := adminv1.DeleteJobResponse_builder{Job: s.show(ctx, job)}
	if policy != flink.DeleteOrphan {
		resp.Notes = preview.SourcesAtStop(s.lastReported(job), true)
	}

	return resp.Build(), nil
}

// RestartJob implements JobService.
func (s *service) RestartJob(ctx context.Context, req *adminv1.RestartJobRequest) (*adminv1.RestartJobResponse, error) {
	tenant := orDefault(req.GetTenant())
	from, err := startOf(req)
	if err != nil {
		return nil, s.wireError(err)
	}
	whyNot := s.whyNoRestart(ctx, tenant, req.GetName(), from)
	job, err := s.cfg.Traces.Change(ctx, "restart", tenant, req.GetName(), func() (store.Job, error) {
		if req.GetNoSavepoint() {
			return s.cfg.RestartUnsaved(ctx, whoIs(ctx), tenant, req.GetName())
		}

		return s.cfg.Restart(ctx, whoIs(ctx), tenant, req.GetName(), from)
	})
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	reported := s.lastReported(job)
	notes := slices.Concat(whyNot, s.obstacles(job), preview.SourcesAtOlderSnapshot(reported, from))
	warnings := preview.SinksAtRestart(reported, from)

	return adminv1.RestartJobResponse_builder{Job: s.show(ctx, job), Notes: notes, Warnings: warnings}.Build(), nil
}

// whyNoRestart says why a plain restart would do nothing. That a job is suspended, clients read from the job.
func (s *service) whyNoRestart(ctx context.Context, tenant, name, from string) []string {
	view := s.cfg.Store.View()
	j, _ := view.JobByName(tenant, name)
	namesStart := history.OpenIn(s.requestsOf(&view, j).Job.History).Naming().IsOpen()
	if s.cfg.Jobs == nil || from != "" || j.Spec.State == flink.StateSuspended && !namesStart {
		return nil
	}
	if o, err := s.cfg.Jobs.PreviewRestart(ctx, tenant, name, "", false); err == nil && o.Action == preview.Nothing {
		return o.Warnings
	}

	return nil
}

// startOf is where a restart has its run start from; flink.FromNothing: without any state. Only clients that also work with
// older hubs send both fields.
func startOf(req *adminv1.RestartJobRequest) (string, error) {
	from := req.GetFrom()
	var remedy string
	switch {
	case req.GetNoSavepoint() && (from != "" || req.GetEmpty()):
		return "", Refusal{Kind: Invalid, Text: "no_savepoint must not be set together with from or empty", Faults: []flink.Fault{{
			Field: "noSavepoint", Value: "true", Remedy: "must not be set together with from or empty",
		}}}
	case req.GetEmpty() && (from == "" || from == flink.FromNothing):
		return flink.FromNothing, nil
	case req.GetEmpty():
		remedy = "must not be set together with empty"
	case from != "" && flink.IsNothing(from):
		remedy = "is no snapshot; set empty to start without state"
	default:
		return from, nil
	}
	return "", Refusal{Kind: Invalid, Text: fmt.Sprintf("from: %s %s", from, remedy), Faults: []flink.Fault{{Field: "from", Value: from, Remedy: remedy}}}
}

// withNear adds to a job that was not found the name that was probably meant.
func (s *service) withNear(err error, tenant, name string) error {
	if s.wireError(err).Code() != codeNotFound {
		return err
	}

	return s.noJob(tenant, name)
}

func (s *service) noJob(tenant, name string) error {
	view := s.cfg.Store.View()
	var known []string
	for _, j := range view.Jobs(tenant, "", maxPage) {
		known = append(known, j.Name)
	}

	return notFound("job", name, known)
}

func tenantOf(view *store.View, name string) (string, error) {
	name = orDefault(name)
	if _, ok := view.Tenant(name); !ok {
		var known []string
		for _, t := range view.Tenants() {
			known = append(known, t.Name)
		}

		return "", notFound("tenant", name, known)
	}

	return name, nil
}

func orDefault(tenant string) string {
	if tenant == "" {
		return flink.DefaultTenant
	}

	return tenant
}

func pageToken(lastName string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(tokenPrefix + lastName))
}

func readPageToken(token string) (afterName string, err error) {
	if token == "" {
		return "", nil
	}
	text, err := base64.RawURLEncoding.DecodeString(token)
	after, ok := strings.CutPrefix(string(text), tokenPrefix)
	if err != nil || !ok {
		return "", Refusal{Kind: Invalid, Text: "page_token is not valid: use next_page_token of the previous answer"}
	}

	return after, nil
}

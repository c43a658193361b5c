package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// ListDeletedJobs implements DeletedJobService.
func (s *service) ListDeletedJobs(_ context.Context, req *adminv1.ListDeletedJobsRequest) (*adminv1.ListDeletedJobsResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := tenantOf(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}
	if req.GetPageSize() < 0 {
		return nil, badField("pageSize", strconv.Itoa(int(req.GetPageSize())), "must not be negative")
	}
	after, err := readPageToken(req.GetPageToken())
	if err != nil {
		return nil, err
	}
	all := slices.DeleteFunc(view.DeletedJobs(tenant, req.GetName()), func(d store.DeletedJob) bool { return after != "" && placeInList(d) >= after })
	var resp adminv1.ListDeletedJobsResponse_builder
	if size := min(cmp.Or(int(req.GetPageSize()), defaultPage), maxPage); len(all) > size {
		all, resp.NextPageToken = all[:size], pageToken(placeInList(all[size-1]))
	}
	slots := s.cfg.Store.SlotsOfDeletedJobs(&view, tenant)
	for _, d := range all {
		item := showDeleted(d)
		for _, slot := range slots[d.UID] {
			item.SetSlots(append(item.GetSlots(), preview.DeletedSlotWords(slot)))
		}
		resp.Items = append(resp.Items, item)
	}
	if req.GetName() != "" && len(all) > 0 {
		remains, _, err := s.cfg.Store.Remains(all[0].UID)
		if err != nil {
			return nil, err
		}
		resp.Inventory = wire.InventoryToProto(remains.Inventory)
	}

	return resp.Build(), nil
}

// placeInList is smaller for each later job of a list.
func placeInList(d store.DeletedJob) string { return fmt.Sprintf("%019d%s", d.Revision, d.UID) }

// UndeleteJob implements DeletedJobService.
func (s *service) UndeleteJob(ctx context.Context, req *adminv1.UndeleteJobRequest) (*adminv1.UndeleteJobResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := tenantOf(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}
	if req.GetName() == "" {
		return nil, badField("name", "", "is required: that of a deleted job")
	}
	all := view.DeletedJobs(tenant, req.GetName())
	i := slices.IndexFunc(all, func(d store.DeletedJob) bool { return cmp.Or(req.GetUid(), d.UID) == d.UID })
	if job, ok := view.JobByName(tenant, req.GetName()); ok && job.Deleting {
		return nil, Refusal{Kind: State, Text: fmt.Sprintf("job/%s is still being deleted: run `waterwheel wait job/%[1]s --for deleted` first", job.Name)}
	}
	if i < 0 || s.cfg.Jobs == nil {
		return nil, Refusal{Kind: NotFound, Text: fmt.Sprintf(
			"no such deleted job %.100q: the hub knows those of the last 30 days, and `waterwheel get jobs --deleted` lists them", req.GetName())}
	}
	want, err := s.jobToUndelete(ctx, all[i], req.GetCluster())
	if err != nil {
		return nil, err
	}
	job, err := s.cfg.Traces.Change(ctx, "undelete", tenant, want.Name, func() (store.Job, error) {
		return s.cfg.Jobs.Undelete(ctx, whoIs(ctx), all[i], want)
	})
	if err != nil {
		return nil, err
	}
	resp := adminv1.UndeleteJobResponse_builder{Job: s.show(ctx, job), Deleted: showDeleted(all[i]), Notes: s.obstacles(job)}
	if all[i].Doubt != "" {
		resp.Notes = append(resp.Notes, fmt.Sprintf("The job is suspended. %s %s", doubtWords(all[i]), wayToRun(job.Job)))
	}
	if len(all) > 1 && req.GetUid() == "" {
		resp.Notes = append(resp.Notes, "This is the newest deleted job of that name. `waterwheel get jobs --deleted` lists the others.")
	}

	return resp.Build(), nil
}

// wayToRun is the advice for a job that has come back suspended.
func wayToRun(j flink.Job) string {
	resume := fmt.Sprintf("To run it: `waterwheel resume %s`", j.Name)
	if !history.OpenIn(j.History).For(j.Spec).AwaitsPerson() {
		return resume
	}

	return fmt.Sprintf("First choose its state: `waterwheel restart %s --from PATH`, or `waterwheel restart %[1]s --empty`. %s", j.Name, resume)
}

// jobToUndelete is the manifest of a deleted job, if the caller may apply it.
func (s *service) jobToUndelete(ctx context.Context, d store.DeletedJob, cluster string) (flink.Job, error) {
	remains, ok, err := s.cfg.Store.Remains(d.UID)
	if err != nil || !ok {
		return flink.Job{}, cmp.Or(err, jobs.ErrNotFound)
	}
	want := remains.Job
	if cluster != "" {
		want.Spec.Cluster, want.Spec.Placement = cluster, flink.Placement{}
	}
	apply := adminv1.ApplyJobRequest_builder{Job: wire.JobToProto(want, "", time.Time{}, nil)}.Build()

	return want, s.permit(adminv1connect.JobServiceApplyJobProcedure, callerIn(ctx), apply)
}

func showDeleted(d store.DeletedJob) *adminv1.DeletedJob {
	return adminv1.DeletedJob_builder{
		Tenant: d.Tenant, Name: d.Name, Uid: d.UID, Cluster: d.Cluster, DeletedAt: stamp(d.At), KeptUntil: stamp(d.At.Add(store.DeletedJobLife)),
		Snapshot: d.Snapshot, Doubt: doubtWords(d),
	}.Build()
}

func doubtWords(d store.DeletedJob) string {
	start := "It is not known whether its last snapshot is the newest, or still exists, so output can repeat."
	if d.Snapshot == "" {
		start = "The hub knows no snapshot of it."
	}
	switch d.Doubt {
	case store.DoubtMayRun:
		return fmt.Sprintf("It is not known whether the deleted job still runs in cluster %s. %s", d.Cluster, start)
	case store.DoubtUnsaved:
		return "The deleted job ended without a savepoint. " + start
	case store.DoubtDamaged:
		return "The last snapshot of the deleted job is damaged. Restore its file, or restart the job from an older snapshot."
	case store.DoubtFinished:
		return "The deleted job had finished, so it would do its work again."
	}

	return ""
}

// leftStateNotes warn of a new job with the name of a deleted one.
func leftStateNotes(left store.DeletedJob, isCreated bool) []string {
	if left.Snapshot == "" {
		return nil
	}
	way := fmt.Sprintf("run `waterwheel undelete %s` first", left.Name)
	if isCreated {
		way = fmt.Sprintf("run `waterwheel restart %s --from %s`", left.Name, flink.ShellWord(left.Snapshot))
	}

	return []string{fmt.Sprintf("This is a new job without state. A job of this name was deleted at %s and left its state. To continue from that, %s.",
		left.At.UTC().Format(time.RFC3339), way)}
}

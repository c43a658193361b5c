package cli

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// exportPlain is "snapshot export --plain". An empty snapshot is the last one of a suspended job.
func (h *hub) exportPlain(cmd *cobra.Command, name, snapshot, to string, timeout time.Duration) error {
	ctx := cmd.Context()
	job, err := h.job(ctx, name)
	if err != nil {
		return err
	}
	// An older hub would ignore the field, and make a copy that plain Flink cannot read.
	list := adminv1.ListSnapshotsRequest_builder{Tenant: h.tenant, Name: name}.Build()
	have, err := h.jobs.ListSnapshots(ctx, list)
	if err != nil && !unknownCall(err) {
		return err
	}
	if !have.GetCanExportPlain() {
		return exitf(ExitError, "the hub at %s is too old to export for plain Flink: upgrade it", h.server)
	}
	notAfter := time.Now().Add(timeout)
	resp, err := h.jobs.ExportSnapshot(ctx, adminv1.ExportSnapshotRequest_builder{
		Tenant: h.tenant, Name: name, Snapshot: snapshot, To: to, NotAfter: timestamppb.New(notAfter), Plain: true,
	}.Build())
	if err != nil {
		return err
	}
	cmd.PrintErrf("Starting a Flink to export %s\n", oneLine(resp.GetPath()))
	limited, cancel := context.WithDeadline(ctx, notAfter)
	defer cancel()
	export, err := h.awaitPlainExport(limited, list, resp.GetId())
	switch {
	case err != nil && !time.Now().Before(notAfter):
		return exitf(ExitTimeout, "timed out after %s waiting for the export of job/%s. The same command continues it", timeout, name)
	case err != nil:
		return err
	case !export.GetWritten():
		return exitf(ExitConflict, "job/%s is not exported: %s", name, oneLine(export.GetRefused()))
	}
	beside := "Options:    " + flink.NormalizePath(to) + "/options.yaml"
	if job.GetSpec().GetSql() != "" {
		beside = "Script:     " + flink.NormalizePath(to) + "/job.sql"
	}
	say(cmd, "job/%s exported for plain Flink\nSavepoint:  %s\n%s", name, flink.NormalizePath(to), beside)
	if _, isCheckpoint := flink.CheckpointID(resp.GetPath()); isCheckpoint || snapshot != "" {
		cmd.PrintErrln("A job that starts from it repeats all that this job has processed after the snapshot.")
	}
	told := map[string]bool{} // After a replay, one source has several readers.
	for _, past := range job.GetStatus().GetInputs() {
		if skipped := past.GetSkipped() + past.GetCut(); skipped > 0 && !told[past.GetSource()] {
			told[past.GetSource()] = true
			say(cmd, "Plain Flink knows no skips. Source %s has skipped %s, and the top of that file says which it would read again.",
				oneLine(past.GetSource()), countRecords(skipped))
		}
	}
	return nil
}

func (h *hub) awaitPlainExport(ctx context.Context, list *adminv1.ListSnapshotsRequest, id string) (export *adminv1.PlainExport, err error) {
	err = poll(ctx, func() (bool, error) {
		have, err := h.jobs.ListSnapshots(ctx, list)
		if err != nil {
			if passing(err) && ctx.Err() == nil {
				return false, nil
			}
			return false, err
		}
		i := slices.IndexFunc(have.GetPlainExports(), func(e *adminv1.PlainExport) bool { return e.GetId() == id })
		if i < 0 {
			return false, errors.New("the hub no longer knows the export, as after its restart. The same command continues it")
		}
		export = have.GetPlainExports()[i]
		return export.GetEnded(), nil
	})
	return export, err
}

package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// faultsLimit bounds how long faults that are known wait for further ones.
const faultsLimit = 5 * time.Second

// allFaults adds to the faults of files what the hub finds wrong with the rest of them, so that one round tells everything. Without
// a hub that answers the faults stay as they are.
func (a *app) allFaults(ctx context.Context, docs []document, found manifest.Faults) manifest.Faults {
	h, err := a.hub()
	if err != nil {
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, faultsLimit)
	defer cancel()
	all := slices.Clone(found)
	for i, d := range docs {
		own := slices.DeleteFunc(slices.Clone(found), func(f *manifest.Fault) bool {
			return f.File != d.File || f.Line < d.Line || i+1 < len(docs) && docs[i+1].File == d.File && f.Line >= docs[i+1].Line
		})
		if d.Value.GetMetadata() == nil {
			d.Value.SetMetadata(new(flinkv1.Metadata))
		}
		if m := d.Value.GetMetadata(); m.GetTenant() == "" {
			m.SetTenant(orDefault(h.tenant))
		}
		_, err := h.jobs.PreviewJob(ctx, adminv1.PreviewJobRequest_builder{Job: d.Value}.Build())
		call, ok := errors.AsType[*connect.Error](err)
		if err == nil || !ok {
			continue
		}
		for _, f := range badFields(call) {
			if line, col := d.Place(f.GetField()); !own.Cause(f.GetField(), line, col) {
				all = append(all, &manifest.Fault{File: d.File, Line: line, Col: col, Text: faultLine(f)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *manifest.Fault) int {
		if a.File != b.File {
			return 0 // files stay in the order they were read
		}
		return cmp.Or(a.Line-b.Line, a.Col-b.Col)
	})
	return all
}

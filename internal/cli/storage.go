package cli

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// storage says what a job takes in its state storage, and how many snapshots it keeps.
func (p *sheet) storage(ctx context.Context, h *hub, j *flinkv1.Job) {
	name, rules := j.GetMetadata().GetName(), j.GetSpec().GetSnapshots()
	resp, err := h.jobs.ListSnapshots(ctx, adminv1.ListSnapshotsRequest_builder{Tenant: h.tenant, Name: name}.Build())
	switch have := resp.GetInventory(); {
	case unknownCall(err):
	case err != nil:
		p.field("Stored", "not known: %s", err)
		return
	case have.HasReadAt():
		p.field("Stored", "%s; read %s ago", storedSize(have), age(p.now, have.GetReadAt()))
	default:
		p.field("Stored", "not read yet")
	}
	keep, all := flink.Snapshots{Every: rules.GetEvery(), Keep: rules.GetKeep()}.Kept()
	if all {
		keep = int(resp.GetDefaultKeep())
	}
	kept := "all, unless spec.snapshots.keep is set"
	if keep > 0 {
		kept = fmt.Sprintf("the newest %d, besides those in use or taken by request", keep)
	}
	p.field("Snapshots kept", "%s. See: `waterwheel snapshot list %s`", kept, name)
}

// storedSize is the size of a job's whole directory. Older hubs and agents tell only that of the listed snapshots.
func storedSize(have *flinkv1.Inventory) string {
	bytes, partly := have.GetBytes(), have.GetPartly()
	if bytes == 0 {
		for _, s := range have.GetItems() {
			bytes, partly = bytes+s.GetBytes(), partly || s.GetPartly() || have.GetMore() > 0
		}
	}
	text := flink.SizeText(bytes)
	if partly {
		text = "over " + text
	}
	if released := have.GetReleasedBytes(); released > 0 {
		text += fmt.Sprintf(", with %s of deleted runs that later checkpoints may need", flink.SizeText(released))
	}
	return text
}

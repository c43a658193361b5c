package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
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
	have := resp.GetInventory()
	if have.HasReadAt() || have.HasScrub() {
		p.field("State files", "%s", scrubText(have.GetScrub(), p.now))
	}
	if scrub := have.GetScrub(); scrub.HasRepairedAt() {
		p.field("Repaired", "%s ago; %s", age(p.now, scrub.GetRepairedAt()), damageText(scrub.GetDamage(), "earlier checkpoints"))
	}
	if damaged := slices.DeleteFunc(slices.Clone(have.GetItems()), func(s *flinkv1.StoredSnapshot) bool { return !s.HasDamage() }); len(damaged) > 0 {
		p.field("Damaged", "%s; %s", snapshotCount(len(damaged)), damageText(damaged[0].GetDamage(), oneLine(damaged[0].GetName())))
	}
	if have.GetScrub().GetSharesFiles() {
		p.field("Independent", "%s", independentText(have, cmp.Or(rules.GetIndependent(), resp.GetDefaultIndependent()), p.now))
	}
	if trouble := have.GetTrouble(); trouble != "" {
		p.field("Storage error", "%s", oneLine(trouble))
	}
}

// scrubText says what is known of the files of a job's newest snapshot.
func scrubText(s *flinkv1.Scrub, now time.Time) string {
	switch {
	case s.HasDamage() && !s.HasRepairedAt():
		return fmt.Sprintf("damaged, checked %s ago; %s", age(now, s.GetCheckedAt()), damageText(s.GetDamage(), "the newest snapshot"))
	case s.GetUnknown() != "":
		return "not known: " + oneLine(s.GetUnknown())
	case s.HasCheckedAt():
		return fmt.Sprintf("whole, checked %s ago", age(now, s.GetCheckedAt()))
	}
	return "not known: they were not checked yet"
}

func damageText(d *flinkv1.Damage, snapshot string) string {
	return wire.DamageFromProto(d).Sentence(snapshot) + ": " + oneLine(d.GetFile())
}

// independentText describes the snapshot that needs no file of the job's checkpoints.
func independentText(have *flinkv1.Inventory, every string, now time.Time) string {
	if every == "" || every == flink.IndependentNever {
		return "none is kept, so one lost file can damage all checkpoints. To keep one, set spec.snapshots.independent to 24h"
	}
	i := slices.IndexFunc(have.GetItems(), (*flinkv1.StoredSnapshot).GetIndependent)
	if i < 0 {
		return "none yet; renewed every " + every
	}
	s := have.GetItems()[i]
	text := fmt.Sprintf("%s, %s old, %s; renewed every %s", oneLine(s.GetName()), age(now, s.GetCompletedAt()), snapshotSize(s), every)
	if !s.GetWhole() {
		text += ". Whether it is whole is not known"
	}
	return text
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

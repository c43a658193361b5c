package wire

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// InventoryToProto writes what lies in a job's state storage.
func InventoryToProto(i flink.Inventory) *flinkv1.Inventory {
	p := flinkv1.Inventory_builder{ReadAt: stamp(i.At), More: i.More, Trouble: i.Trouble, Copied: slices.Clone(i.Copied)}
	for _, s := range i.Stored {
		p.Items = append(p.Items, flinkv1.StoredSnapshot_builder{
			Name: s.Name, Path: s.Path, Kind: s.Kind, CompletedAt: stamp(s.At), Bytes: s.Bytes, InUse: s.InUse, Asked: s.Asked, Partly: s.Partly,
			Number: s.Number, Abandoned: s.Void, Damage: damageToProto(s.Damage), Whole: s.Whole, Independent: s.Independent,
		}.Build())
	}
	for _, r := range i.Results {
		p.Results = append(p.Results, flinkv1.SnapshotResult_builder{Id: r.ID, Refused: r.Refused, Count: r.Count, Bytes: r.Bytes, Names: slices.Clone(r.Names)}.Build())
	}
	p.Bytes, p.ReleasedBytes, p.Partly = i.Bytes, i.Released, i.Partly
	p.Sign, p.Scrub = signToProto(i.Sign), scrubToProto(i.Scrub)
	return p.Build()
}

func inventoryFromProto(p *flinkv1.Inventory) flink.Inventory {
	i := flink.Inventory{At: moment(p.GetReadAt()), More: p.GetMore(), Trouble: p.GetTrouble(), Copied: slices.Clone(p.GetCopied())}
	for _, s := range p.GetItems() {
		i.Stored = append(i.Stored, flink.Stored{
			Name: s.GetName(), Path: s.GetPath(), Kind: s.GetKind(), At: moment(s.GetCompletedAt()), Bytes: s.GetBytes(),
			InUse: s.GetInUse(), Asked: s.GetAsked(), Partly: s.GetPartly(), Number: s.GetNumber(), Void: s.GetAbandoned(),
			Damage: DamageFromProto(s.GetDamage()), Whole: s.GetWhole(), Independent: s.GetIndependent(),
		})
	}
	for _, r := range p.GetResults() {
		i.Results = append(i.Results, flink.SnapshotResult{ID: r.GetId(), Refused: r.GetRefused(), Count: r.GetCount(), Bytes: r.GetBytes(), Names: slices.Clone(r.GetNames())})
	}
	i.Bytes, i.Released, i.Partly = p.GetBytes(), p.GetReleasedBytes(), p.GetPartly()
	i.Sign, i.Scrub = signFromProto(p.GetSign()), scrubFromProto(p.GetScrub())
	return i
}

func scrubToProto(s flink.Scrub) *flinkv1.Scrub {
	if s == (flink.Scrub{}) {
		return nil
	}
	return flinkv1.Scrub_builder{
		CheckedAt: stamp(s.At), Snapshot: s.Snapshot, SharesFiles: s.Shares, Unknown: s.Unknown, Damage: damageToProto(s.Damage),
		FoundAt: stamp(s.FoundAt), RepairedAt: stamp(s.RepairedAt), RepairFails: s.RepairFails, NewestWhole: s.Whole,
	}.Build()
}

func scrubFromProto(p *flinkv1.Scrub) flink.Scrub {
	return flink.Scrub{
		At: moment(p.GetCheckedAt()), Snapshot: p.GetSnapshot(), Shares: p.GetSharesFiles(), Unknown: p.GetUnknown(), Damage: DamageFromProto(p.GetDamage()),
		FoundAt: moment(p.GetFoundAt()), RepairedAt: moment(p.GetRepairedAt()), RepairFails: p.GetRepairFails(), Whole: p.GetNewestWhole(),
	}
}

func damageToProto(d flink.Damage) *flinkv1.Damage {
	if d.IsZero() {
		return nil
	}
	return flinkv1.Damage_builder{File: d.File, Kind: string(d.Kind), Files: d.Files}.Build()
}

// DamageFromProto reads why no run can start from a snapshot. p may be nil.
func DamageFromProto(p *flinkv1.Damage) flink.Damage {
	return flink.Damage{File: p.GetFile(), Kind: flink.DamageKind(p.GetKind()), Files: p.GetFiles()}
}

package claim

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// WithShared adds to the status of a tenant's job what it shares with other jobs already: a finding, and a note on each slot.
// A job that is being deleted needs nothing any more.
func WithShared(tenant string, s flink.Status, others []Holder) flink.Status {
	s.Slots = markTaken(tenant, s.Slots, others)
	own := Held(s)
	var found flink.Finding
	var names []int64
	for _, other := range ownFirst(tenant, others) {
		for _, claim := range own {
			kind := compare(claim, other, other.Tenant == tenant)
			if kind == "" || other.Deleting {
				continue
			}
			names = append(names, claim.Name)
			if found.Kind == "" || found.Kind == flink.SourceMayBeShared && kind == flink.SourceShared {
				found = findingOf(kind, claim, other, tenant)
			}
		}
	}
	if found.Kind == "" {
		return s
	}
	found.Since = s.Flink.StartTime
	follows := slices.IndexFunc(s.Findings, func(f flink.Finding) bool { return found.Kind.HarmsOutput() && f.Kind != flink.RowsSkipped })
	if follows < 0 {
		follows = len(s.Findings)
	}
	s.Findings = slices.Insert(slices.Clone(s.Findings), follows, found)
	isShared := func(slot string) bool {
		mark := NameMark(slot)
		isMasked := !slices.ContainsFunc(own, func(c flink.Claim) bool { return c.Name == mark }) // so it can be any of them
		return slot != "" && (isMasked || slices.Contains(names, mark))
	}
	s.Sources, s.Slots = slices.Clone(s.Sources), slices.Clone(s.Slots)
	for i, source := range s.Sources {
		s.Sources[i].Shared = isShared(source.Slot)
	}
	for i, slot := range s.Slots {
		s.Slots[i].Shared = slot.Shared || !slot.IsLeft() && isShared(slot.Name)
	}
	return s
}

// Left are the slots that a job has left behind, as claims by name. Another job can have taken them since.
func Left(s flink.Status) (named []flink.Claim) {
	for _, slot := range s.Slots {
		if slot.IsLeft() {
			named = append(named, flink.Claim{Count: 1, Name: NameMark(slot.Name)})
		}
	}
	return named
}

// markTaken notes the slots that were left behind, and whose names another job of the tenant has now.
func markTaken(tenant string, slots flink.Slots, others []Holder) flink.Slots {
	marked := slices.Clone(slots)
	for i, slot := range slots {
		hasName := func(c flink.Claim) bool { return c.Name == NameMark(slot.Name) }
		marked[i].Shared = slot.IsLeft() && slices.ContainsFunc(others, func(other Holder) bool {
			return other.Tenant == tenant && slices.ContainsFunc(other.Claims, hasName)
		})
	}
	return marked
}

// compare returns the kind of finding that a claim has with another job; empty: none.
func compare(claim flink.Claim, other Holder, isOfTenant bool) flink.FindingKind {
	switch {
	case slices.ContainsFunc(other.Claims, func(c flink.Claim) bool { return meets(c, claim, isOfTenant) }):
		return flink.SourceShared
	case isOfTenant && slices.ContainsFunc(other.Claims, func(c flink.Claim) bool { return haveOnlyNameInCommon(c, claim) }):
		return flink.SourceMayBeShared
	}
	return ""
}

func findingOf(kind flink.FindingKind, claim flink.Claim, other Holder, tenant string) flink.Finding {
	found := flink.Finding{Kind: kind, Cause: claim.Option}
	if other.Tenant == tenant {
		found.Origin = other.Name
	}
	return found
}

package session

import "github.com/waterwheel-io/waterwheel/flink"

// trimInventory makes an inventory no larger than an honest agent's is.
func trimInventory(have *flink.Inventory) {
	have.Stored = have.Stored[:min(len(have.Stored), flink.MaxStored)]
	for i := range have.Stored {
		s := &have.Stored[i]
		shorten(&s.Name, &s.Path, &s.Kind, &s.Damage.File, (*string)(&s.Damage.Kind))
	}
	scrub := &have.Scrub
	shorten(&scrub.Snapshot, &scrub.Unknown, &scrub.Whole, &scrub.Damage.File, (*string)(&scrub.Damage.Kind))
	have.Copied = have.Copied[:min(len(have.Copied), flink.MaxStored)]
	for i := range have.Copied {
		shorten(&have.Copied[i])
	}
	have.Results = have.Results[:min(len(have.Results), 2*flink.MaxStored)]
	names := flink.MaxResultNames
	for i := range have.Results {
		r := &have.Results[i]
		shorten(&r.ID, &r.Refused)
		r.Names = r.Names[:min(len(r.Names), names)]
		names -= len(r.Names)
		for n := range r.Names {
			shorten(&r.Names[n])
		}
	}
}

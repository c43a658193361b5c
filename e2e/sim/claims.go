package sim

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/claim"
)

// claimsOf has a claim for each argument such as slot=orders@db. Hosts that differ only after a dot are the same server.
func claimsOf(s flink.Spec) *flink.Claims {
	var all []flink.Claim
	for _, arg := range s.Jar.Args {
		if slot, is := strings.CutPrefix(arg, "slot="); is {
			name, _, _ := strings.Cut(slot, "@")
			server, _, _ := strings.Cut(slot, ".")
			all = append(all, flink.Claim{
				Option: "slot.name", Operator: "Source: " + name, Count: 1, Name: claim.NameMark(name),
				Address: claim.NameMark("address " + slot), Server: claim.NameMark("server " + server), Process: claim.NameMark("process " + server),
			})
		}
	}
	if all == nil {
		return nil
	}
	return &flink.Claims{All: all}
}

// tellClaims adds the slots of a job, as its JobManager does.
func (j *job) tellClaims(q flink.RESTQuery, o *flink.JobObserved) {
	claims := claimsOf(j.launch.Spec)
	if !q.Sources || claims == nil {
		return
	}
	o.Sources = &flink.SourcesObserved{Claims: claims}
	for _, c := range claims.All {
		slot := flink.Source{Slot: strings.TrimPrefix(c.Operator, "Source: ")}
		o.Sources.All = append(o.Sources.All, flink.SourceObserved{Source: slot, Operator: c.Operator})
	}
}

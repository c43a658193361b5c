package claim

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// at is a claim of ten numbers from first on. Its marks are thousands for an address, a server and a process; 0: not known.
func at(address, server, process, first int64) flink.Claim {
	mark := func(place int64) int64 { return min(place, 1) * (place*1000 + first) }
	return flink.Claim{Option: "server-id", Count: 10, Address: mark(address), Server: mark(server), Process: mark(process)}
}

func slot(c flink.Claim, exists bool) flink.Claim {
	c.Option, c.Count, c.Name, c.Exists = "slot.name", 1, NameMark("orders"), exists
	return c
}

func with(claims ...flink.Claim) flink.Status {
	return flink.Status{Claims: &flink.Claims{All: claims}}
}

var released = flink.Status{Sources: []flink.Source{{Slot: "orders"}}, Settled: []int32{1}}

func TestNameMarkIsThatOfTheLauncher(t *testing.T) {
	if got := NameMark("copy"); got != 1172339609413901 {
		t.Errorf("the mark is %d", got)
	}
}

func TestWhoIsRefusedAClaimAndLearnsItsHolder(t *testing.T) {
	held := at(1, 2, 3, 0)
	wider := held
	wider.Count = 30
	for name, c := range map[string]struct {
		own, other                 flink.Status
		wanted                     flink.Claim
		occasion                   flink.ClaimOccasion
		byOwnTenant, byOtherTenant bool // whether it is refused
	}{
		"the same":                           {other: with(held), wanted: held, byOwnTenant: true, byOtherTenant: true},
		"the last number of a range":         {other: with(held), wanted: at(1, 2, 3, 9), byOwnTenant: true, byOtherTenant: true},
		"the range after it":                 {other: with(held), wanted: at(1, 2, 3, 10)},
		"the range before it":                {other: with(at(1, 2, 3, 10)), wanted: held},
		"another spelling":                   {other: with(held), wanted: at(4, 2, 3, 0), byOwnTenant: true, byOtherTenant: true},
		"another server of that address":     {other: with(held), wanted: at(1, 5, 6, 0)},
		"a server that has restarted":        {other: with(held), wanted: at(1, 2, 6, 0), byOwnTenant: true, byOtherTenant: true},
		"a copy of the server":               {other: with(slot(held, false)), wanted: slot(at(4, 2, 6, 0), false)},
		"a restart and another spelling":     {other: with(slot(held, false)), wanted: slot(at(4, 2, 6, 0), true), byOwnTenant: true, byOtherTenant: true},
		"a server that does not answer":      {other: with(held), wanted: at(1, 0, 0, 0), byOwnTenant: true},
		"a slot of 1.0 that exists there":    {other: released, wanted: slot(held, true), byOwnTenant: true},
		"a slot of 1.0 on another server":    {other: released, wanted: slot(held, false)},
		"what the job shares already":        {own: with(held), other: with(held), wanted: held},
		"a range that grows into another":    {own: with(held), other: with(at(1, 2, 3, 20)), wanted: wider, byOwnTenant: true, byOtherTenant: true},
		"an edit of 1.0 that keeps its slot": {own: released, other: with(slot(held, false)), wanted: slot(held, true), occasion: flink.ClaimAtEdit},
		"a move of 1.0":                      {own: flink.Status{Settled: []int32{1}}, other: with(held), wanted: held, occasion: flink.ClaimAtStart},
		"a move of a job that never ran":     {other: with(held), wanted: held, occasion: flink.ClaimAtStart, byOwnTenant: true, byOtherTenant: true},
		"a job that is gone":                 {other: flink.Status{Gone: true, Claims: with(held).Claims}, wanted: held},
	} {
		r := Request{Tenant: "shop", Status: c.own, Wanted: []flink.Claim{at(7, 8, 9, 0), c.wanted}, Occasion: c.occasion}
		for tenant, want := range map[string]bool{"shop": c.byOwnTenant, "bank": c.byOtherTenant} {
			other := Holder{Tenant: tenant, Name: "first", Claims: Held(c.other)}
			rival, isRefused := Decide(r, []Holder{other})
			wantRival := flink.ClaimRival{Claim: 1, Job: map[string]string{"shop": "first"}[tenant]}
			if isRefused != want || want && (rival != wantRival || !Touches(r.Wanted, other.Claims)) {
				t.Errorf("%s, held in %s: refused %t for %+v, want %t", name, tenant, isRefused, rival, want)
			}
		}
	}
}

func TestWithShared(t *testing.T) {
	orders := slot(at(1, 2, 3, 0), false)
	refunds := flink.Claim{Count: 1, Address: 70, Name: NameMark("refunds")}
	own := with(orders, refunds)
	own.Sources = []flink.Source{{Slot: "orders"}, {Slot: "refunds"}}
	for name, c := range map[string]struct {
		other Holder
		want  flink.Finding
	}{
		"the same slot":             {Holder{Tenant: "shop", Claims: []flink.Claim{orders}}, flink.Finding{Kind: flink.SourceShared, Cause: "slot.name", Origin: "first"}},
		"of another tenant":         {Holder{Tenant: "bank", Claims: []flink.Claim{orders}}, flink.Finding{Kind: flink.SourceShared, Cause: "slot.name"}},
		"a name of 1.0":             {Holder{Tenant: "shop", Claims: Held(released)}, flink.Finding{Kind: flink.SourceMayBeShared, Cause: "slot.name", Origin: "first"}},
		"a name of another tenant":  {other: Holder{Tenant: "bank", Claims: Held(released)}},
		"on a copy of the server":   {other: Holder{Tenant: "shop", Claims: []flink.Claim{slot(at(4, 2, 6, 0), false)}}},
		"of a job that is deleting": {other: Holder{Tenant: "shop", Claims: []flink.Claim{orders}, Deleting: true}},
	} {
		c.other.Name = "first"
		shown := WithShared("shop", own, []Holder{c.other})
		var got flink.Finding
		if len(shown.Findings) > 0 {
			got = shown.Findings[0]
		}
		if got != c.want || shown.Sources[0].Shared != (c.want.Kind != "") || shown.Sources[1].Shared || own.Sources[0].Shared {
			t.Errorf("%s: %+v with %+v, want %+v", name, got, shown.Sources, c.want)
		}
	}
}

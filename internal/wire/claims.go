package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// ClaimsToProto converts claims; nil stays nil.
func ClaimsToProto(claims *flink.Claims) *flinkv1.Claims {
	if claims == nil {
		return nil
	}
	var all []*flinkv1.Claim
	for _, c := range claims.All {
		all = append(all, flinkv1.Claim_builder{
			Option: c.Option, Count: c.Count, Address: c.Address, Server: c.Server, Process: c.Process, Name: c.Name, Exists: c.Exists,
		}.Build())
	}
	return flinkv1.Claims_builder{All: all}.Build()
}

// ClaimsFromProto converts and bounds claims: one that had no end would keep all other jobs from starting.
func ClaimsFromProto(p *flinkv1.Claims) *flink.Claims {
	if p == nil {
		return nil
	}
	claims := &flink.Claims{}
	for _, c := range p.GetAll()[:min(len(p.GetAll()), flink.MaxClaims)] {
		claims.All = append(claims.All, flink.Claim{
			Option: flink.FindingText(c.GetOption()), Count: min(max(c.GetCount(), 1), flink.MaxClaimCount),
			Address: c.GetAddress(), Server: c.GetServer(), Process: c.GetProcess(), Name: c.GetName(), Exists: c.GetExists(),
		})
	}
	return claims
}

package claim

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// Holder is a job with what it has claimed.
type Holder struct {
	Tenant   string
	Name     string
	Claims   []flink.Claim
	Deleting bool
}

// Held is what a status shows of its job's claims. A run of release 1.0 tells only the names of its slots.
func Held(s flink.Status) []flink.Claim {
	if s.Gone {
		return nil
	}
	if s.Claims != nil {
		return s.Claims.All
	}
	var named []flink.Claim
	for _, source := range s.Sources {
		if source.Slot != "" && !strings.Contains(source.Slot, secret.Masked) { // a masked name says nothing
			named = append(named, flink.Claim{Count: 1, Name: NameMark(source.Slot)})
		}
	}
	return named
}

// NameMark is flink.Claim.Name for a name, as the launcher's Claim computes it.
func NameMark(name string) int64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "4:name%d:%s", len(name), name))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 12)
}

// Request is a job that wants to start a new version.
type Request struct {
	Tenant   string
	Status   flink.Status // the last one of the job; zero: it has none
	Wanted   []flink.Claim
	Occasion flink.ClaimOccasion
}

// Decide returns the first of the other jobs that has something that a request wants. It returns false if the request is granted.
// A job keeps what it has, also if it shares that.
func Decide(r Request, others []Holder) (flink.ClaimRival, bool) {
	hasRunUntold := r.Status.Claims == nil && len(r.Status.Settled) > 0
	if hasRunUntold && r.Occasion == flink.ClaimAtStart { // it may want only what it had, and a refusal would leave it down
		return flink.ClaimRival{}, false
	}
	own := Held(r.Status)
	for i, wanted := range r.Wanted {
		if slices.ContainsFunc(own, func(had flink.Claim) bool {
			return wanted.Continues(had) || hasOnlyName(had) && had.Name == wanted.Name
		}) {
			continue
		}
		for _, other := range ownFirst(r.Tenant, others) {
			isOfTenant := other.Tenant == r.Tenant
			if !slices.ContainsFunc(other.Claims, func(held flink.Claim) bool { return blocks(held, wanted, isOfTenant) }) {
				continue
			}
			if !isOfTenant {
				return flink.ClaimRival{Claim: i}, true
			}
			return flink.ClaimRival{Claim: i, Job: other.Name}, true
		}
	}
	return flink.ClaimRival{}, false
}

// ownFirst puts the jobs of a tenant before all others, so that no answer depends on a foreign job's name.
func ownFirst(tenant string, all []Holder) []Holder {
	own := slices.DeleteFunc(slices.Clone(all), func(h Holder) bool { return h.Tenant != tenant })
	return append(own, slices.DeleteFunc(slices.Clone(all), func(h Holder) bool { return h.Tenant == tenant })...)
}

// blocks also refuses in doubt, where the wanted name exists on its server already: some reader has created it there.
func blocks(held, wanted flink.Claim, isOfTenant bool) bool {
	mayBeSame := overlaps(held.Server, wanted.Server, held, wanted) || isOfTenant && haveOnlyNameInCommon(held, wanted)
	return meets(held, wanted, isOfTenant) || mayBeSame && wanted.Exists
}

// meets reports whether two claims are known to be of the same thing. An address alone counts only within a tenant: tenants
// can mean different servers by it, and one without a login must learn nothing of a server.
func meets(a, b flink.Claim, isOfTenant bool) bool {
	hasSameAddress := overlaps(a.Address, b.Address, a, b)
	if a.Server == 0 || b.Server == 0 {
		return hasSameAddress && isOfTenant
	}
	return overlaps(a.Process, b.Process, a, b) || hasSameAddress && overlaps(a.Server, b.Server, a, b)
}

// overlaps takes the same mark of two claims.
func overlaps(ofA, ofB int64, a, b flink.Claim) bool {
	return ofA != 0 && ofB != 0 && ofA < ofB+b.Count && ofB < ofA+a.Count
}

func hasOnlyName(c flink.Claim) bool { return c.Address == 0 && c.Name != 0 }

func haveOnlyNameInCommon(a, b flink.Claim) bool {
	return (hasOnlyName(a) || hasOnlyName(b)) && a.Name == b.Name
}

// Touches reports whether two lists have claims that could concern each other. Jobs of which it is false need not be compared.
func Touches(a, b []flink.Claim) bool {
	for _, one := range a {
		one.Exists = true
		if slices.ContainsFunc(b, func(other flink.Claim) bool { return blocks(other, one, true) }) {
			return true
		}
	}
	return false
}

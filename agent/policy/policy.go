package policy

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// Any as an entry of a list allows everything.
const Any = policy.Any

// Lists are the owner's settings. A nil list allows everything, an empty one only what the cluster itself provides.
type Lists policy.Lists

// Validate names each entry that could never match.
func (l Lists) Validate() error { return policy.Lists(l).Validate() }

// Fingerprint changes with the lists. It is empty if they allow everything.
func (l Lists) Fingerprint() string { return policy.Lists(l).Fingerprint() }

// Policy is the owner's lists for the jobs of one tenant. It implements flink.Policy.
type Policy struct {
	Lists

	Source    string   // of the lists, for messages: the agent's chart, or its configuration
	OwnImages []string // that the cluster gives to jobs
	OwnRoot   string   // that it gives to the tenant's jobs; empty: none
	Tenant    string
	// Also refuses specs by further settings of the cluster; nil: there are none.
	Also func(flink.Spec) error
}

// CheckSpec implements flink.Policy.
func (p Policy) CheckSpec(s flink.Spec) error { return p.shared().CheckSpec(s) }

// CheckPath implements flink.Policy. Of the cluster's own root it allows only the tenant's directory.
func (p Policy) CheckPath(field, path string) error { return p.shared().CheckPath(field, path) }

func (p Policy) shared() policy.Policy {
	return policy.Policy{Lists: policy.Lists(p.Lists), Source: p.Source, OwnImages: p.OwnImages, OwnRoot: p.OwnRoot, Tenant: p.Tenant, Also: p.Also}
}

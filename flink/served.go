package flink

import "slices"

// Served are the tenants whose jobs an agent takes. The zero value serves all.
type Served struct {
	Only  bool // it takes no others than Names
	Names []string
}

// Has reports whether the agent takes jobs of a tenant.
func (s Served) Has(tenant string) bool { return !s.Only || slices.Contains(s.Names, tenant) }

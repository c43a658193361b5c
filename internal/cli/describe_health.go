package cli

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// agentHealth shows what a cluster's agent last reported of its own process.
func (p *sheet) agentHealth(c *adminv1.Cluster) {
	p.section("Agent's health")
	r := wire.AgentHealthFromProto(c.GetAgentHealth())
	if r == nil {
		fmt.Fprintln(p, "not known: "+whyNoHealth(c))
		return
	}
	reported := p.at(c.GetAgentHealth().GetReportedAt())
	if !c.GetConnected() && r.FailedStart == nil {
		reported += "; stale, since the agent is not connected"
	}
	p.field("Reported", "%s", reported)
	if f := r.FailedStart; f != nil {
		p.field("Failed start", "%s, with version %s", f.Cause, f.AgentVersion)
		p.field("Error", "%s", f.Text)
	} else {
		p.field("Uptime", "%s", Age(r.Uptime))
		p.field("Memory in use", "%s", agentMemory(r))
	}
	limit, starts := "none is known", "not known"
	if r.MemoryLimit > 0 {
		limit = Bytes(r.MemoryLimit)
	}
	if r.RecentStarts != nil {
		starts = fmt.Sprintf("%d in the last hour", *r.RecentStarts)
	}
	p.field("Memory limit", "%s", limit)
	p.field("Starts", "%s", starts)
	if r.SamplerLag != nil {
		p.field("Sampler's lag", "%s", Age(*r.SamplerLag))
	}
	if r.APIRequests > 0 {
		p.field("API server", "%d of %d requests failed since the agent started", r.APIFailures, r.APIRequests)
		p.field("Kubernetes", "%s", orElse(r.Kubernetes.String(), "not known"))
	}
}

func whyNoHealth(c *adminv1.Cluster) string {
	switch {
	case c.GetOtherTenants() > 0:
		return "the cluster is shared with a tenant that you cannot see"
	case c.GetConnected() && !c.HasNoApiServerSince():
		return "the agent or the hub is too old to report it"
	}
	return "the agent has not reported it since the hub started"
}

func agentMemory(r *agenthealth.Report) string {
	switch {
	case r.Memory == 0:
		return "not known"
	case r.MemoryLimit == 0:
		return Bytes(r.Memory)
	}
	return fmt.Sprintf("%s (%.0f%% of the limit)", Bytes(r.Memory), 100*float64(r.Memory)/float64(r.MemoryLimit))
}

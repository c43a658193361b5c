package wire

import (
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// AgentHealthToProto is nil if the health is not known.
func AgentHealthToProto(r *agenthealth.Report) *flinkv1.AgentHealth {
	if r == nil {
		return nil
	}
	b := flinkv1.AgentHealth_builder{
		ReportedAt: stamp(r.ReportedAt), MemoryBytes: r.Memory, MemoryLimitBytes: r.MemoryLimit, Uptime: durationpb.New(r.Uptime),
		RecentStarts: r.RecentStarts, ApiRequests: r.APIRequests, ApiFailures: r.APIFailures,
	}
	if r.SamplerLag != nil {
		b.SamplerLag = durationpb.New(*r.SamplerLag)
	}
	if v := r.Kubernetes; v != (agenthealth.KubernetesVersion{}) {
		b.Kubernetes = flinkv1.KubernetesVersion_builder{Major: v.Major, Minor: v.Minor, Patch: v.Patch}.Build()
	}
	if f := r.FailedStart; f != nil {
		b.FailedStart = flinkv1.FailedStart_builder{Cause: string(f.Cause), Text: f.Text, AgentVersion: f.AgentVersion}.Build()
	}
	return b.Build()
}

// AgentHealthFromProto is nil if the health is not known. No number of the result is negative.
func AgentHealthFromProto(p *flinkv1.AgentHealth) *agenthealth.Report {
	if p == nil {
		return nil
	}
	v := p.GetKubernetes()
	r := &agenthealth.Report{
		ReportedAt: moment(p.GetReportedAt()), Memory: max(0, p.GetMemoryBytes()), MemoryLimit: max(0, p.GetMemoryLimitBytes()),
		Uptime: max(0, p.GetUptime().AsDuration()), APIRequests: max(0, p.GetApiRequests()), APIFailures: max(0, p.GetApiFailures()),
		Kubernetes: agenthealth.KubernetesVersion{Major: v.GetMajor(), Minor: v.GetMinor(), Patch: v.GetPatch()},
	}
	if p.HasRecentStarts() {
		r.RecentStarts = new(max(0, p.GetRecentStarts()))
	}
	if p.HasSamplerLag() {
		r.SamplerLag = new(max(0, p.GetSamplerLag().AsDuration()))
	}
	if f := p.GetFailedStart(); f != nil {
		r.FailedStart = &agenthealth.FailedStart{Cause: agenthealth.ParseCause(f.GetCause()), Text: f.GetText(), AgentVersion: f.GetAgentVersion()}
	}
	return r
}

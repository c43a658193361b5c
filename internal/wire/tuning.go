package wire

import (
	"maps"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func autoscaleToProto(a flink.Autoscale) *flinkv1.Autoscale {
	if a == (flink.Autoscale{}) {
		return nil
	}
	p := flinkv1.Autoscale_builder{Mode: a.Mode, MaxLag: a.MaxLag, ScaleDownAfter: a.ScaleDownAfter}
	if a.MinParallelism != 0 || a.MaxParallelism != 0 {
		p.Parallelism = flinkv1.ParallelismRange_builder{Min: a.MinParallelism, Max: a.MaxParallelism}.Build()
	}
	if a.MaxMemory != "" {
		p.Memory = flinkv1.MemoryLimit_builder{Max: a.MaxMemory}.Build()
	}
	return p.Build()
}

func autoscaleFromProto(p *flinkv1.Autoscale) flink.Autoscale {
	return flink.Autoscale{
		Mode: p.GetMode(), MinParallelism: p.GetParallelism().GetMin(), MaxParallelism: p.GetParallelism().GetMax(),
		MaxMemory: p.GetMemory().GetMax(), MaxLag: p.GetMaxLag(), ScaleDownAfter: p.GetScaleDownAfter(),
	}
}

func healingToProto(h flink.Healing) *flinkv1.Healing {
	if h.Equal(flink.Healing{}) {
		return nil
	}
	return flinkv1.Healing_builder{Mode: h.Mode, Rules: RulesToProto(h.Rules)}.Build()
}

// RulesToProto writes healing rules.
func RulesToProto(rules []flink.HealingRule) []*flinkv1.HealingRule {
	var out []*flinkv1.HealingRule
	for _, r := range rules {
		p := flinkv1.HealingRule_builder{Name: r.Name, When: r.When, ProvenAfter: r.ProvenAfter, Stop: r.Stop, Ignore: r.Ignore}
		if v := r.Set; !v.IsZero() {
			set := flinkv1.HealingValues_builder{Parallelism: v.Parallelism, FlinkConfiguration: maps.Clone(v.FlinkConfiguration)}
			if v.JobManagerMemory != "" {
				set.JobManager = flinkv1.ProcessMemory_builder{Memory: v.JobManagerMemory}.Build()
			}
			if v.TaskManagerMemory != "" {
				set.TaskManager = flinkv1.ProcessMemory_builder{Memory: v.TaskManagerMemory}.Build()
			}
			p.Set = set.Build()
		}
		out = append(out, p.Build())
	}
	return out
}

// RulesFromProto reads healing rules. Nothing is validated.
func RulesFromProto(rules []*flinkv1.HealingRule) []flink.HealingRule {
	var out []flink.HealingRule
	for _, p := range rules {
		set := p.GetSet()
		out = append(out, flink.HealingRule{
			Name: p.GetName(), When: p.GetWhen(), ProvenAfter: p.GetProvenAfter(), Stop: p.GetStop(), Ignore: p.GetIgnore(),
			Set: flink.HealingValues{
				Parallelism: set.GetParallelism(), JobManagerMemory: set.GetJobManager().GetMemory(),
				TaskManagerMemory: set.GetTaskManager().GetMemory(), FlinkConfiguration: table(set.GetFlinkConfiguration()),
			},
		})
	}
	return out
}

func decisionToProto(d flink.Decision) *flinkv1.Decision {
	p := flinkv1.Decision_builder{
		Id: d.ID, At: stamp(d.At), By: d.By, Rule: d.Rule, Symptom: d.Symptom, Evidence: d.Evidence,
		Outcome: string(d.Outcome), Why: d.Why, ProvenBy: stamp(d.ProvenBy), EndedAt: stamp(d.EndedAt),
	}
	for _, c := range d.Changes {
		p.Changes = append(p.Changes, flinkv1.FieldChange_builder{Field: c.Field, Before: c.Before, After: c.After}.Build())
	}
	return p.Build()
}

func decisionFromProto(p *flinkv1.Decision) flink.Decision {
	d := flink.Decision{
		ID: p.GetId(), At: moment(p.GetAt()), By: p.GetBy(), Rule: p.GetRule(), Symptom: p.GetSymptom(), Evidence: p.GetEvidence(),
		Outcome: flink.Outcome(p.GetOutcome()), Why: p.GetWhy(), ProvenBy: moment(p.GetProvenBy()), EndedAt: moment(p.GetEndedAt()),
	}
	for _, c := range p.GetChanges() {
		d.Changes = append(d.Changes, flink.Change{Field: c.GetField(), Before: c.GetBefore(), After: c.GetAfter()})
	}
	return d
}

func overridesToProto(all []flink.Override) []*flinkv1.Override {
	var out []*flinkv1.Override
	for _, o := range all {
		out = append(out, flinkv1.Override_builder{Field: o.Field, Spec: o.Spec, Value: o.Value, Decision: o.Decision}.Build())
	}
	return out
}

func overridesFromProto(all []*flinkv1.Override) []flink.Override {
	var out []flink.Override
	for _, p := range all {
		out = append(out, flink.Override{Field: p.GetField(), Spec: p.GetSpec(), Value: p.GetValue(), Decision: p.GetDecision()})
	}
	return out
}

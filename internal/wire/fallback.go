package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

func fallbackToProto(f flink.Fallback) *agentv1.Fallback {
	if f.Good == nil && f.Running == nil {
		return nil
	}
	p := agentv1.Fallback_builder{
		Good: earlierToProto(f.Good), Running: earlierToProto(f.Running), RefusedReason: f.Refused.Reason, RefusedMessage: f.Refused.Message,
	}
	if f.Good != nil && f.Running != nil && flink.SpecEqual(f.Good.Spec, f.Running.Spec) {
		p.Running.ClearSpec()
	}
	return p.Build()
}

func fallbackFromProto(p *agentv1.Fallback) flink.Fallback {
	f := flink.Fallback{
		Good: earlierFromProto(p.GetGood()), Running: earlierFromProto(p.GetRunning()),
		Refused: flink.SpecRefusal{Reason: p.GetRefusedReason(), Message: p.GetRefusedMessage()},
	}
	if f.Good != nil && f.Running != nil && !p.GetRunning().HasSpec() {
		f.Running.Spec = f.Good.Spec
	}
	return f
}

func earlierToProto(v *flink.Version) *agentv1.EarlierVersion {
	if v == nil {
		return nil
	}
	return agentv1.EarlierVersion_builder{Generation: v.Generation, Spec: SpecToProto(v.Spec), Overrides: overridesToProto(v.Overrides)}.Build()
}

func earlierFromProto(p *agentv1.EarlierVersion) *flink.Version {
	if p == nil {
		return nil
	}
	return &flink.Version{Generation: p.GetGeneration(), Spec: SpecFromProto(p.GetSpec()), Overrides: overridesFromProto(p.GetOverrides())}
}

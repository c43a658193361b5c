package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/agent/policy"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// PolicyConfig is what the owner of the cluster says about all jobs.
type PolicyConfig struct {
	policy.Lists `yaml:",inline"`

	// FailureTexts is what the hub gets of the texts of failures: TextsMasked, which empty means too, or TextsClass.
	FailureTexts string `yaml:"failureTexts"`
}

func (c PolicyConfig) validate() error {
	var err error
	if !slices.Contains([]string{"", TextsMasked, TextsClass}, c.FailureTexts) {
		err = fmt.Errorf("jobs.failureTexts: %q: must be %s or %s", c.FailureTexts, TextsMasked, TextsClass)
	}
	return errors.Join(c.Validate(), err)
}

// governed adds the owner's policy to what is seen of a job.
func (a *Agent) governed(look observer, p place) observer {
	all := policy.Policy{Lists: a.cfg.Jobs.Lists, Source: "configuration"}
	if a.cfg.Runtime.Kind == kindKubernetes {
		all.Source, all.OwnImages = "chart", slices.Collect(maps.Values(a.cfg.Runtime.Kubernetes.Images))
	}
	fingerprint := all.Fingerprint()
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		own := all
		own.Tenant, own.OwnRoot = o.Tenant, p.stateRoot(o.Tenant)
		if p.allows != nil {
			own.Also = func(s flink.Spec) error { return p.allows(o.Tenant, s) }
		}
		seen.Policy = own
		seen.Room.Gives += fingerprint // a job that was refused is tried again when the lists change
		return seen, err
	}
}

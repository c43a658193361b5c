package charts_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/policy"
)

func TestTheAgentGetsThePolicyOfItsOwner(t *testing.T) {
	t.Parallel()
	c := chart{"agent", "minimal"}
	if got := agentConfig(t, c, c.render(t)).Jobs; got.Fingerprint() != "" {
		t.Errorf("the defaults forbid something: %+v", got)
	}
	want := agent.PolicyConfig{Lists: policy.Lists{Images: []string{"registry.example.org/flink"}, Jars: []string{"maven:org.example"}, StateRoots: []string{}}}
	want.FailureTexts = agent.TextsClass
	got := agentConfig(t, c, c.render(t, "--set-json", `jobs={"images":["registry.example.org/flink"],"jars":["maven:org.example"],"stateRoots":[],"failureTexts":"class"}`)).Jobs
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

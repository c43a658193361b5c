package charts_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent"
)

func TestTheAgentGetsThePolicyOfItsOwner(t *testing.T) {
	t.Parallel()
	c := chart{"agent", "minimal"}
	if got := agentConfig(t, c, c.render(t)).Jobs; got.Fingerprint() != "" {
		t.Errorf("the defaults forbid something: %+v", got)
	}
	want := agent.PolicyConfig{Images: []string{"registry.example.org/flink"}, Jars: []string{"maven:org.example"}, StateRoots: []string{}}
	want.FailureTexts, want.WeeklyCheck = agent.TextsClass, new(false)
	got := agentConfig(t, c, c.render(t, "--set-json", `jobs={"images":["registry.example.org/flink"],"jars":["maven:org.example"],"stateRoots":[],"failureTexts":"class","weeklyCheck":false}`)).Jobs
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestTheConfinedValuesCloseWhatEarlierValuesOpen(t *testing.T) {
	t.Parallel()
	c, open := chart{"agent", "minimal"}, filepath.Join(t.TempDir(), "open.yaml")
	if err := os.WriteFile(open, []byte("{inspect: {logs: true, flinkUI: true, rows: true}, jobs: {failureTexts: masked}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := agentConfig(t, c, c.render(t, "-f", open, "-f", filepath.Join(c.source(), "values-confined.yaml")))
	if got.Jobs.FailureTexts != agent.TextsNone || got.Inspect != (agent.InspectConfig{}) {
		t.Errorf("the agent gets %+v and %+v", got.Jobs, got.Inspect)
	}
}

func TestTheAgentHasNoServiceAndItsOwnerCanStopIt(t *testing.T) {
	t.Parallel()
	objects := chart{"agent", "minimal"}.render(t, "--set", "replicas=0")
	if services := of[*corev1.Service](objects); len(services) > 0 {
		t.Errorf("Service %s opens a port", services[0].Name)
	}
	if all := of[*appsv1.Deployment](objects); len(all) != 1 || *all[0].Spec.Replicas != 0 {
		t.Errorf("got %v, want one Deployment without replicas", all)
	}
}

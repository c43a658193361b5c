package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/policy"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// own restarts the agent of a cluster with other settings of its owner.
func (s *scenario) own(cluster string, jobs agent.PolicyConfig) {
	s.stopAgent(cluster)
	s.member(cluster).Config().Jobs = jobs
	s.startAgent(cluster)
	s.wait(5 * time.Second)
}

func (s *scenario) limit(cluster string, lists policy.Lists) {
	s.own(cluster, agent.PolicyConfig{Lists: lists})
}

func (s *scenario) mentions(text string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.t.Errorf("%q lacks %q", text, part)
		}
	}
}

// undisturbed checks that the steps stop no run in the job's cluster.
func (s *scenario) undisturbed(steps func()) {
	s.t.Helper()
	run, cluster := s.job.GetStatus().GetRun(), s.holder()
	steps()
	s.wait(time.Minute)
	if st := s.job.GetStatus(); st.GetRun() != run || st.GetCluster() != cluster || s.member(cluster).Place.Working(s.uid()) != 1 {
		s.t.Errorf("run %d in %s did not go on: %v", run, cluster, st)
	}
}

const (
	foreignImage = "registry.example.net/flink:2.3"
	forbidsImage = `spec.image: "` + foreignImage + `": the owner of this cluster does not allow it: jobs.images of the agent's configuration has only [registry.example.org]`
)

var ownRegistry = policy.Lists{Images: []string{"registry.example.org"}}

func TestAForbiddenEditCostsNoRunningJob(t *testing.T) {
	t.Parallel()
	for _, how := range []string{flink.SwitchWarm, flink.SwitchCold} {
		play(t, func(spec *flink.Spec) { spec.Switch = how }, func(s *scenario) {
			s.limit("north", ownRegistry)
			s.undisturbed(func() {
				spec := s.spec()
				spec.Image = foreignImage
				out, _ := s.withFile("apply -f - --dry-run --check", jobName, spec)
				s.mentions(out, forbidsImage)
				s.apply(spec)
			})
			s.mentions(s.job.GetStatus().GetMessage(), "Generation 2 was refused: "+forbidsImage, "Generation 1 keeps running")

			s.killFlink("north")
			s.wait(time.Minute)
			if spec, ok := s.running(); !ok || spec.Image != "" {
				s.t.Errorf("the allowed version did not come back: %s", s.job.GetStatus().GetMessage())
			}
			s.limit("north", policy.Lists{Images: []string{"registry.example.net"}})
			if how == flink.SwitchCold { // a second try that would stop the job waits for a person
				s.run("restart clicks")
			}
			s.wait(time.Minute)
			if spec, ok := s.running(); !ok || spec.Image != foreignImage {
				s.t.Errorf("the edit did not start once it was allowed: %s", s.job.GetStatus().GetMessage())
			}
		})
	}
}

func TestAStricterPolicyStopsNoRunAndStartsNoNewOne(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Image = foreignImage }, func(s *scenario) {
		s.undisturbed(func() { s.limit("north", ownRegistry) })
		s.killFlink("north")
		s.wait(2 * time.Minute)
		if alive := s.member("north").Place.Alive(); len(alive) > 0 {
			s.t.Errorf("a forbidden spec got a new run: %v", alive)
		}
		s.mentions(s.job.GetStatus().GetMessage(), forbidsImage)
		s.limit("north", policy.Lists{})
	})
}

func TestAMoveIsRefusedByThePolicyOfItsTarget(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Image = foreignImage }, func(s *scenario) {
		s.limit("south", ownRegistry)
		s.member("west").Config().StateStorage.Root = "file:///west"
		s.limit("west", policy.Lists{StateRoots: []string{}})
		for to, want := range map[string]string{"south": forbidsImage, "west": "jobs.stateRoots of the agent's configuration is empty"} {
			s.undisturbed(func() { s.run("move clicks --to %s", to) })
			s.mentions(s.job.GetStatus().GetMove().GetMessage(), want)
			if alive := s.member(to).Place.Alive(); len(alive) > 0 {
				s.t.Errorf("%s has started %v", to, alive)
			}
		}
	})
}

func TestSnapshotsStayInTheAllowedStorages(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.run("snapshot create clicks")
		var savepoint sim.File
		s.withSavepoint(func(f sim.File) { savepoint = f })
		s.run("snapshot export clicks %s --to file:///archive/a", savepoint.Part())
		s.limit("north", policy.Lists{StateRoots: []string{"file:///archives"}})
		const forbids = "the owner of this cluster does not allow it: jobs.stateRoots"

		out, _ := s.run("snapshot export clicks %s --to file:///archive/b", savepoint.Part())
		s.mentions(out, `--to: "file:///archive/b": `+forbids)
		if out, code := s.run("snapshot export clicks %s --to file:///archives/b", savepoint.Part()); code != 0 || len(s.storage.Files("file:/archive/b")) > 0 {
			s.t.Errorf("the allowed export failed, or the forbidden one was written: %s", out)
		}

		clone := s.spec()
		clone.StartFrom.Snapshot = "file:///archive/a"
		s.withFile("apply -f -", "clone", clone)
		s.undisturbed(func() { s.run("restart clicks --from file:///archive/a") })
		s.mentions(s.job.GetStatus().GetMessage(), "restart --from: ", forbids)
		j, err := s.world.Job(s.t.Context(), "clone")
		s.must(err)
		s.mentions(j.GetStatus().GetMessage(), "spec.startFrom.snapshot: ", forbids)
		s.run("delete job clone --policy cancel")
	})
}

func TestDescribeClusterShowsThePolicyWithoutLogins(t *testing.T) {
	t.Parallel()
	play(t, func(*flink.Spec) {}, func(s *scenario) {
		s.own("south", agent.PolicyConfig{
			Jars: []string{"https://k3y@repo.example.org/flink", "connectors"}, StateRoots: []string{},
			FailureTexts: agent.TextsClass,
		})
		out, _ := s.run("describe cluster south")
		s.mentions(strings.Join(strings.Fields(out), " "),
			"Images: any Jars: https://repo.example.org/flink, connectors State roots: only the cluster's own Window: always Failure texts: class Logs: not allowed")
	})
}

package sim_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

func (s *scenario) history() adminv1connect.HistoryServiceClient {
	client, _ := s.world.As("")
	return adminv1connect.NewHistoryServiceClient(client)
}

func (s *scenario) failures() *adminv1.ListJobFailuresResponse {
	resp, err := s.history().ListJobFailures(s.t.Context(), adminv1.ListJobFailuresRequest_builder{Name: jobName}.Build())
	s.must(err)
	return resp
}

// timelineIs compares the kinds and outcomes of the job's timeline, the oldest first.
func (s *scenario) timelineIs(want ...string) {
	s.t.Helper()
	resp, err := s.history().GetJobTimeline(s.t.Context(), adminv1.GetJobTimelineRequest_builder{Name: jobName}.Build())
	s.must(err)
	var got []string
	for _, e := range slices.Backward(resp.GetItems()) {
		got = append(got, e.GetKind()+": "+e.GetOutcome())
		if regexp.MustCompile(`t\d+/r\d+|[A-Z]{5}`).MatchString(e.GetHeadline()) {
			s.t.Errorf("not in the owner's words: %s", e.GetHeadline())
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the timeline is\n%s\nwant\n%s\n%v", strings.Join(got, "; "), strings.Join(want, "; "), resp)
	}
}

func TestFailuresAndTimelineOutlastRunsAgentAndHub(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.prints("describe job clicks", 0, "Failures, newest last\nnone since")
		for _, program := range []string{sim.Throws, sim.CrashesLate, sim.Works} {
			s.deploy(program)
			s.wait(3 * time.Minute)
		}
		s.killFlink("north")
		s.wait(2 * time.Minute)
		s.run("restart clicks")
		s.wait(time.Minute)
		before := s.failures().String()
		s.stopAgent("north")
		s.restartHub(time.Minute)
		s.mentions(s.failures().GetNotKnown(), "north is not connected")
		s.startAgent("north")
		s.wait(2 * time.Minute)
		if after := s.failures().String(); after != before {
			s.t.Errorf("restarts changed the failures from\n%s\nto\n%s", before, after)
		}
		s.moveTo("south")
		s.wait(2 * time.Minute)
		s.loseTo("north")
		s.wait(2 * time.Minute)

		s.timelineIs("Create: Started", "Edit: Refused", "Edit: Rolled back", "Failure: Recovered", "Edit: Applied", "Failure: Recovered",
			"Restart: Restarted", "Move: Moved", "Failover: Failed over")
		s.t.Log(s.prints("describe job clicks", 0, "The program failed once", "| java.lang.IllegalArgumentException: wrong option",
			"A task failed 2 times", "| java.lang.ArithmeticException: / by zero", "JobManager exited"))
		if out := s.prints("history clicks", 0); !regexp.MustCompile(`(?m)^2 .* Refused .*\n3 .* Rolled back `).MatchString(out) {
			s.t.Errorf("generations 2 and 3 are not marked:\n%s", out)
		}
	})
}

func TestACheckIsNoFailureOfTheJob(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		spec := s.spec()
		s.setProgram(&spec, sim.Throws)
		out, _ := s.withFile("apply -f - --dry-run --check", jobName, spec)
		s.mentions(out, "wrong option")
		s.wait(time.Minute)
		if got := s.failures(); len(got.GetItems()) > 0 || got.GetNotKnown() != "" {
			s.t.Errorf("got %v", got)
		}
		s.timelineIs("Create: Started")
	})
}

func TestAStackTraceLeavesTheClusterAsItsOwnerAllows(t *testing.T) {
	t.Parallel()
	const class, frame = "java.io.IOException", "\n\tat com.example.Job.map(Job.java:1)"
	for mode, want := range map[string]string{agent.TextsMasked: class + ": " + plantedRecord + " for ***" + frame, agent.TextsClass: ""} {
		t.Run(mode, func(t *testing.T) {
			play(t, nil, func(s *scenario) {
				s.own("north", agent.PolicyConfig{FailureTexts: mode})
				cause := flink.Cause{Class: class, Message: plantedRecord + " for " + plantedSecret, By: flink.ByJob}
				cause.Stack = cause.String() + frame
				s.setFault(sim.Fault{Cause: cause, After: 8 * time.Second, Secret: plantedSecret})
				s.wait(time.Minute)
				s.setFault(sim.Fault{})
				s.wait(time.Minute)
				s.own("north", agent.PolicyConfig{FailureTexts: mode}) // the agent has no stack trace after its restart
				s.restartHub(0)
				s.wait(2 * time.Minute)

				groups := s.failures().GetItems()
				if len(groups) != 1 {
					s.t.Fatalf("got %v", groups)
				}
				g, isWithheld := groups[0], mode == agent.TextsClass
				if g.GetStackTrace() != want || g.GetCause().GetException() != class || g.GetCount() < 2 {
					s.t.Errorf("got %v", g)
				}
				if g.GetCause().GetWithheld() != isWithheld || strings.Contains(g.String(), plantedRecord) == isWithheld {
					s.t.Errorf("failureTexts is %s, and the hub has %v", mode, g)
				}
			})
		})
	}
}

func TestTheTimelineCallsARollbackSo(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Parallelism++ })
		s.wait(2 * settle)
		s.run("rollback %s", jobName)
		s.wait(2 * settle)
		s.prints("describe job "+jobName, 0, "Rolled back to generation 1.")
	})
}

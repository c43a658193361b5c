package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// hasNoTrace wants nothing to be left of the rehearsals in a cluster.
func (f *fences) hasNoTrace(cluster string) {
	f.t.Helper()
	f.hasRuns(cluster, 0)
	f.shows("get jobs -A", "!rehearsal")
	f.mu.Lock()
	var launches []flink.Launch
	for _, starts := range f.started {
		launches = append(launches, starts[0].Launch)
	}
	f.mu.Unlock()
	for _, l := range launches {
		if files := f.storage.Files(l.Spec.StateStorage.Root + "/" + l.Tenant + "/" + l.Run.UID); len(files) > 0 {
			f.t.Errorf("%s has left %v", l.Name, files)
		}
	}
}

func TestARehearsalPassesAndLeavesNothing(t *testing.T) {
	withFences(t, func(f *fences) {
		f.answers("", "cluster check north --last", cli.ExitNotFound, "has not been checked")
		t.Log(f.shows("cluster check north", "a new run continued from that savepoint", "Jobs with state can run there.", "!FAILED", "!warning"))
		f.hasNoTrace("north")
		f.restartHub(time.Minute)
		f.rest()
		f.shows("cluster check north --last -o json", `"Passed"`)
		f.shows("cluster check north --tenant acme", "tenant acme")
		f.shows("cluster remove north")
	})
}

func TestARehearsalNamesTheStepThatFails(t *testing.T) {
	withFences(t, func(f *fences) {
		denied := flink.Cause{Class: "java.nio.file.AccessDeniedException", Message: "Access Denied (Service: Amazon S3; Status Code: 403)"}
		f.member("north").Place.SetFault(sim.Fault{Main: &flink.Refusal{Kind: flink.RefusedProgram, Cause: denied}})
		began := time.Now()
		t.Log(f.answers("", "cluster check north", cli.ExitError, "failed at the step storage", "Status Code: 403", "the owner of the state storage"))

		south := f.member("south")
		f.must(f.StopAgent(south))
		south.Place.Memory = 256 << 20
		f.powerOn("south")
		sleep(10 * time.Second)
		t.Log(f.answers("", "cluster check south", cli.ExitError, "failed at the step quota", "capacity.memory"))
		if took := time.Since(began); took > 3*time.Minute {
			t.Errorf("both took %s", took)
		}
		f.hasNoTrace("north")
		f.hasNoTrace("south")
	})
}

func TestARehearsalKeepsTheTextsThatTheOwnerKeeps(t *testing.T) {
	withFences(t, func(f *fences) {
		for _, texts := range []string{"class", "none"} {
			north := f.member("north")
			north.Config().Jobs.FailureTexts = texts
			f.restartsAgent("north", "")
			north.Place.SetFault(sim.Fault{})
			f.shows("cluster check north", "!warning")
			denied := flink.Cause{Class: "java.io.IOException", Message: "the canary is denied (Service: Amazon S3)"}
			north.Place.SetFault(sim.Fault{Main: &flink.Refusal{Kind: flink.RefusedProgram, Cause: denied}})
			t.Log(f.answers("", "cluster check north", cli.ExitError, "failed at the step storage", "!canary", "!rehearsal-"))
		}
	})
}

func TestARehearsalRefusesWhatCannotWork(t *testing.T) {
	withFences(t, func(f *fences) {
		f.shows("cluster invite west --tenants acme", "waterwheel cluster check west")
		f.answers("", "cluster check west", cli.ExitConflict, "has not joined yet")
		f.answers("", "cluster check west --tenant acme2", cli.ExitUsage, "is not a tenant of cluster west")
		f.answers("", "cluster check east", cli.ExitNotFound)
		f.answers("", "cluster check north --flink-version 0.9", cli.ExitUsage, `"0.9"`, "must be one that the cluster has")
		f.link("north").Cut()
		f.rest()
		f.answers("", "cluster check north", cli.ExitConflict, "is not connected")
	})
}

func TestARehearsalOutlivesItsCallerAndTheHub(t *testing.T) {
	withFences(t, func(f *fences) {
		f.answers("", "cluster check north --timeout 2s", cli.ExitTimeout, "goes on")
		f.restartHub(10 * time.Minute)
		f.rest()
		f.shows("cluster check north --last", "Jobs with state can run there.")
		f.hasNoTrace("north")
	})
}

func TestARehearsalEndsWhenItsClusterIsCutOff(t *testing.T) {
	withFences(t, func(f *fences) {
		f.answers("", "cluster check north --timeout 2s", cli.ExitTimeout)
		f.link("north").Cut()
		sleep(10 * time.Minute)
		f.answers("", "cluster check north --last", cli.ExitError, "lost its connection", "has not yet confirmed")
		f.link("north").Heal()
		f.rest()
		f.hasNoTrace("north")
	})
}

func TestARestoredHubMakesNoJobOfARehearsal(t *testing.T) {
	withFences(t, func(f *fences) {
		f.backup()
		f.answers("", "cluster check north --timeout 2s", cli.ExitTimeout)
		f.restore()
		f.rest()
		f.hasNoTrace("north")
		f.shows("cluster check north", "!warning")
	})
}

func TestAFailoverTargetIsRehearsedInsideItsWindow(t *testing.T) {
	withFences(t, func(f *fences) { // it is Saturday, just after midnight
		west := f.join("west")
		west.Config().Jobs.WeeklyCheck = new(false)
		f.restartsAgent("west", "")
		f.restartsAgent("south", "Sat 01:30-02:00")
		f.start("clicks", "north", func(s *flink.Spec) { s.Checkpointing.Interval = "1m" })
		sleep(75 * time.Minute)
		f.shows("dr", "never tried", "waterwheel cluster check south", "waterwheel cluster check west", "!check north")
		sleep(45 * time.Minute)
		f.shows("dr", "!check south", "waterwheel cluster check west")
		if n := strings.Count(f.run("audit"), "rehearsal.start"); n != 1 {
			t.Errorf("%d rehearsals began, want that of south", n)
		}

		west.Place.SetFault(sim.Fault{Main: &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: "broken"}}})
		f.answers("", "cluster check west", cli.ExitError)
		t.Log(f.shows("dr", "FAILED", "waterwheel cluster check west --tenant default --last"))
		f.runsIn("clicks", "north")
	})
}

func TestAFailoverTargetIsRehearsedOnTheVersionsOfItsJobs(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("clicks", "north", func(s *flink.Spec) { s.FlinkVersion, s.Checkpointing.Interval = "1.20", "1m" })
		sleep(75 * time.Minute)
		f.shows("cluster check south --last -o json", `"Passed"`, `"1.20"`)
		f.start("views", "north", func(s *flink.Spec) { s.Checkpointing.Interval = "1m" })
		sleep(15 * time.Minute)
		f.shows("cluster check south --last -o json", `"Passed"`, `"2.3"`)
		if n := strings.Count(f.run("audit"), "rehearsal.start"); n != 2 {
			t.Errorf("%d rehearsals began, want one for each version", n)
		}
	})
}
